package io.raftify.samplekotlin.types

import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.encoding.format.CborFormat
import java.time.Instant
import java.util.UUID
import kotlin.random.Random
import kotlin.time.Duration
import kotlin.time.Duration.Companion.minutes
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.catchThrowable
import org.junit.jupiter.api.Test
import org.springframework.core.ResolvableType

class AddedPropertyTests {
    data class Before(val cents: Long, val id: UUID = UUID.randomUUID(), val note: String? = "none")

    data class After(
        val cents: Long,
        val id: UUID = UUID.randomUUID(),
        val note: String? = "none",
        val currency: String = "EUR",
        val retries: Int = 3,
        val open: Boolean = true,
        val rate: Double = 1.5,
        val channel: String? = "web",
        val coupon: String?,
        val color: Color = Color.GREEN,
        val tags: List<String> = listOf("old"),
        val doubled: Long = cents * 2,
        val label: String = "$doubled $currency",
        val grace: Duration = 5.minutes,
        val payment: Payment = Payment.Cash,
    ) {
        var views = 0
        val history = mutableListOf("created")
        val tax = cents / 10
    }

    abstract class Orders<T : Any> {
        @ReplicatedState
        private val orders = mutableListOf<T>()

        @ReplicatedCommand("add")
        open fun add(order: T) {
            orders += order
        }

        @ReplicatedQuery
        open fun first(): T = orders.first()
    }

    open class OrdersBefore : Orders<Before>()

    open class OrdersAfter : Orders<After>()

    private val order = Before(100, note = null)

    private fun assertUpgraded(upgraded: After) {
        assertThat(upgraded).isEqualTo(After(100, order.id, note = null, coupon = null))
        assertThat(listOf(upgraded.views, upgraded.history, upgraded.tax)).containsExactly(0, listOf("created"), 10L)
    }

    private fun snapshot() = running(OrdersBefore::class.java) {
        bean.add(order)
        node.writeSnapshot()
    }

    @Test
    fun `objects in a snapshot get the defaults`(): Unit = running(OrdersAfter::class.java) {
        node.restore(snapshot())

        assertUpgraded(bean.first())
    }

    @Test
    fun `arguments in old log entries get the defaults`() {
        val entries = running(OrdersBefore::class.java) {
            bean.add(order)
            node.entries()
        }
        running(OrdersAfter::class.java) {
            entries.forEach { node.arrives(it).join() }

            assertUpgraded(bean.first())
        }
    }

    data class Required(val cents: Long, val currency: String)

    data class RequiredUnsigned(val cents: Long, val retries: UInt)

    class SetInFunction(val cents: Long) {
        var lot = 0

        init {
            reset()
        }

        private fun reset() = draw()

        private fun draw() {
            lot = 5
        }
    }

    class RandomInFunction {
        var lot = 0

        init {
            draw()
        }

        private fun draw() {
            lot = Random.nextInt()
        }
    }

    data class RandomId(val cents: Long = 0, val key: UUID = UUID.randomUUID())

    data class RandomNumber(val cents: Long, val lot: Int = Random.nextInt())

    data class Stamped(val cents: Long) {
        val created: Instant = Instant.now()
    }

    data class Indirect(val cents: Long, val since: Instant = STARTED) {
        companion object {
            private val STARTED = Instant.now()
        }
    }

    data class Counted(val cents: Long, val number: Int = next++) {
        companion object {
            var next = 0
        }
    }

    abstract class Entity {
        val key: UUID = UUID.randomUUID()
    }

    data class Inherited(val cents: Long) : Entity()

    @Test
    fun `a property without a usable default is rejected by name`() {
        mapOf(
            Required::class to "Required.currency has no stored value, and has no default",
            RequiredUnsigned::class to "RequiredUnsigned.retries has no stored value, and has no default",
            SetInFunction::class to "SetInFunction.lot has no stored value, and its default depends on 'this'",
            RandomInFunction::class to "RandomInFunction.lot has no stored value, and its default depends on 'this'",
            RandomId::class to "RandomId.key has no stored value, and its default is not deterministic",
            RandomNumber::class to "RandomNumber.lot has no stored value, and its default is not deterministic",
            Stamped::class to "because it uses Instant.now()",
            Indirect::class to "because it uses Instant.now()",
            Counted::class to "because it uses the variable",
            Inherited::class to "because it uses UUID.randomUUID()",
        ).forEach { (type, message) -> assertThat(catchThrowable { convert(order, type.java) }).hasMessageContaining(message) }
    }

    open class RequiredOrders : Orders<Required>()

    open class RandomOrders : Orders<RandomId>()

    class Changing(var cents: Long, val initial: Long = cents)

    open class ChangingOrders : Orders<Changing>()

    @Test
    fun `a snapshot is not restored without a usable default`() {
        val snapshot = snapshot()
        mapOf(
            RequiredOrders::class to "Required.currency has no stored value",
            RandomOrders::class to "UUID.randomUUID()",
            ChangingOrders::class to "depends on 'cents', which can change",
        ).forEach { (type, message) ->
            assertThat(running(type.java) { catchThrowable { node.restore(snapshot) } }.messages()).contains(message)
        }
    }

    sealed class Versioned(val version: Int = 2, val kind: String)

