package io.raftify.samplekotlin.types

import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.StoredMap
import io.raftify.replication.encoding.format.CborFormat
import java.io.File
import java.net.URLClassLoader
import java.util.function.Supplier
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.springframework.core.ResolvableType

@Tag("extended")
class WithoutReflectTests {
    data class Before(val cents: Long)

    data class Nullable(val cents: Long, val note: String?, val coupon: String? = null, private val hidden: Int?, val count: Int = 0)

    class InBody {
        var cents = 0L
        var limit = 5

        override fun toString() = "$cents $limit"
    }

    data class Defaulted(val cents: Long, val note: String? = "none")

    data class Required(val cents: Long, private val currency: String)

    class Conversions : Supplier<List<String>> {
        override fun get() = listOf(Nullable::class.java, InBody::class.java, Defaulted::class.java, Required::class.java).map { type ->
            val format = CborFormat()
            val stored = format.writer(ResolvableType.forClass(Before::class.java)).writeValueAsBytes(Before(1))
            runCatching { format.reader(ResolvableType.forClass(type)).readValue<Any>(stored) }.toString()
        }
    }

    @Test
    fun `only an added property that needs a default needs kotlin-reflect`() {
        val (nullable, inBody, defaulted, required) = withoutReflect(Conversions::class.java)

        assertThat(nullable).isEqualTo("Success(Nullable(cents=1, note=null, coupon=null, hidden=null, count=0))")
        assertThat(inBody).isEqualTo("Success(1 5)")
        assertThat(defaulted).contains("Defaulted.note", "kotlin-reflect")
        assertThat(required).contains("Required.currency", "kotlin-reflect")
    }

    data class Note(val text: String, val done: Boolean)

    data class Tagged(val tags: List<String?>)

    data class Outer(val inner: Before?)

    open class Counter {
        @ReplicatedState
        private var count = 0

        @ReplicatedCommand("count")
        open fun count() {
            count++
        }
    }

    open class Nested {
        @ReplicatedState
        private val rows = StoredMap.create<String, Outer>()

        @ReplicatedCommand("clear")
        open fun clear() = rows.clear()
    }

    open class Notes {
        @ReplicatedState
        private val rows = StoredMap.create<String, Note>()

        @ReplicatedCommand("put")
        open fun put(note: Note): Int {
            rows[note.text] = note
            return rows.size
        }
    }

    open class TakesNumber : Notes() {
        @ReplicatedCommand("wait")
        open fun delay(millis: Long) {}
    }

    open class TakesTags : Notes() {
        @ReplicatedCommand("tag")
        open fun tag(tagged: Tagged) {}
    }

    class Starts : Supplier<List<String>> {
        override fun get() = listOf(Counter::class.java, Nested::class.java, TakesNumber::class.java, TakesTags::class.java, Notes::class.java)
            .map { type -> runCatching { running(type) { "started" } }.getOrElse { it.messages() } }
    }

    @Test
    fun `a start needs kotlin-reflect where a changed type would go unnoticed`() {
        val (counter, nested, number, tags, notes) = withoutReflect(Starts::class.java)

        assertThat(counter).contains("'count'")
        assertThat(nested).contains("'rows'", "Before.cents")
        assertThat(number).contains("'millis'")
        assertThat(tags).contains("'tagged'", "Tagged.tags")
        assertThat(listOf(counter, nested, number, tags)).allMatch { "org.jetbrains.kotlin:kotlin-reflect" in it }
        assertThat(notes).isEqualTo("started")
        assertThat(Starts().get()).containsOnly("started")
    }

    private fun withoutReflect(code: Class<out Supplier<List<String>>>): List<String> {
        val jars = System.getProperty("java.class.path").split(File.pathSeparator).filter { "kotlin-reflect" !in it }
        val thread = Thread.currentThread()
        val before = thread.contextClassLoader
        return URLClassLoader(jars.map { File(it).toURI().toURL() }.toTypedArray(), ClassLoader.getPlatformClassLoader()).use { loader ->
            thread.contextClassLoader = loader
            try {
                ((loader.loadClass(code.name).getConstructor().newInstance() as Supplier<*>).get() as List<*>).map { it.toString() }
            } finally {
                thread.contextClassLoader = before
            }
        }
    }
}
