package io.raftify.samplekotlin.types

import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.StoredMap
import io.raftify.replication.encoding.format.CborFormat
import java.util.concurrent.TimeUnit
import kotlin.time.Duration
import kotlin.time.Duration.Companion.minutes
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.catchThrowable
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.springframework.core.ResolvableType

/** Changes of a Kotlin type that the Java type does not show, or shows differently. */
@Tag("extended")
class ChangedTypeTests {
    @JvmInline
    value class Id(val value: Int)

    @JvmInline
    value class Renamed(val raw: Int)

    @JvmInline
    value class Positive(val value: Int) {
        init {
            require(value > 0)
        }
    }

    abstract class Holder<T : Any> {
        @ReplicatedCommand("put")
        open fun put(value: T) = values().set(1, value)

        @ReplicatedQuery
        open fun get(): T = values().getValue(1)

        protected abstract fun values(): MutableMap<Int, T>
    }

    abstract class Heap<T : Any> : Holder<T>() {
        @ReplicatedState
        private val map = mutableMapOf<Int, T>()

        override fun values() = map
    }

    abstract class Stored<T : Any> : Holder<T>() {
        @ReplicatedState
        private val map = StoredMap.create<Int, T>()

        override fun values() = map
    }

    data class Plain(val time: Long, val count: Int, val names: List<String?>)

    data class Timed(val time: Duration, val count: Int, val names: List<String?>)

    data class Strict(val time: Long, val count: UInt, val names: List<String>, val added: Duration = 5.minutes)

    open class PlainHeap : Heap<Plain>()

    open class PlainMap : Stored<Plain>()

    open class TimedHeap : Heap<Timed>()

    open class TimedMap : Stored<Timed>()

    open class StrictHeap : Heap<Strict>()

    open class StrictMap : Stored<Strict>()

    /** The value, or the messages of the failure, after a change in the heap, in a stored map and in the log. */
    private fun <T : Any> change(value: T, from: List<Class<out Holder<T>>>, to: List<Class<out Holder<*>>>) =
        from.zip(to).map { (old, new) ->
            val snapshot = running(old) { bean.put(value).let { node.writeSnapshot() } }
            running(new) { runCatching { node.restore(snapshot).let { bean.get() } }.getOrElse { it.messages() } }
        } + running(from[0]) { bean.put(value).let { node.entries() } }.let { entries ->
            running(to[0]) {
                runCatching { entries.forEach { node.arrives(it).get(5, TimeUnit.SECONDS) }.let { bean.get() } }
                    .getOrElse { it.messages() }
            }
        }

    private val plain = listOf(PlainHeap::class.java, PlainMap::class.java)
    private val timed = listOf(TimedHeap::class.java, TimedMap::class.java)
    private val strict = listOf(StrictHeap::class.java, StrictMap::class.java)

    private fun List<Any>.allSay(text: String) = forEach { assertThat(it.toString()).contains(text) }

    @Test
    fun `a number and a duration do not become each other`() {
        change(Plain(30, 1, listOf()), plain, timed).allSay("Timed.time was stored as a plain value")
        change(Timed(1.minutes, 1, listOf()), timed, plain).allSay("Plain.time was stored as kotlin.time.Duration")
    }

    @Test
    fun `unsigned numbers and non-null elements take only equal values`() {
        change(Plain(30, -1, listOf()), plain, strict).allSay("Strict.count was stored as a plain value")
        change(Plain(30, 1, listOf(null)), plain, strict).allSay("Strict.names holds null")
        assertThat(change(Plain(30, 1, listOf("a")), plain, strict)).containsOnly(Strict(30, 1u, listOf("a")))
    }

    open class Seconds {
        @ReplicatedState
        private var time = 0L

        @ReplicatedState
        private val names = mutableListOf<String?>()

        @ReplicatedCommand("set")
        open fun set(value: Long) {
            time = value
            names += null
        }
    }

    open class Timeout {
        @ReplicatedState
        private var time = Duration.ZERO

        @ReplicatedState
        private val names = mutableListOf<String?>()

        @ReplicatedCommand("set")
        open fun set(value: Duration) {
            time = value
        }
    }

    open class Names {
        @ReplicatedState
        private var time = 0L

        @ReplicatedState
        private val names = mutableListOf<String>()

        @ReplicatedCommand("clear")
        open fun clear() = names.clear()
    }

    @Test
    fun `properties of the bean and parameters are checked too`() {
        val (entries, snapshot) = running(Seconds::class.java) { bean.set(30).let { node.entries() to node.writeSnapshot() } }

        running(Timeout::class.java) {
            assertThat(catchThrowable { node.restore(snapshot) }?.messages()).contains("bean.time was stored as a plain")
        }
        running(Names::class.java) {
            assertThat(catchThrowable { node.restore(snapshot) }?.messages()).contains("bean.names holds null")
        }
        running(Timeout::class.java) {
            assertThat(catchThrowable { entries.forEach { node.arrives(it).get(5, TimeUnit.SECONDS) } }?.messages())
                .contains("was stored as a plain")
        }
    }

    data class Bare(val id: Int, val pet: Id, val ids: List<Int>, val old: List<Id>, val by: Map<Int, String>)

    data class Wrapped(val id: Id, val pet: Id?, val ids: List<Id>, val old: List<Renamed>, val by: Map<Id, String>)

    open class BareHeap : Heap<Bare>()

    open class BareMap : Stored<Bare>()

    open class WrappedHeap : Heap<Wrapped>()

    open class WrappedMap : Stored<Wrapped>()

