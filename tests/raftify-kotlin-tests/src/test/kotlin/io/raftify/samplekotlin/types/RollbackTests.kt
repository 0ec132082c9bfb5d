package io.raftify.samplekotlin.types

import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.StoredMap
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.catchThrowable
import org.junit.jupiter.api.Test

/** A version without a property must not drop a null, zero or empty value that the next version would read as its default. */
class RollbackTests {
    data class Visit(val name: String)

    class Later {
        data class Visit(
            val name: String,
            val active: Boolean = true,
            val doses: Int = 1,
            val room: String? = "main",
            val tags: List<String> = listOf("old"),
            val notes: List<String>? = emptyList(),
            val twice: Int = doses * 2,
            val paid: Boolean = false,
            val rate: Double = 0.0,
            val coupon: String? = null,
            val seat: Int,
        )
    }

    class Renamed(val name: String, val extras: MutableList<String> = mutableListOf()) {
        var open = true
        var views = 0
    }

    abstract class Visits<T : Any>(stored: Boolean) {
        @ReplicatedState
        private val visits: MutableMap<Int, T> = if (stored) StoredMap.create<Int, T>() else mutableMapOf()

        @ReplicatedCommand("put")
        open fun put(visit: T) {
            visits[1] = visit
        }
    }

    open class InHeap : Visits<Visit>(false)

    open class LaterInHeap : Visits<Later.Visit>(false)

    open class RenamedInHeap : Visits<Renamed>(false)

    open class Stored : Visits<Visit>(true)

    open class LaterStored : Visits<Later.Visit>(true)

    private fun <T : Any> lost(later: Class<out Visits<T>>, visit: T, earlier: Class<out Visits<Visit>>): List<String> {
        val snapshot = running(later) {
            bean.put(visit)
            node.writeSnapshot()
        }
        val message = running(earlier) { catchThrowable { node.restore(snapshot) }?.messages().orEmpty() }
        return message.substringAfter("raftify.state.discard=").substringBefore(" and keep").split(",")
    }

    @Test
    fun `an empty value is data if the default is another one`() {
        val visit = Later.Visit("a", false, 0, null, emptyList(), null, seat = 0)
        val expected = listOf("active", "doses", "notes", "room", "tags", "twice").map { "Visit.$it" }

        assertThat(lost(LaterInHeap::class.java, visit, InHeap::class.java)).isEqualTo(expected)
        assertThat(lost(LaterStored::class.java, visit, Stored::class.java)).isEqualTo(expected)
    }

    @Test
    fun `so it is in the body of a class that was renamed`() {
        assertThat(lost(RenamedInHeap::class.java, Renamed("a").apply { open = false }, InHeap::class.java))
            .containsExactly("Visit.open")
    }
}
