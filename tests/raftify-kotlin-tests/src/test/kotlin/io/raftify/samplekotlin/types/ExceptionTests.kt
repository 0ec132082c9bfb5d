package io.raftify.samplekotlin.types

import io.raftify.annotation.IdempotencyKey
import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.outcome.BusinessExceptions
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.catchThrowable
import org.junit.jupiter.api.Test

class ExceptionTests {
    class SoldOut : Exception()

    class TooMany(val asked: Int, val left: Int) : Exception("$asked of $left")

    data class Unknown(val names: List<String>, override val message: String) : Exception(message)

    class Between(val seats: Pair<Int, Int>, var colors: List<Color>) : Exception()

    sealed class Refusal(val code: Int) : Exception() {
        data object Closed : Refusal(1)

        data class Banned(val buyer: String) : Refusal(2)
    }

    open class Seats {
        @ReplicatedState
        private var sold = 0

        @ReplicatedCommand("sell")
        open fun sell(@IdempotencyKey kind: Int): Int = throw exception(kind)
    }

    @Test
    fun `the first call and its retry throw the command's exception`(): Unit = running(Seats::class.java) {
        node.setFormatLevel(3)
        for (kind in 0..5) {
            repeat(2) {
                val expected = exception(kind)
                val thrown = catchThrowable { bean.sell(kind) }

                assertThat(thrown).isExactlyInstanceOf(expected.javaClass).hasMessage(expected.message)
                assertThat(propertiesOf(thrown)).isEqualTo(propertiesOf(expected))
            }
        }
        assertThat(catchThrowable { bean.sell(5) }).isSameAs(Refusal.Closed)
    }

    @Test
    fun `fields that preview 3 omits are written from format level 3`() {
        assertThat(BusinessExceptions.write(exception(3), 2).fieldsMap).isEmpty()
        assertThat(BusinessExceptions.write(exception(3), 3).fieldsMap).containsOnlyKeys("seats", "colors")
        assertThat(BusinessExceptions.write(exception(2), 2).fieldsMap).containsOnlyKeys("names", "message")
    }

    data class Id<T>(val number: Long)

    class Unpaid(val payment: Id<Payment>) : Exception()

    class Basket {
        val seats = mutableListOf(1)
    }

    class Expired(val basket: Basket) : Exception()

    @Test
    fun `below format level 3, fields are written exactly if preview 3 writes them`() {
        assertThat(BusinessExceptions.write(Unpaid(Id(1)), 2).fieldsMap).containsOnlyKeys("payment")
        assertThat(BusinessExceptions.write(Expired(Basket()), 2).fieldsMap).isEmpty()
        assertThat(BusinessExceptions.write(Expired(Basket()), 3).fieldsMap).containsOnlyKeys("basket")
    }

    private fun propertiesOf(thrown: Throwable): Any? = when (thrown) {
        is TooMany -> thrown.asked to thrown.left
        is Between -> thrown.seats to thrown.colors
        is Refusal -> thrown.code to thrown
        is Unknown -> thrown
        else -> null
    }

    private companion object {
        fun exception(kind: Int): Exception = when (kind) {
            0 -> SoldOut()
            1 -> TooMany(3, 2)
            2 -> Unknown(listOf("a"), "Unknown seat")
            3 -> Between(1 to 2, listOf(Color.RED))
            4 -> Refusal.Banned("ann")
            else -> Refusal.Closed
        }
    }
}
