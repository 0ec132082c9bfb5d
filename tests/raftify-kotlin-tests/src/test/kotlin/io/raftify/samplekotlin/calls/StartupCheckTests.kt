package io.raftify.samplekotlin.calls

import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.annotation.ReplicatedState
import io.raftify.node.RaftNode
import io.raftify.replication.StoredMap
import java.util.concurrent.CompletableFuture
import kotlin.reflect.KClass
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.asFlow
import kotlinx.coroutines.future.await
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import kotlinx.coroutines.yield
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows
import org.junit.jupiter.api.extension.ExtendWith
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.ValueSource
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.beans.factory.getBean
import org.springframework.boot.test.context.TestComponent
import org.springframework.boot.test.system.CapturedOutput
import org.springframework.boot.test.system.OutputCaptureExtension

private fun MutableList<Int>.addTwice(number: Int) = repeat(2) { add(number) }

class StartupCheckTests {

    @TestComponent
    class Mistakes(private val scope: CoroutineScope) {
        @ReplicatedState
        private val list = mutableListOf<Int>()

        @ReplicatedState
        private val map = mutableMapOf<String, Int>()

        @ReplicatedState
        private val queue = ArrayDeque<Int>()

        @ReplicatedState
        var count = 0 // refused: Declare the property private

        @ReplicatedState
        internal var hidden = 0 // refused: Declare the property private

        @get:ReplicatedQuery
        val size get() = list.size

        @ReplicatedState
        protected val shared = mutableListOf<Int>()

        @ReplicatedCommand("add")
        fun add(number: Int = 1) = list.add(number)

        @ReplicatedCommand("addLater")
        suspend fun addLater(number: Int) = list.add(number)

        @ReplicatedCommand("put")
        suspend fun put(key: Int = list.size) = list.add(key) // refused: reads the replicated property 'list'

        @ReplicatedQuery
        fun find(key: String = lastKey()) = map[key]

        private fun lastKey() = map.keys.last() // refused: reads the replicated property 'map'

        @ReplicatedQuery
        fun at(index: Int = size - 1) = list[index]

        fun direct() = add(1) // refused: on 'this'

        fun inInlineLambda() = listOf(1).forEach { add(it) } // refused: on 'this'

        fun inLambda() = Runnable { add(1) } // refused: on 'this'

        fun byReference() = listOf(1).asSequence().map(::add) // refused: on 'this'

        fun inCoroutine() = scope.launch { addLater(1) } // refused: on 'this'

        suspend fun suspending() = addLater(1) // refused: on 'this'

        fun property() = size // refused: on 'this'

        fun writes() {
            map["a"] = 1 // refused: outside any command
            map += mapOf("a" to 1) // refused: outside any command
            map -= "a" // refused: outside any command
            map.getOrPut("a") { 1 } // refused: outside any command
            list += 1 // refused: outside any command
            list += listOf(1, 2) // refused: outside any command
            list.sort() // refused: outside any command
            list.removeAll { it > 1 } // refused: outside any command
            list.removeLastOrNull() // refused: outside any command
            queue.addLast(1) // refused: outside any command
            shared += 1 // refused: outside any command
        }

        @ReplicatedQuery
        suspend fun writingQuery() = list.clear() // refused: outside any command

        @ReplicatedCommand("wait")
        suspend fun waits() {
            delay(1) // refused: cannot wait
            yield() // refused: cannot wait
            withContext(Dispatchers.IO) { } // refused: cannot wait
            scope.async { } // refused: cannot wait
            scope.launch { } // refused: cannot wait
            helper()
        }

        @ReplicatedCommand("deferred")
        fun deferred() = scope.async { 1 } // refused: cannot wait

        private suspend fun helper() = CompletableFuture<Int>().await() // refused: cannot wait
    }

    @TestComponent
    class WithDefault : Counter() {
        fun local() = add()
    }

    @TestComponent
    class Counter {
        @ReplicatedState
        private var count = 0

        @ReplicatedCommand("counter.add")
        fun add(amount: Int = 1) {
            count += amount
        }
    }

    interface Sized {
        @ReplicatedQuery
        fun size(): Int

