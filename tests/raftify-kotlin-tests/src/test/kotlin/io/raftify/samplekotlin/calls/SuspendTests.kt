package io.raftify.samplekotlin.calls

import io.raftify.annotation.Attempt
import io.raftify.annotation.CommandContext
import io.raftify.annotation.Deterministic
import io.raftify.annotation.IdempotencyKey
import io.raftify.annotation.LeaderEffect
import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.annotation.ReplicatedState
import io.raftify.annotation.ReplicatedTimer
import io.raftify.leadership.LeaderOnly
import io.raftify.replication.JsonCalls
import io.raftify.replication.ReplicatedBeans
import io.raftify.replication.UnsupportedArgumentException
import io.raftify.samplekotlin.command
import io.raftify.samplekotlin.query
import io.raftify.test.RaftCluster
import io.raftify.test.RaftClusterTest
import io.raftify.test.RaftifyAssertions.assertThatBean
import java.time.Duration
import java.util.concurrent.CompletableFuture
import java.util.concurrent.ConcurrentLinkedQueue
import java.util.concurrent.atomic.AtomicInteger
import kotlin.coroutines.suspendCoroutine
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Deferred
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitAll
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.delay
import kotlinx.coroutines.ensureActive
import kotlinx.coroutines.future.await
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import kotlinx.coroutines.withTimeout
import kotlinx.coroutines.yield
import org.assertj.core.api.Assertions.assertThat
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.boot.test.context.TestComponent
import org.springframework.context.annotation.Import
import tools.jackson.module.kotlin.jacksonMapperBuilder

@RaftClusterTest(classes = [SuspendTests.Application::class])
class SuspendTests {

    @EnableAutoConfiguration
    @Import(Accounts::class, Teller::class, Outside::class, Count::class)
    class Application

    enum class Wait { DELAY, YIELD, WITH_CONTEXT, ASYNC, LAUNCH, TIMEOUT, FUTURE, CALLBACK, SWALLOWED }

    @JvmInline
    value class Owner(val name: String)

    class Frozen(val account: String) : Exception()

    @TestComponent
    class Accounts {
        @ReplicatedState
        private val balances = mutableMapOf<String, Int>()

        @ReplicatedCommand("accounts.add")
        suspend fun add(name: String, amount: Int = 1): Int = change(name, amount)

        @ReplicatedCommand("accounts.addOnce")
        suspend fun addOnce(context: CommandContext? = null, @IdempotencyKey key: String, name: String): Long {
            add(name)
            return context!!.index()
        }

        @ReplicatedCommand("accounts.close")
        suspend fun close(name: String) {
            requireNotNull(balances.remove(name)) { "no account $name" }
        }

        @ReplicatedCommand("accounts.take")
        suspend fun take(name: String): Int? = balances.remove(name)

        @ReplicatedCommand("accounts.rename")
        suspend fun rename(owner: Owner): Owner = if (owner.name in balances) Owner(owner.name + "!") else throw Frozen(owner.name)

        @ReplicatedCommand("accounts.group")
        suspend fun group(waits: List<Wait>): Map<String, List<Wait>> = waits.groupBy { it.name.take(1) }

        @ReplicatedCommand("accounts.later")
        fun addLater(name: String): Deferred<Int> = CompletableDeferred(balances.merge(name, 1, Int::plus)!!)

        @ReplicatedCommand("accounts.schedule")
        suspend fun schedule(task: String, key: String, context: CommandContext? = null) {
            context!!.schedule(task, key, Duration.ZERO)
        }

        @ReplicatedTimer("accounts.bonus")
        suspend fun bonus(name: String, context: CommandContext) {
            add(name, 7)
        }

        @ReplicatedQuery
        suspend fun balance(name: String): Int? {
            currentCoroutineContext().ensureActive()
            return balances[name]
        }

        @ReplicatedQuery
        suspend fun owner(name: String): Owner? = if (name in balances) Owner(name) else null

        @ReplicatedQuery
        internal suspend fun all(): MutableMap<String, Int> = balances

        @Deterministic("Only the test of the copy calls it.")
        suspend fun peek(): MutableMap<String, Int> = balances

        suspend fun double(amount: Int) = 2 * amount

        suspend fun pause() = delay(1)

        private suspend fun change(name: String, amount: Int): Int {
            balances[name] = (balances[name] ?: 0) + amount
            return balances.getValue(name)
        }
    }

    @TestComponent
    class Teller(private val accounts: Accounts) {
        @ReplicatedState
        private var steps = 0

        @ReplicatedCommand("teller.transfer")
        suspend fun transfer(from: String, to: String, amount: Int): String {
            accounts.add(from, -amount)
            accounts.add(to, accounts.double(amount) / 2)
            return "${accounts.owner(to)?.name} ${accounts.balance(to)}"
        }

        @ReplicatedCommand("teller.close", atomic = true)
        suspend fun closeBoth(first: String, second: String) {
            accounts.close(first)
            accounts.close(second)
        }

