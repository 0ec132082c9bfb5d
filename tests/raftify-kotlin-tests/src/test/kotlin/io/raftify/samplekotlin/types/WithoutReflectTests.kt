package io.raftify.samplekotlin.types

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
    fun `only a property that needs a default needs kotlin-reflect`() {
        val jars = System.getProperty("java.class.path").split(File.pathSeparator).filter { "kotlin-reflect" !in it }
        URLClassLoader(jars.map { File(it).toURI().toURL() }.toTypedArray(), ClassLoader.getPlatformClassLoader()).use { loader ->
            val conversions = loader.loadClass(Conversions::class.java.name).getConstructor().newInstance() as Supplier<*>
            val (nullable, inBody, defaulted, required) = (conversions.get() as List<*>).map { it.toString() }

            assertThat(nullable).isEqualTo("Success(Nullable(cents=1, note=null, coupon=null, hidden=null, count=0))")
            assertThat(inBody).isEqualTo("Success(1 5)")
            assertThat(defaulted).contains("Defaulted.note", "kotlin-reflect")
            assertThat(required).contains("Required.currency", "kotlin-reflect")
        }
    }
}
