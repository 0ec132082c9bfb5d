package io.raftify.samplekotlin.calls

import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.annotation.ReplicatedState
import io.raftify.test.RaftCluster
import io.raftify.test.RaftClusterTest
import kotlinx.coroutines.runBlocking
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.boot.test.context.TestComponent
import org.springframework.context.annotation.Import

@Tag("extended")
@RaftClusterTest(nodes = 1, classes = [SuspendClientTests.Application::class])
class SuspendClientTests {

    @EnableAutoConfiguration
    @Import(Accounts::class)
    class Application

    @JvmInline
    value class Owner(val name: String)

    class Frozen(val account: String) : Exception()

    @TestComponent
    class Accounts {

        @ReplicatedState
        private val balances = sortedMapOf<String, Int>()

        @ReplicatedCommand("accounts.open")
        suspend fun open(name: String, amount: Int): Int {
            balances[name] = amount
            return amount
        }

        @ReplicatedCommand("accounts.close")
        suspend fun close(name: String) {
            balances.remove(name)
        }

        @ReplicatedCommand("accounts.rename")
        suspend fun rename(owner: Owner): Owner = if (owner.name in balances) Owner(owner.name + "!") else throw Frozen(owner.name)

        @ReplicatedQuery
        suspend fun owner(name: String): Owner? = if (name in balances) Owner(name) else null

        @ReplicatedQuery
        fun same(owner: Owner): Owner = owner

        @ReplicatedQuery
        internal suspend fun all(): Map<String, Int> = balances
    }

    @Test
    fun `a client calls suspend functions and mangled names`(cluster: RaftCluster) {
        val accounts = cluster.client().bean(Accounts::class.java)

        runBlocking {
            assertThat(accounts.open("max", 2)).isEqualTo(2)
            assertThat(accounts.rename(Owner("max"))).isEqualTo(Owner("max!"))
            assertThat(accounts.owner("max")).isEqualTo(Owner("max"))
            assertThat(accounts.same(Owner("kim"))).isEqualTo(Owner("kim"))
            assertThat(accounts.all()).containsEntry("max", 2)
            accounts.close("max")
            assertThat(accounts.owner("max")).isNull()
            assertThat(assertThrows<Frozen> { accounts.rename(Owner("max")) }.account).isEqualTo("max")
        }
    }
}