        @ReplicatedQuery
        fun isEmpty() = size() == 0
    }

    @TestComponent
    class Ordinary : Sized {
        @Autowired
        private lateinit var counter: Counter

        @ReplicatedState
        private val list = mutableListOf<Int>()

        @ReplicatedState
        private lateinit var name: String

        @ReplicatedState
        @get:ReplicatedQuery
        var count = 0
            protected set

        private val prefix by lazy { "n" }

        init {
            list += 0
        }

        @ReplicatedCommand("ordinary.add")
        internal operator fun plusAssign(number: Int) = counted {
            list.addTwice(number)
            name = prefix + number
            counter.add()
        }

        @ReplicatedCommand("ordinary.fill")
        suspend fun fill(times: Int = DEFAULT_TIMES) {
            repeat(times) { this += it }
            listOf(1).asSequence().map(::remember).toList()
            pause()
        }

        @ReplicatedQuery
        override fun size() = list.toMutableList().apply { add(1) }.size - 1

        @ReplicatedQuery
        fun lastName() = if (::name.isInitialized) name else null

        private fun remember(number: Int) = list.add(number)

        private suspend fun pause() = Unit

        private inline fun counted(block: () -> Unit) {
            count++
            block()
        }

        companion object {
            val DEFAULT_TIMES = listOf(1, 2).size
        }
    }

    interface Store<T : Any> {
        suspend fun put(value: T): T?

        suspend fun all(): List<T>
    }

    abstract class BaseStore<T : Any> : Store<T> {
        @ReplicatedState
        private val values = mutableListOf<T>()

        @ReplicatedCommand("store.put")
        override suspend fun put(value: T) = values.lastOrNull().also { values += value }

        @ReplicatedQuery
        override suspend fun all(): List<T> = values
    }

    @TestComponent
    class Names : BaseStore<String>() {
        override suspend fun put(value: String) = super.put(value.trim())
    }

    @TestComponent
    class Blocking(private val names: Store<String>) {
        @ReplicatedState
        private var calls = 0

        @ReplicatedCommand("blocking.put")
        fun put(name: String) = runBlocking { names.put("$name ${++calls}") }
    }

    class Final {
        @ReplicatedState
        private var count = 0

        @ReplicatedCommand("add")
        fun add() = count++
    }

    @TestComponent
    object Singleton {
        @ReplicatedState
        private var count = 0

        @ReplicatedCommand("add")
        fun add() = count++
    }

    @TestComponent
    class InCompanion : Counter() {
        companion object {
            @ReplicatedCommand("reset")
            fun reset() = Unit
        }
    }

    @TestComponent
    class StateInCompanion : Counter() {
        companion object {
            @ReplicatedState
            private var total = 0
        }
    }

    @TestComponent
    class Delegated : Counter() {
        @delegate:ReplicatedState
        private val list by lazy { mutableListOf<Int>() }
    }

    @TestComponent
    class Overloaded : Counter() {
        @JvmOverloads
        @ReplicatedCommand("reset")
        fun reset(to: Int = 0) = to
    }

    @TestComponent
    class ReturnsFlow : Counter() {
        @ReplicatedQuery
        fun numbers(): Flow<Int> = listOf(1).asFlow()
    }

    @TestComponent
    class ReturnsSequence : Counter() {
        @ReplicatedQuery
        suspend fun numbers() = sequenceOf(1)
    }

    @TestComponent
    class ReturnsFuture : Counter() {
        @ReplicatedQuery
        suspend fun number(): CompletableFuture<Int> = CompletableFuture.completedFuture(1)
    }

    @TestComponent
    class Report {
        @ReplicatedState
        private val rows = StoredMap.create<String, Int>()

        @ReplicatedState
        private val notes = mutableListOf<String>()

        @ReplicatedCommand("report.add", atomic = true)
        suspend fun add(name: String) {
            rows[name] = name.split(" ").map { it.trim() }.sortedBy { it.length }.size
            notes += Texts.note(name)
            require(name.isNotBlank())
        }

        @ReplicatedQuery(snapshot = true)
        suspend fun total() = rows.values.asSequence().filter { it > 0 }.sum()

        object Texts {
            fun note(name: String) = "added $name"
        }
    }

