package io.raftify.samplekotlin.types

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
    var plainObject = Payment.Voucher
    var unit = Unit
    var dataObjectSubtype: Payment = Payment.Cash
    var objectSubtype: Payment = Payment.Voucher
    var dataSubtype: Payment = Payment.Card("1")
    var objectOfSealedClass: Status = Status.Open
    var subtypeOfSealedClass: Status = Status.Closed("late")
    var valueClass: Sku? = Sku("a")
    var valueClassProperties = Priced(Sku("a"), null)
    var boxedValueClasses = listOf(Sku("a"))
    var unsigned: UInt? = UInt.MAX_VALUE
    var duration: Duration? = 2.hours
    var encodedProperties = Measured(UInt.MAX_VALUE, 2.hours)
    var pair: Pair<String, Color?> = "a" to null
    var triple = Triple(1, Color.RED, Line("a"))
    var range = 1..5
    var longRange = 1L..<5L
    var bytes = byteArrayOf(1, 2)
    var array = arrayOf(Line("a"))
    var enums = listOf(Color.RED, Color.GREEN)
    var sealedElements: List<Payment> = listOf(Payment.Cash)
    var nullableElements = listOf("a", null)
    var alias: Tags = mapOf("a" to listOf("b"))
    var enumKeys: Map<Color, Set<Color>> = mutableMapOf(Color.RED to emptySet())
    var empty = emptyList<String>()
    var emptyMap = emptyMap<String, Int>()
    var builtList = buildList { add("a") }
    var builtMap = buildMap { put("a", buildSet { add(1) }) }
    var readOnlyProperties = Basket(mutableListOf(Line("a")), mapOf("a" to emptyList()), setOf(Color.RED))
    var variable = Editable("a")
    var mutableProperty = Growing(mutableListOf("a"))
    var nestedMutableProperty = Nested(listOf(mutableListOf("a")))
    var lateinit = Late()
    var deque = ArrayDeque(listOf(1))
    var result: Result<String>? = Result.success("a")
    var delegated = Delegating("a")
    var function: (Int) -> Int = { it }
    var sequence = sequenceOf(1)
    var mutableObject = Counter
}
