package io.raftify.samplekotlin.types

import io.raftify.samplekotlin.types.Position.CALL
import io.raftify.samplekotlin.types.Position.HEAP
import io.raftify.samplekotlin.types.Position.STORED_KEY
import io.raftify.samplekotlin.types.Position.STORED_VALUE
import kotlin.time.Duration
import kotlin.time.Duration.Companion.hours

enum class Color { RED, GREEN }

sealed interface Payment {
    data object Cash : Payment

    object Voucher : Payment

    data class Card(val number: String) : Payment
}

sealed class Status(val code: Int) {
    object Open : Status(1)

    data class Closed(val reason: String) : Status(2)
}

@JvmInline
value class Sku(val text: String) {
    init {
        require(text.isNotBlank()) { "A SKU is not blank" }
    }
}

typealias Tags = Map<String, List<String>>

data class Line(val sku: String, val note: String? = null)

data class Priced(val sku: Sku, val other: Sku?)

data class Measured(val count: UInt, val grace: Duration)

data class Basket(val lines: List<Line>, val tags: Tags, val colors: Set<Color>)

data class Editable(var name: String)

data class Growing(val names: MutableList<String>)

data class Nested(val names: List<MutableList<String>>)

class Late {
    lateinit var name: String

    override fun equals(other: Any?) = other is Late && !other::name.isInitialized

    override fun hashCode() = 0
}

data class Delegating(val name: String) {
    val upper by lazy { name.uppercase() }
}

object Counter {
    var count = 0
}

enum class Position { CALL, HEAP, STORED_VALUE, STORED_KEY }

/** The positions in which a type is rejected, and a part of the message. */
@Target(AnnotationTarget.FIELD)
@Repeatable
annotation class Rejected(val message: String, vararg val positions: Position)

/** One value of each type. They are variables because Kotlin then compiles a field's type as that of a parameter. */
@Suppress("unused")
class Samples {
    var dataClass = Line("a")
    var enum = Color.GREEN
    var valueClass: Sku? = Sku("a")
    var valueClassProperties = Priced(Sku("a"), null)
    var pair: Pair<String, Color?> = "a" to null
    var triple = Triple(1, Color.RED, Line("a"))

    @Rejected("cannot be in a key", STORED_KEY)
    var dataObjectSubtype: Payment = Payment.Cash

    @Rejected("cannot be in a key", STORED_KEY)
    var objectSubtype: Payment = Payment.Voucher

    @Rejected("cannot be in a key", STORED_KEY)
    var dataSubtype: Payment = Payment.Card("1")

    @Rejected("cannot be in a key", STORED_KEY)
    var objectOfSealedClass: Status = Status.Open

    @Rejected("cannot be in a key", STORED_KEY)
    var subtypeOfSealedClass: Status = Status.Closed("late")

    @Rejected("cannot be in a key", STORED_KEY)
    @Rejected("use a data class", STORED_VALUE)
    var boxedValueClasses = listOf(Sku("a"))

    @Rejected("use Long or java.time.Duration", STORED_KEY)
    var unsigned: UInt? = UInt.MAX_VALUE

    @Rejected("use Long or java.time.Duration", STORED_KEY)
    var duration: Duration? = 2.hours

    @Rejected("use Long or java.time.Duration", STORED_KEY)
    var encodedProperties = Measured(UInt.MAX_VALUE, 2.hours)

    @Rejected("cannot be in a key", STORED_KEY)
    var bytes = byteArrayOf(1, 2)

    @Rejected("cannot be in a key", STORED_KEY)
    @Rejected("use a data class", STORED_VALUE)
    var array = arrayOf(Line("a"))

    @Rejected("cannot be in a key", STORED_KEY)
    @Rejected("use a data class", STORED_VALUE)
    var enums = listOf(Color.RED, Color.GREEN)

    @Rejected("cannot be in a key", STORED_KEY)
    @Rejected("use a data class", STORED_VALUE)
    var sealedElements: List<Payment> = listOf(Payment.Cash)

    @Rejected("cannot be in a key", STORED_KEY)
    @Rejected("use a data class", STORED_VALUE)
    var nullableElements = listOf("a", null)

    @Rejected("cannot be in a key", STORED_KEY)
    @Rejected("use a data class", STORED_VALUE)
    var alias: Tags = mapOf("a" to listOf("b"))

    @Rejected("cannot be in a key", STORED_KEY)
    @Rejected("use a data class", STORED_VALUE)
    var enumKeys: Map<Color, Set<Color>> = mutableMapOf(Color.RED to emptySet())

    @Rejected("cannot be in a key", STORED_KEY)
    @Rejected("use a data class", STORED_VALUE)
    var empty = emptyList<String>()

    @Rejected("cannot be in a key", STORED_KEY)
    @Rejected("use a data class", STORED_VALUE)
    var emptyMap = emptyMap<String, Int>()

    @Rejected("cannot be in a key", STORED_KEY)
    @Rejected("use a data class", STORED_VALUE)
    var builtList = buildList { add("a") }

    @Rejected("cannot be in a key", STORED_KEY)
    @Rejected("use a data class", STORED_VALUE)
    var builtMap = buildMap { put("a", buildSet { add(1) }) }

    @Rejected("cannot be in a key", STORED_KEY)
    var readOnlyProperties = Basket(mutableListOf(Line("a")), mapOf("a" to emptyList()), setOf(Color.RED))

    @Rejected("as a val instead of a var", STORED_VALUE, STORED_KEY)
    var variable = Editable("a")

    @Rejected("cannot be in a key", STORED_KEY)
    @Rejected("read-only List", STORED_VALUE)
    var mutableProperty = Growing(mutableListOf("a"))

    @Rejected("cannot be in a key", STORED_KEY)
    @Rejected("read-only List", STORED_VALUE)
    var nestedMutableProperty = Nested(listOf(mutableListOf("a")))

    @Rejected("as a val instead of a var", STORED_VALUE, STORED_KEY)
    var lateinit = Late()

    @Rejected("use java.util.ArrayDeque", CALL, HEAP, STORED_VALUE, STORED_KEY)
    var deque = ArrayDeque(listOf(1))

    @Rejected("use a sealed type", CALL, HEAP, STORED_VALUE, STORED_KEY)
    var result: Result<String>? = Result.success("a")

    @Rejected("a delegated property", CALL, HEAP, STORED_VALUE, STORED_KEY)
    var delegated = Delegating("a")

    @Rejected("a function", CALL, HEAP, STORED_VALUE, STORED_KEY)
    var function: (Int) -> Int = { it }

    @Rejected("List", CALL, HEAP, STORED_VALUE, STORED_KEY)
    var sequence = sequenceOf(1)

    @Rejected("make it a class", HEAP, STORED_VALUE, STORED_KEY)
    var mutableObject = Counter

    @Rejected("cannot be in a key", STORED_KEY)
    var plainObject = Payment.Voucher

    @Rejected("cannot be in a key", STORED_KEY)
    var unit = Unit

    @Rejected("cannot be in a key", STORED_KEY)
    var range = 1..5

    @Rejected("cannot be in a key", STORED_KEY)
    var longRange = 1L..<5L
}
