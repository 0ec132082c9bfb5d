package io.raftify.samplekotlin.types

import io.raftify.annotation.IdempotencyKey
import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.outcome.ExceptionFields
import java.util.concurrent.CompletableFuture
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.catchThrowable
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test

/** A retry reads an outcome that an earlier version of the application has stored. */
@Tag("extended")
class OlderOutcomeTests {
    data class Ticket(val number: Int)

    data class Seated(val number: Int, val room: String = "main", val valid: Boolean = true, val tags: List<Int> = listOf(number))

    data class Priced(val number: Int, val cents: Long)

    data class Renamed(val id: Int = 0)

    abstract class Tickets<T : Any>(private val ticket: T) {
        @ReplicatedState
        private var sold = 0

        @ReplicatedCommand("sell")
        open fun sell(@IdempotencyKey key: String): List<T> = listOf(ticket)
    }

    open class Before : Tickets<Ticket>(Ticket(7))

    open class WithDefaults : Tickets<Seated>(Seated(0))

    open class WithoutDefault : Tickets<Priced>(Priced(0, 0))

    open class WithRename : Tickets<Renamed>(Renamed())

    private fun retry(type: Class<out Tickets<*>>): List<Any> {
        val outcome = running(Before::class.java) {
            bean.sell("k")
            node.entries()
        }.let { entries -> running(Before::class.java) { entries.map { node.arrives(it).join() }.last() } }
        return running(type) {
            bean.sell("first")
            node.answerWith(CompletableFuture.completedFuture(outcome))
            bean.sell("k")
        }
    }

    @Test
    fun `a result gets the defaults, and no other value`() {
        assertThat(retry(WithDefaults::class.java)).containsExactly(Seated(7))
        assertThat(catchThrowable { retry(WithoutDefault::class.java) }).hasMessageContaining("was applied")
        assertThat(catchThrowable { retry(WithRename::class.java) }).hasMessageContaining("was applied")
    }

    class Refused(val number: Int) : Exception("no")

    class Coded(val number: Int, val code: String = "E1", val tags: List<Int> = listOf(number), val note: String?) : Exception("no")

    class InBody : Exception("no") {
        var number = 0
        val code = "E2"
    }

    class Counted(val number: Int, val left: Int) : Exception("no")

    class Other(val id: Int = 0) : Exception("no")

    @Test
    fun `an exception gets the defaults, and no other value`() {
        val written = ExceptionFields.write(Refused(7), 3)
        fun read(type: Class<out Exception>) = ExceptionFields.create(type, "no", null, written)

        assertThat((read(Coded::class.java) as Coded).run { listOf(number, code, tags, note) }).containsExactly(7, "E1", listOf(7), null)
        assertThat((read(InBody::class.java) as InBody).run { listOf(number, code) }).containsExactly(7, "E2")
        assertThat(read(Counted::class.java)).isNull()
        assertThat(read(Other::class.java)).isNull()
        // An outcome also has no fields if they were too large.
        assertThat(ExceptionFields.create(Other::class.java, "no", null, emptyMap())).isNull()
    }
}