    @TestComponent
    class ReadsInCompanion {
        @ReplicatedState
        private var count = 0

        @ReplicatedCommand("add")
        fun add() = count++

        @ReplicatedQuery(snapshot = true)
        suspend fun report() = countOf(this)

        companion object {
            private fun countOf(bean: ReadsInCompanion) = Helper.countOf(bean)
        }

        private object Helper {
            fun countOf(bean: ReadsInCompanion) = bean.count
        }
    }

    @TestComponent
    class ReadsLazily {
        @ReplicatedState
        private val names = mutableSetOf<String>()

        private val view by lazy { names.asSequence() }

        @ReplicatedCommand("add")
        fun add(name: String) = names.add(name)

        @ReplicatedQuery(snapshot = true)
        fun report() = view.count()
    }

    @Test
    fun `self-invocations, writes outside commands and waits in commands are rejected`() {
        assertMarkedLines(
            "StartupCheckTests.kt",
            "refused",
            inspect(Mistakes::class).refusals().map { "${it.problem()} ${it.remedy()}" },
        )
    }

    @Test
    fun `ordinary constructs work and raise no finding`() {
        assertThat(findings(memberWith(Ordinary::class, Counter::class))).isEmpty()
        memberWith(Ordinary::class, Counter::class).run { context ->
            val bean = context.getBean<Ordinary>()
            assertThat(bean.lastName()).isNull()
            runBlocking { bean.fill() }
            bean += 7

            assertThat(listOf(bean.count, bean.size(), bean.isEmpty(), bean.lastName())).containsExactly(3, 8, false, "n7")
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = [true, false])
    fun `inherited suspend functions work through both kinds of proxy`(classProxy: Boolean) {
        assertThat(findings(memberWith(Names::class, Blocking::class))).isEmpty()
        memberWith(Names::class, Blocking::class).withPropertyValues("spring.aop.proxy-target-class=$classProxy").run {
            val names = it.getBean<Store<String>>()
            runBlocking {
                assertThat(names.put(" ann ")).isNull()
                assertThat(it.getBean<Blocking>().put("bob")).isEqualTo("ann")
                assertThat(names.all()).containsExactly("ann", "bob 1")
            }
        }
    }

    @Test
    fun `a rejected bean gets a fix in Kotlin's terms`() {
        assertRejected(WithDefault::class, "local() calls the command add(int) on 'this'")
        assertRejected(Final::class, "'open'", "kotlin-spring")
        assertRejected(Singleton::class, "Declare a class instead of an 'object'")
        assertRejected(InCompanion::class, "companion object")
        assertRejected(StateInCompanion::class, "'total' is in a companion object")
        assertRejected(Delegated::class, "'list' is delegated")
        assertRejected(Overloaded::class, "@JvmOverloads")
        assertRejected(ReturnsFuture::class, "return the value itself")
    }

    @Test
    fun `a snapshot query cannot reach the heap through objects or delegates`() {
        assertRejected(ReadsInCompanion::class, "snapshot query can read ReadsInCompanion.count")
        assertRejected(ReadsLazily::class, "snapshot query can read ReadsLazily.")
    }

    @Test
    @ExtendWith(OutputCaptureExtension::class)
    fun `an atomic command copies only the bean that it uses`(output: CapturedOutput) {
        memberWith(Report::class, Counter::class).run { context ->
            val report = context.getBean<Report>()
            runBlocking {
                report.add("a b")
                assertThrows<IllegalArgumentException> { report.add(" ") }
                assertThat(report.total()).isEqualTo(2)
            }
        }
        assertThat(output.all).doesNotContain("copies the heap state", "is not checked")
    }

    @Test
    fun `a lazy result of a query gets a warning`() {
        for (bean in listOf(ReturnsFlow::class, ReturnsSequence::class)) {
            memberWith(bean).run { context ->
                assertThat(context.getBean<RaftNode>().warnings()["uncopiedState"]).contains("numbers")
            }
        }
    }

    private fun assertRejected(bean: KClass<*>, vararg message: String) {
        memberWith(bean).run { context ->
            assertThat(context).getFailure().hasMessageContainingAll(*message)
        }
    }
}
