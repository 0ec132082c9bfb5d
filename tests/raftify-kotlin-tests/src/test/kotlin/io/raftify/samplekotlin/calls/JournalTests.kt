package io.raftify.samplekotlin.calls

import io.raftify.annotation.CommandContext
import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.journal.Journal
import io.raftify.replication.journal.JournalReceiver
import io.raftify.testnode.SingleMemberNode
import java.time.Duration
import java.util.concurrent.CopyOnWriteArrayList
import org.assertj.core.api.Assertions.assertThat
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.Test
import org.springframework.stereotype.Component

class JournalTests {

    data class Posting(val account: String, val cents: Long, val note: String? = null)

    @Component("postings")
    class Postings : Journal<Posting>()

    @Component
    class Bank(private val postings: Postings) {
        @ReplicatedState
        private var transfers = 0

        @ReplicatedCommand("bank.transfer", atomic = true)
        fun transfer(from: String, to: String, cents: Long, context: CommandContext? = null) {
            transfers++
            postings.add(Posting(from, -cents), context)
            postings.add(Posting(to, cents, "credit"), context)
        }
    }

    @Component
    class CarelessBank(private val postings: Postings) {
        @ReplicatedState
        private var deposits = 0

        @ReplicatedCommand("bank.deposit", atomic = false)
        fun deposit(accounts: List<String>, context: CommandContext? = null) {
            deposits++
            accounts.forEach { postings.add(Posting(it, 1), context) }
        }
    }

    class Receiver(private val postings: Postings) : JournalReceiver<Posting> {
        val entries = CopyOnWriteArrayList<Journal.Entry<Posting>>()

        override fun journal() = postings

        override fun position(): Journal.Position = entries.lastOrNull()?.position ?: Journal.Position.START

        override fun store(batch: Journal.Batch<Posting>) {
            check(position() == batch.from)
            entries.addAll(batch.entries)
        }
    }

    @Test
    fun `data classes reach the receiver`() {
        memberWith(Postings::class, Bank::class, Receiver::class).run { context ->
            context.getBean(SingleMemberNode::class.java).setFormatLevel(4)

            context.getBean(Bank::class.java).transfer("ann", "bob", 5)

            await().atMost(Duration.ofMinutes(1)).untilAsserted {
                assertThat(context.getBean(Receiver::class.java).entries.map { it.value })
                    .containsExactly(Posting("ann", -5), Posting("bob", 5, "credit"))
            }
        }
    }

    @Test
    fun `start refuses a command that adds entries and is not atomic`() {
        memberWith(Postings::class, CarelessBank::class, Receiver::class).run { context ->
            assertThat(context.startupFailure).hasMessageContaining("Remove atomic = false")
        }
    }
}