    class Unusual(
        val id: UUID,
        val note: String?,
        val cents: Long,
        val size: String = if (cents > 50) "large" else "small",
        val parts: List<Long> = buildList { repeat(2) { add(cents / 2) } },
        val sku: Sku = Sku("none"),
        val boxed: Int? = 7,
        val letter: Char = 'x',
        val limit: Long = 5_000_000_000,
        val unsigned: UInt = UInt.MAX_VALUE,
        private val hidden: Byte = 1,
    ) : Versioned(kind = "plain") {
        val summary: String
        lateinit var late: String

        init {
            summary = "$cents/$size"
        }

        fun describe() = listOf(version, kind, size, parts, sku.text, boxed, letter, limit, unsigned, hidden, summary, ::late.isInitialized)
    }

    open class UnusualOrders : Orders<Unusual>()

    @Test
    fun `defaults of any form are computed`() {
        val restored = running(UnusualOrders::class.java) {
            node.restore(snapshot())
            bean.first()
        }

        assertThat(restored.describe().joinToString())
            .isEqualTo("2, plain, large, [50, 50], none, 7, x, 5000000000, 4294967295, 1, 100/large, false")
    }

    data class Retried(val cents: Long, val id: UUID, val note: String?, val retries: Int, val open: Boolean)

    open class RetriedOrders : Orders<Retried>()

    @Test
    fun `a primitive without a default is zero, as in preview 3`() {
        val expected = Retried(100, order.id, null, 0, false)

        assertThat(convert(order, Retried::class.java)).isEqualTo(expected)
        assertThat(restored(RetriedOrders::class.java)).isEqualTo(expected)
    }

    class Account {
        var cents = 10L
        var id = UUID(0, 0)
        var note: String? = null
        var limit = cents * 2
        val history = mutableListOf<String>()
        val tags = mutableSetOf("new")
        var lot = 0
        lateinit var owner: String

        init {
            history += "created"
            reset()
        }

        private fun reset() {
            lot = 5
            owner = "nobody"
        }
    }

    open class Accounts : Orders<Account>()

    @Test
    fun `a constructor without parameters sets the added properties, as in preview 3`() {
        for (account in listOf(convert(order, Account::class.java), restored(Accounts::class.java))) {
            assertThat(account.run { listOf(cents, id, limit, history, tags, lot, owner) })
                .containsExactly(100L, order.id, 20L, listOf("created"), setOf("new"), 5, "nobody")
        }
    }

    class Logged {
        var cents = 0L
        var note: String? = null
        val id: UUID = UUID.randomUUID()
        val history = mutableListOf<String>()

        init {
            history += "created"
        }
    }

    open class LoggedOrders : Orders<Logged>()

    @Test
    fun `a constructor may change a collection that it has created itself`() {
        assertThat(restored(LoggedOrders::class.java).run { listOf(id, history) }).containsExactly(order.id, listOf("created"))
    }

    class Journal(val lines: MutableList<String>)

    class LaterJournal(val lines: MutableList<String>, val tags: Set<String> = setOf("old")) {
        init {
            begin()
        }

        private fun begin() {
            lines += "begun"
        }
    }

    open class Journals : Orders<Journal>()

    open class LaterJournals : Orders<LaterJournal>()

    @Test
    fun `a constructor whose functions can change a stored collection is not run again`() {
        val snapshot = running(Journals::class.java) {
            bean.add(Journal(mutableListOf("begun")))
            node.writeSnapshot()
        }

        assertThat(running(LaterJournals::class.java) { listOfNotNull(catchThrowable { node.restore(snapshot) }?.messages()) })
            .anyMatch { "may change 'lines'" in it }
    }

    private fun <T : Any> restored(type: Class<out Orders<T>>): T = running(type) {
        node.restore(snapshot())
        bean.first()
    }

    data class Noted(val cents: Long, val note: String = "none")

    @Test
    fun `a null that was stored in a non-null property becomes the default`() {
        assertThat(convert(order, Noted::class.java)).isEqualTo(Noted(100, "none"))
    }

    class Parent(val children: MutableList<Child> = mutableListOf())

    class Child(val parent: Parent) {
        init {
            parent.children += this
        }
    }

    class LaterParent(val children: MutableList<LaterChild> = mutableListOf(), val tags: Set<String> = setOf("old"))

    class LaterChild(val parent: LaterParent, val name: String = "unnamed") {
        init {
            parent.children += this
        }
    }

    open class Family {
        @ReplicatedState
        private var root = Parent()

        @ReplicatedCommand("add")
        open fun add() {
            Child(root)
        }
    }

    open class LaterFamily {
        @ReplicatedState
        private var root = LaterParent()

        @ReplicatedCommand("add")
        open fun add() {
            LaterChild(root)
        }

        @ReplicatedQuery
        open fun describe() = root.children.map { it.name } + root.tags
    }

    @Test
    fun `a default does not repeat the side effects of a constructor`() {
        val snapshot = running(Family::class.java) {
            bean.add()
            node.writeSnapshot()
        }
        running(LaterFamily::class.java) {
            node.restore(snapshot)

            assertThat(bean.describe()).containsExactly("unnamed", "old")
        }
    }

    private fun <T : Any> convert(value: Any, type: Class<T>): T = CborFormat().run {
        reader(ResolvableType.forClass(type)).readValue(writer(ResolvableType.forInstance(value)).writeValueAsBytes(value))
    }
}