    @Test
    fun `an id can be wrapped, made nullable and renamed`() {
        val changed = change(
            Bare(1, Id(2), listOf(3), listOf(Id(4)), mapOf(5 to "a")),
            listOf(BareHeap::class.java, BareMap::class.java),
            listOf(WrappedHeap::class.java, WrappedMap::class.java),
        )

        assertThat(changed).containsOnly(Wrapped(Id(1), Id(2), listOf(Id(3)), listOf(Renamed(4)), mapOf(Id(5) to "a")))
    }

    @Test
    fun `a wrapped id is unwrapped in a rollback`() {
        val changed = change(
            Wrapped(Id(1), Id(2), listOf(Id(3)), listOf(Renamed(4)), mapOf(Id(5) to "a")),
            listOf(WrappedHeap::class.java, WrappedMap::class.java),
            listOf(BareHeap::class.java, BareMap::class.java),
        )

        assertThat(changed).containsOnly(Bare(1, Id(2), listOf(3), listOf(Id(4)), mapOf(5 to "a")))
    }

    data class ByName(val stock: List<Map<String, Int>>)

    data class ByNumber(val stock: List<Map<Long, Int>>)

    data class Counted(val stock: List<Id>)

    open class ByNameHeap : Heap<ByName>()

    open class ByNameMap : Stored<ByName>()

    open class ByNumberHeap : Heap<ByNumber>()

    open class ByNumberMap : Stored<ByNumber>()

    open class CountedHeap : Heap<Counted>()

    open class CountedMap : Stored<Counted>()

    @Test
    fun `a map with one entry is not a value class with a renamed property`() {
        val byName = listOf(ByNameHeap::class.java, ByNameMap::class.java)
        val byNumber = listOf(ByNumberHeap::class.java, ByNumberMap::class.java)
        val counted = listOf(CountedHeap::class.java, CountedMap::class.java)

        val changed =
            change(ByName(listOf(mapOf("apples" to 3))), byName, counted) +
                change(ByNumber(listOf(mapOf(7L to 3))), byNumber, counted)

        assertThat(changed).hasSize(6).doesNotHaveAnyElementsOfTypes(Counted::class.java)
    }

    data class Millis(val value: Long)

    data class Span(val value: Duration)

    data class MillisDelay(val wait: Millis, val name: String)

    data class SpanDelay(val wait: Span, val name: String)

    data class LongDelay(val wait: Long, val name: String)

    data class RawDelay(val wait: Duration, val name: String)

    open class DurationHeap : Heap<RawDelay>()

    open class MillisHeap : Heap<MillisDelay>()

    open class SpanHeap : Heap<SpanDelay>()

    open class LongHeap : Heap<LongDelay>()

    @Test
    fun `a duration does not become a number by gaining or losing a wrapper`() {
        val minute = 1.minutes
        val bare = running(DurationHeap::class.java) { bean.put(RawDelay(minute, "a")).let { node.writeSnapshot() } }
        val wrapped = running(SpanHeap::class.java) { bean.put(SpanDelay(Span(minute), "a")).let { node.writeSnapshot() } }
        val number = running(LongHeap::class.java) { bean.put(LongDelay(1000L, "a")).let { node.writeSnapshot() } }

        for ((snapshot, next) in listOf(bare to MillisHeap::class.java, wrapped to LongHeap::class.java, number to SpanHeap::class.java)) {
            running(next) {
                assertThat(catchThrowable { node.restore(snapshot) }?.messages()).contains("would be another value")
            }
        }
        running(MillisHeap::class.java) {
            node.restore(number)
            assertThat(bean.get()).isEqualTo(MillisDelay(Millis(1000), "a"))
        }
    }

    @Test
    fun `a value class as a key is serialized as its content`() {
        val format = CborFormat()
        val type = ResolvableType.forClassWithGenerics(Map::class.java, Id::class.java, String::class.java)

        assertThat(format.problemWith(type)).isEmpty()
        assertThat(format.readTree(format.writer(type).writeValueAsBytes(mapOf(Id(5) to "a"))).toString())
            .isEqualTo("""{"5":"a"}""")
    }

    data class Lax(val one: Id, val many: List<Id>)

    data class Checked(val one: Positive, val many: List<Positive>)

    open class LaxMap : Stored<Lax>()

    open class CheckedMap : Stored<Checked>()

    @Test
    fun `an entry that the init of a value class rejects is not read`() {
        for (value in listOf(Lax(Id(-1), listOf()), Lax(Id(1), listOf(Id(-1))))) {
            val snapshot = running(LaxMap::class.java) { bean.put(value).let { node.writeSnapshot() } }
            running(CheckedMap::class.java) {
                assertThat(catchThrowable { node.restore(snapshot).let { bean.get() } }?.messages())
                    .contains("is rejected by the constructor")
            }
        }
    }

    data class Pet(val owner: Id)

    data class ByOwner(val owner: Id?)

    open class Pets {
        @ReplicatedState
        private val pets = StoredMap.create<Int, Pet>()
        private val byOwner = pets.index(ByOwner::class.java)

        @ReplicatedCommand("fill")
        open fun fill() = (1..3).forEach { pets[it] = Pet(Id(it % 2)) }

        @ReplicatedQuery
        open fun find(): List<Int> = byOwner.get(ByOwner(Id(1))).map { it.key }.toList()
    }

    @Test
    fun `an index component may be the nullable form of a value class`() {
        assertThat(Pets().apply { fill() }.find()).containsExactly(1, 3)
        assertThat(running(Pets::class.java) { bean.fill().let { bean.find() } }).containsExactly(1, 3)
    }
}
