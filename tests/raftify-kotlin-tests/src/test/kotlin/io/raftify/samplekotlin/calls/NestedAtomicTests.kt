package io.raftify.samplekotlin.calls

import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.DeterminismCheck
import kotlinx.coroutines.runBlocking
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.extension.ExtendWith
import org.springframework.boot.test.context.TestComponent
import org.springframework.boot.test.system.CapturedOutput
import org.springframework.boot.test.system.OutputCaptureExtension

@ExtendWith(OutputCaptureExtension::class)
class NestedAtomicTests {

    class Rejection : Exception()

    @TestComponent
    class Orders {
        @ReplicatedState
        private val rows = mutableListOf<String>()

        @ReplicatedCommand("orders.place")
        fun place(item: String = "pen") {
            rows += item
            if (item.isEmpty()) throw Rejection()
        }

        @ReplicatedCommand("orders.reserve")
        suspend fun reserve(item: String) = place(item)

        @ReplicatedCommand("orders.cancel")
        suspend fun cancel(item: String) = rows.remove(item)
    }

    @TestComponent
    class Careless(private val orders: Orders) {
        @ReplicatedCommand("careless.default", atomic = false)
        fun withDefault() = orders.place()

        @ReplicatedCommand("careless.suspending", atomic = false)
        suspend fun suspending(items: List<String>) = items.forEach { orders.reserve(it) }

        @ReplicatedCommand("careless.result")
        fun result(item: String) = runCatching { orders.place(item) }.isSuccess

        @ReplicatedCommand("careless.lambda")
        fun lambda(item: String) = attempt(item) { orders.place(it) }

        @ReplicatedCommand("careless.reference")
        fun reference(item: String) = attempt(item, orders::place)

        @ReplicatedCommand("careless.harmless")
        fun harmless(item: String) = attempt(item) { require(it.isNotEmpty()) }

        private fun attempt(item: String, action: (String) -> Unit) = try {
            action(item)
            true
        } catch (refused: Rejection) {
            false
        }
    }

    @TestComponent
    class Careful(private val orders: Orders) {
        @ReplicatedCommand("careful.resource")
        fun resource(item: String) = AutoCloseable {}.use { orders.place(item) }

        @ReplicatedCommand("careful.monitor")
        fun monitor(item: String) = synchronized(orders) { orders.place(item) }

        @ReplicatedCommand("careful.wrap")
        fun wrap(item: String) = try {
            orders.place(item)
        } catch (refused: Rejection) {
            error("$item was refused")
        }

        @ReplicatedCommand("careful.suspending")
        suspend fun suspending(item: String) {
            runCatching { orders.cancel(item) }
            orders.reserve(item)
        }
    }

    enum class Row { FRONT, BACK }

    /** Its commands check first, and run what the compiler generates after their writes. */
    @TestComponent
    class Seats {
        @ReplicatedState
        private val holders = linkedMapOf<String, Row>()

        @ReplicatedState
        private var revenue = 0

        @ReplicatedCommand("seats.reserve")
        suspend fun reserve(holder: String, row: Row = Row.BACK) {
            require(holder.isNotEmpty()) { "The holder is missing." }
            check(holders.putIfAbsent(holder, row) == null) { "The holder has a seat." }
            charge(holders[holder]!!)
        }

        @ReplicatedCommand("seats.release")
        fun release(holder: String) {
            val row = holders.remove(holder) ?: error("The holder has no seat.")
            revenue -= priceOf(row)
        }

        @ReplicatedCommand("seats.share")
        suspend fun share(count: Int): Int {
            revenue++
            return revenue / count
        }

        @ReplicatedQuery
        fun revenue() = revenue

        private suspend fun charge(row: Row) {
            revenue += quote(row)
        }

        private suspend fun quote(row: Row) = priceOf(row)

        private fun priceOf(row: Row) = when (row) {
            Row.FRONT -> 20
            Row.BACK -> 10
        }
    }

    @TestComponent
    class BoxOffice(private val seats: Seats) {
        @ReplicatedCommand("office.reserve")
        suspend fun reserve(holders: List<String>) = holders.count { runCatching { seats.reserve(it) }.isSuccess }

        @ReplicatedCommand("office.release")
        fun release(holder: String) = runCatching { seats.release(holder) }.isSuccess

        @ReplicatedCommand("office.share")
        suspend fun share(count: Int) = runCatching { seats.share(count) }.getOrDefault(0)
    }

    @TestComponent
    class Counting(private val seats: Seats) {
        @ReplicatedState
        private var failures = 0

        @ReplicatedCommand("counting.release")
        fun release(holder: String) = runCatching { seats.release(holder) }.onFailure { failures++ }.getOrThrow()
    }

    @TestComponent
    class Desk(private val counting: Counting) {
        @ReplicatedCommand("desk.release")
        fun release(holder: String) = runCatching { counting.release(holder) }.isSuccess
    }

    @TestComponent
    class Lists {
        @ReplicatedState
        private val lists = linkedMapOf<String, MutableList<String>>()

        @ReplicatedCommand("lists.same")
        fun same(first: String, second: String) = lists[first] === lists[second]

        @ReplicatedCommand("lists.type")
        fun type(id: String): String = lists.getValue(id)::class.java.name

        @ReplicatedCommand("lists.equal")
        fun equal(first: String, second: String) = lists[first] == lists[second]
    }

    @Test
    fun aRefusalBeforeTheFirstWriteCanBeCaughtButAnAccidentCannot(output: CapturedOutput) {
        memberWith(Seats::class, BoxOffice::class).run { context ->
            val office = context.getBean(BoxOffice::class.java)
            assertThat(runBlocking { office.reserve(listOf("ann", "", "ann", "bob")) }).isEqualTo(2)
            assertThat(office.release("eve")).isFalse()
            assertThatThrownBy { runBlocking { office.share(0) } }.isInstanceOf(ArithmeticException::class.java)
            assertThat(context.getBean(Seats::class.java).revenue()).isEqualTo(20)
        }

        assertThat(output.all).doesNotContain("[ATOMIC]", "were not checked")
    }

    @Test
    fun aFailureThatIsCountedAndThrownAgainCannotBeCaught() {
        val beans = memberWith(Seats::class, Counting::class, Desk::class)

        assertThat(findings(beans).joinToString()).contains("inside Desk.release")
        checking(DeterminismCheck.WARN, beans).run { context ->
            assertThatThrownBy { context.getBean(Desk::class.java).release("eve") }.hasMessage("The holder has no seat.")
        }
    }

    @Test
    fun theIdentityAndTheClassOfACollectionAreFindings() {
        assertThat(findings(memberWith(Lists::class)).joinToString("\n"))
            .contains("same(String, String) compares two collections", "type(String) asks a collection")
            .doesNotContain("equal(")
    }

    @Test
    fun onlyCallersThatPreventTheRollbackAreFindings(output: CapturedOutput) {
        val found = findings(memberWith(Orders::class, Careless::class, Careful::class)).joinToString("\n")

        val callers = Regex("""\) inside (\w+\.\w+)""").findAll(found).map { it.groupValues[1] }.toSet()
        assertThat(callers).containsExactlyInAnyOrder(
            "Careless.withDefault",
            "Careless.suspending",
            "Careless.result",
            "Careless.lambda",
            "Careless.reference",
        )
        assertThat(found + output.all).doesNotContain("a default argument of", "were not checked")
    }
}