        @ReplicatedQuery
        suspend fun sum(first: String, second: String) = accounts.balance(first)!! + accounts.balance(second)!!

        @ReplicatedQuery
        suspend fun steps() = steps

        @ReplicatedQuery
        suspend fun readAround(wait: Wait, afterwards: AtomicInteger): Int {
            val before = steps
            waitBy(wait) { afterwards.incrementAndGet() }
            return before + steps
        }

        @Deterministic("Hides the wait from the startup check.")
        @ReplicatedCommand("teller.wait", atomic = false)
        suspend fun changeAround(wait: Wait, afterNestedCall: Boolean) {
            if (afterNestedCall) accounts.balance("nobody")
            steps++
            waitBy(wait) { steps += 1000 }
        }

        @Deterministic("Hides the wait from the startup check.")
        @ReplicatedCommand("teller.pause", atomic = false)
        suspend fun pauseInAnotherBean() {
            accounts.pause()
            steps += 1000
        }

        private suspend fun waitBy(wait: Wait, next: () -> Unit) {
            when (wait) {
                Wait.DELAY -> delay(1)
                Wait.YIELD -> yield()
                Wait.WITH_CONTEXT -> withContext(Dispatchers.Default) { next() }
                Wait.ASYNC -> coroutineScope { async(Dispatchers.Default) { next() }.await() }
                Wait.LAUNCH -> coroutineScope { launch { next() } }
                Wait.TIMEOUT -> withTimeout(1000) { next() }
                Wait.FUTURE -> CompletableFuture<Int>().await()
                Wait.CALLBACK -> suspendCoroutine { }
                Wait.SWALLOWED -> if (runCatching { delay(1) }.isFailure) return
            }
            next()
        }
    }

    abstract class Job<T> {
        @LeaderOnly
        abstract suspend fun run(input: T)
    }

    @TestComponent
    class Count : Job<AtomicInteger>() {
        override suspend fun run(input: AtomicInteger) {
            input.incrementAndGet()
        }
    }

    @TestComponent
    class Outside(private val accounts: Accounts) {
        val seen = ConcurrentLinkedQueue<String>()

        @LeaderEffect("outside.send")
        suspend fun send(key: String, attempt: Attempt) {
            delay(1)
            check(attempt.number() > 1) { "The first attempt fails." }
            withContext(Dispatchers.IO) { accounts.add(key) }
        }

        @LeaderEffect("outside.hang", timeout = "200ms")
        suspend fun hang(key: String, attempt: Attempt) {
            if (attempt.number() > 1) return
            try {
                awaitCancellation()
            } finally {
                seen += "cancelled $key"
            }
        }

        @LeaderOnly
        suspend fun report(calls: AtomicInteger) {
            delay(1)
            calls.incrementAndGet()
        }
    }

    private lateinit var cluster: RaftCluster
    private val accounts get() = cluster.follower().bean(Accounts::class.java)
    private val teller get() = cluster.follower().bean(Teller::class.java)

    @Test
    fun `results, defaults and exceptions reach the caller`() = runBlocking<Unit> {
        assertThat(accounts.add("ann")).isEqualTo(1)
        assertThat(accounts.add("ann", 4)).isEqualTo(5)
        assertThat(accounts.addLater("ann").await()).isEqualTo(6)
        assertThat(accounts.owner("ann")).isEqualTo(Owner("ann"))
        assertThat(accounts.rename(Owner("ann"))).isEqualTo(Owner("ann!"))
        assertThat(assertThrows<Frozen> { accounts.rename(Owner("nobody")) }.account).isEqualTo("nobody")
        assertThat(accounts.group(listOf(Wait.DELAY))).isEqualTo(mapOf("D" to listOf(Wait.DELAY)))
        assertThat(accounts.take("ann")).isEqualTo(6)
        assertThat(accounts.take("ann")).isNull()
        assertThat(accounts.balance("ann")).isNull()
        assertThat(accounts.owner("ann")).isNull()
        assertThat(assertThrows<IllegalArgumentException> { accounts.close("ann") }).hasMessage("no account ann")
    }

    @Test
    fun `a call with a key and a context is applied once`() = runBlocking<Unit> {
        val index = accounts.addOnce(key = "k", name = "bob")

        assertThat(accounts.addOnce(key = "k", name = "bob")).isEqualTo(index).isPositive()
        assertThat(accounts.balance("bob")).isEqualTo(1)
    }

    @Test
    fun `results are copies of the state`() = runBlocking<Unit> {
        val accounts = accounts
        accounts.add("cy")
        accounts.all().clear()
        accounts.peek().clear()

        assertThat(accounts.balance("cy")).isEqualTo(1)
    }

    @Test
    fun `nested calls are part of the outer one`() = runBlocking<Unit> {
        assertThat(teller.transfer("dee", "eve", 30)).isEqualTo("eve 30")
        assertThrows<IllegalArgumentException> { teller.closeBoth("dee", "nobody") }
        assertThat(teller.sum("dee", "eve")).isZero()
        cluster.awaitAgreement()
    }

