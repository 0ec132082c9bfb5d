package io.raftify.samplekotlin.calls

import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedState
import org.assertj.core.api.Assertions.assertThat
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

        @ReplicatedCommand("orders.place", atomic = true)
        fun place(item: String = "pen") {
            rows += item
            if (item.isEmpty()) throw Rejection()
        }

        @ReplicatedCommand("orders.reserve", atomic = true)
        suspend fun reserve(item: String) = place(item)

        @ReplicatedCommand("orders.cancel")
        suspend fun cancel(item: String) = rows.remove(item)
    }

    @TestComponent
    class Careless(private val orders: Orders) {
        @ReplicatedCommand("careless.default")
        fun withDefault() = orders.place()

        @ReplicatedCommand("careless.suspending")
        suspend fun suspending(items: List<String>) = items.forEach { orders.reserve(it) }

        @ReplicatedCommand("careless.result", atomic = true)
        fun result(item: String) = runCatching { orders.place(item) }.isSuccess

        @ReplicatedCommand("careless.lambda", atomic = true)
        fun lambda(item: String) = attempt(item) { orders.place(it) }

        @ReplicatedCommand("careless.reference", atomic = true)
        fun reference(item: String) = attempt(item, orders::place)

        @ReplicatedCommand("careless.harmless", atomic = true)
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
        @ReplicatedCommand("careful.resource", atomic = true)
        fun resource(item: String) = AutoCloseable {}.use { orders.place(item) }

        @ReplicatedCommand("careful.monitor", atomic = true)
        fun monitor(item: String) = synchronized(orders) { orders.place(item) }

        @ReplicatedCommand("careful.wrap", atomic = true)
        fun wrap(item: String) = try {
            orders.place(item)
        } catch (refused: Rejection) {
            error("$item was refused")
        }

        @ReplicatedCommand("careful.suspending", atomic = true)
        suspend fun suspending(item: String) {
            runCatching { orders.cancel(item) }
            orders.reserve(item)
        }
    }

    @Test
    fun onlyCallersThatPreventTheRollbackGetAdvice(output: CapturedOutput) {
        assertThat(findings(memberWith(Orders::class, Careless::class, Careful::class))).isEmpty()

        val callers = Regex("""\) inside (\w+\.\w+)""").findAll(output.all).map { it.groupValues[1] }.toList()
        assertThat(callers).containsExactlyInAnyOrder(
            "Careless.withDefault",
            "Careless.suspending",
            "Careless.result",
            "Careless.lambda",
            "Careless.reference",
        )
        assertThat(output.all).doesNotContain("a default argument of", "were not checked")
    }
}
