@file:OptIn(ExperimentalUuidApi::class, DelicateCoroutinesApi::class)

package io.raftify.samplekotlin.calls

import io.raftify.annotation.CommandContext
import io.raftify.annotation.Deterministic
import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.annotation.ReplicatedState
import java.io.File
import java.nio.file.Path
import kotlin.concurrent.thread
import kotlin.concurrent.timer
import kotlin.io.path.readText
import kotlin.math.log2
import kotlin.math.sqrt
import kotlin.properties.Delegates
import kotlin.random.Random
import kotlin.random.asKotlinRandom
import kotlin.random.nextInt
import kotlin.random.nextUInt
import kotlin.system.measureTimeMillis
import kotlin.time.Clock
import kotlin.time.Duration.Companion.seconds
import kotlin.time.TimeSource
import kotlin.time.measureTime
import kotlin.uuid.ExperimentalUuidApi
import kotlin.uuid.Uuid
import kotlinx.coroutines.DelicateCoroutinesApi
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.GlobalScope
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.springframework.boot.test.context.TestComponent

private val sharedGenerator = Random(1)

private fun List<Int>.pick() = random() // found: random numbers

private object Ids {
    fun next() = Uuid.random() // found: random id
}

class DeterminismTests {

    class Seat(var taken: Boolean) // found: It runs in Careless.extend()

    class Ticket(val validUntil: Long) {
        init {
            require(validUntil > System.currentTimeMillis()) // found: clock
        }
    }

    @TestComponent
    class Careless(private val clock: Clock, private val source: TimeSource) {
        @ReplicatedState
        private val numbers = mutableListOf<Int>()

        @ReplicatedState
        private val table = hashMapOf<String, Int>()

        @ReplicatedState
        private val names = hashSetOf("a", "b")

        @ReplicatedState
        private val seats = mutableListOf<Seat>()

        private val generator = Random(42)
        private val lazyGenerator by lazy { Random(42) }
        private val started = source.markNow()
        private val cache = mutableListOf<Int>()
        private var observed by Delegates.notNull<Int>()
        private val total by lazy { numbers.sum() } // found: first use

        @ReplicatedCommand("random")
        fun random(array: IntArray) {
            Random.nextInt() // found: random numbers
            Random.Default.nextBytes(4) // found: random numbers
            Random.nextInt(1..6) // found: random numbers
            Random.nextUInt() // found: random numbers
            numbers.shuffled() // found: random numbers
            numbers.shuffle() // found: random numbers
            numbers.randomOrNull() // found: random numbers
            numbers.asSequence().shuffled() // found: random numbers
            array.shuffle() // found: random numbers
            (1..6).random() // found: random numbers
            "abc".random() // found: random numbers
            generator.nextInt() // found: random numbers
            numbers.shuffled(generator) // found: random numbers
            sharedGenerator.nextInt() // found: random numbers
            lazyGenerator.nextInt() // found: random numbers
            numbers.pick()
            Ids.next()
            Uuid.generateV7() // found: random id
            numbers.sortedBy { Random.nextInt() } // found: random numbers
            generateSequence { Random.nextInt() }.first() // found: random numbers
            sequence { yield(Random.nextInt()) }.first() // found: random numbers
            draw()
        }

        private fun draw(bound: Int = Random.nextInt()) = bound // found: random numbers

        @ReplicatedCommand("time")
        suspend fun time(ticket: Ticket) {
            Clock.System.now() // found: clock
            clock.now() // found: clock
            TimeSource.Monotonic.markNow() // found: clock
            started.elapsedNow() // found: clock
            started.hasPassedNow() // found: clock
            measureTime { numbers.clear() } // found: clock
            measureTimeMillis { numbers.clear() } // found: clock
        }

        @ReplicatedCommand("outside")
        fun outside() {
            thread { } // found: threads
            timer(period = 1) { } // found: threads
            GlobalScope.launch { } // found: threads
            runBlocking(Dispatchers.IO) { } // found: threads
            File("a").readText() // found: I/O
            Path.of("a").readText() // found: I/O
            readln() // found: I/O
            log2(3.0) // found: processor
        }

        @ReplicatedCommand("order")
        fun order() {
            for ((_, value) in table) numbers += value // found: hash table
            table.keys.first() // found: hash table
            names.toList() // found: hash table
            names.joinToString() // found: hash table
            names.map { it.length } // found: hash table
            table.forEach { numbers += it.value } // found: hash table
            numbers += table.values // found: hash table
            numbers.toHashSet().asSequence().take(1) // found: hash table
        }

        @ReplicatedCommand("fields")
        fun fields() {
            cache += listOf(total, 2) // found: not replicated
            observed = 1
            calls++
        }

        @ReplicatedCommand("default")
        fun withDefault(amount: Int = cache.size) = amount // found: default

        @ReplicatedQuery
        fun extend() = seats.forEach { it.taken = true }

        companion object {
            private var calls = 0
        }
    }

    data class Item(val name: String, val count: Int, val size: Size = Size.SMALL)

    enum class Size { SMALL, LARGE }

    @TestComponent
    class Careful {
        @ReplicatedState
        private val items = mutableMapOf<String, Item>()

        @ReplicatedState
        private val table = hashMapOf<String, Int>()

        @ReplicatedState
        private var seed = 0L

        private val pattern by lazy { Regex("[a-z]+") }

        @ReplicatedCommand("random")
        fun random(context: CommandContext? = null): Int {
            val random = context!!.random().asKotlinRandom()
            return listOf(
                Random(seed++).nextInt(),
                items.values.shuffled(random),
                items.keys.random(Random(seed)),
                items.values.toMutableList().apply { shuffle(random) },
                Uuid.fromLongs(1, 2),
                5.seconds.inWholeMilliseconds,
                sqrt(2.0),
                File("a.txt").extension,
                sum(),
            ).size
        }

        @ReplicatedCommand("collections")
        fun collections(name: String, size: Size = Size.SMALL): Int {
            require(pattern.matches(name)) { "bad name: ${name.uppercase()}" }
            table[name] = table.getValue(name) + if (table.values.any { it > LIMIT }) 1 else table.values.sum()
            table[name] = table.values.sumOf { it * 2 } + table.count { it.value > 1 } + table.values.max()
            table -= table.keys.sorted().first()
            listOf(name) - table.keys
            listOf(table).size
            items.getOrPut(name) { Item(name, 0) }
            for ((key, item) in items) items[key] = item.copy(count = item.count + 1)
            return when (size) {
                Size.SMALL -> items.values.sortedBy { it.count }.groupBy { it.name }.mapValues { it.value.size }.size
                Size.LARGE -> buildList { addAll(table.toSortedMap().keys) }.size
            }
        }

        @Deterministic("The order of the terms does not matter.")
        private fun sum() = table.values.fold(0) { sum, each -> sum + each }

        companion object {
            const val LIMIT = 3
        }
    }

    @Test
    fun `finds the standard library's clocks, randomness, threads, files and hash order`() {
        val member = memberWith(Careless::class)
            .withBean(Clock::class.java, { Clock.System })
            .withBean(TimeSource::class.java, { TimeSource.Monotonic })
        val (indirect, direct) = findings(member).partition { "(calls)" in it || "observed" in it }

        assertMarkedLines("DeterminismTests.kt", "found", direct)
        assertThat(indirect).hasSize(2).allMatch { "not replicated" in it }
        assertThat(inspect(Careless::class).refusals()).isEmpty()
    }

    @Test
    fun `finds nothing in deterministic code`() {
        assertThat(findings(memberWith(Careful::class))).isEmpty()
    }
}