    @Test
    fun `waiting calls block no thread and can be cancelled`() = runBlocking<Unit> {
        val member = cluster.follower()
        val accounts = member.bean(Accounts::class.java)
        cluster.cut(member)
        // One thread starts them all, although none can end.
        val calls = List(20) { async(start = CoroutineStart.UNDISPATCHED) { accounts.add("fay") } }
        val read = async(start = CoroutineStart.UNDISPATCHED) { accounts.balance("fay") }
        val cancelled = launch(start = CoroutineStart.UNDISPATCHED) { accounts.add("gus") }
        cancelled.cancelAndJoin()
        assertThat(calls + read).allMatch { it.isActive }

        cluster.heal()

        assertThat(calls.awaitAll()).containsExactlyInAnyOrderElementsOf(1..20)
        assertThat(read.await() ?: 0).isBetween(0, 20)
    }

    @Tag("extended")
    @Test
    fun `a query never sees a command between two reads`() = runBlocking<Unit> {
        val teller = teller
        accounts.add("max", 100)
        accounts.add("ned", 0)
        val transfers = launch(Dispatchers.Default) { repeat(50) { teller.transfer("max", "ned", 30) } }
        do {
            assertThat(teller.sum("max", "ned")).isEqualTo(100)
        } while (transfers.isActive)
    }

    @Test
    fun `a query that would suspend fails there`() = runBlocking<Unit> {
        val afterwards = AtomicInteger()
        for (wait in Wait.entries) {
            assertThat(assertThrows<IllegalStateException>("$wait") { teller.readAround(wait, afterwards) })
                .hasMessageContainingAll("Teller.readAround", "tried to suspend")
        }
        assertThat(afterwards).hasValue(0)
    }

    @Test
    fun `a command that would suspend fails there on every member`() = runBlocking<Unit> {
        val before = teller.steps()
        // Without a dispatcher, yield() may also return at once.
        val cases = Wait.entries.map { it to false } + (Wait.entries - Wait.YIELD).map { it to true }
        for ((wait, nested) in cases) {
            assertThat(assertThrows<IllegalStateException>("$wait $nested") { teller.changeAround(wait, nested) })
                .hasMessageContaining("tried to suspend")
        }
        assertThat(assertThrows<IllegalStateException> { teller.pauseInAnotherBean() })
            .hasMessageContaining("tried to suspend")

        cluster.awaitAgreement()
        assertThat(cluster.nodes().map { it.bean(Teller::class.java).steps() }).containsOnly(before + cases.size)
    }

    @Tag("extended")
    @Test
    fun `timers and effects may be suspend functions`() = runBlocking<Unit> {
        accounts.schedule("accounts.bonus", "hal")
        accounts.schedule("outside.send", "ida")
        accounts.schedule("outside.hang", "jo")

        await().atMost(Duration.ofSeconds(30)).untilAsserted {
            assertThat(runBlocking { accounts.balance("hal") }).isEqualTo(7)
            assertThat(runBlocking { accounts.balance("ida") }).isNotNull()
            assertThat(cluster.nodes().flatMap { it.bean(Outside::class.java).seen }).contains("cancelled jo")
        }
    }

    @Test
    fun `a leader-only function runs on the leader alone`() {
        await().atMost(Duration.ofSeconds(30)).until {
            val calls = AtomicInteger()
            runBlocking { cluster.nodes().forEach { it.bean(Outside::class.java).report(calls) } }
            runBlocking { cluster.nodes().forEach { it.bean(Count::class.java).run(calls) } }
            calls.get() == 2
        }
    }

    @Test
    fun `remote calls name functions as the source does`() {
        val context = cluster.follower().context()
        val remote = JsonCalls(context.getBean(ReplicatedBeans::class.java), context, jacksonMapperBuilder().build())
        val bean = context.getBeanNamesForType(Accounts::class.java).single()

        assertThat(remote.command("accounts.add", """["kim", 2]""", "once")).isEqualTo("2")
        assertThat(remote.command("accounts.add", """["kim", 2]""", "once")).isEqualTo("2")
        assertThat(remote.query("$bean.owner", """["kim"]""")).isEqualTo("\"kim\"")
        assertThat(remote.query("$bean.all", "")).contains("\"kim\":2")
        assertThat(remote.command("accounts.close", """["kim"]""", "")).isEqualTo("null")
        assertThat(remote.query("$bean.balance", """["kim"]""")).isEqualTo("null")
        assertThat(assertThrows<UnsupportedArgumentException> { remote.command("accounts.add", "[null, 1]", "") })
            .hasMessageContaining("'name' of add(String, int) must not be null")
        assertThrows<IllegalArgumentException> { remote.command("accounts.close", """["kim"]""", "") }
    }

    @Tag("extended")
    @Test
    fun `the test kit replays suspend functions`() {
        assertThatBean(Accounts::class.java).isDeterministicUnder { accounts ->
            runBlocking {
                accounts.add("lee", 3)
                assertThat(accounts.balance("lee")).isEqualTo(3)
                accounts.close("lee")
            }
        }
    }
}
