package io.raftify.samplekotlin.types

import io.raftify.annotation.Formerly
import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.StoredMap
import io.raftify.test.RaftifyAssertions.assertThatBean
import java.nio.file.Path
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.catchThrowable
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.io.TempDir

/** Opens the data directory of one version with another. */
@Tag("slow")
class RecordedDataTests {
    data class Sale(val cents: Long)

    data class LaterSale(val cents: Long, val currency: String = "EUR", val tags: List<String> = listOf("old"))

    data class EditedSale(val cents: Long, val currency: String = "USD", val tags: List<String> = emptyList())

    data class ByCurrency(val currency: String)

    abstract class Sales<T : Any> {
        @ReplicatedState
        protected val stored = StoredMap.create<Int, T>()

        @ReplicatedState
        private val heap = mutableListOf<T>()

        @ReplicatedCommand("add")
        open fun add(sale: T) {
            stored[stored.size] = sale
            heap += sale
        }

        @ReplicatedQuery
        open fun all(): List<T> = stored.values + heap
    }

    @Formerly("sales")
    open class First : Sales<Sale>()

    @Formerly("sales")
    open class Later : Sales<LaterSale>() {
        private val byCurrency = stored.index(ByCurrency::class.java)

        @ReplicatedQuery
        open fun count(currency: String): Long = byCurrency.get(ByCurrency(currency)).count()
    }

    @Formerly("sales")
    open class Edited : Sales<EditedSale>()

    @TempDir
    lateinit var directory: Path

    @Test
    fun `stored values and their index get the defaults`() {
        assertThatBean(First::class.java).recordTo(directory) { sales -> repeat(4) { sales.add(Sale(100)) } }

        assertThatBean(Later::class.java).replays(directory) { sales ->
            assertThat(sales.all()).hasSize(8).containsOnly(LaterSale(100))
            assertThat(sales.count("EUR")).isEqualTo(4)
        }
    }

    @Test
    fun `a stored default survives its edit, and a rollback does not drop it`() {
        assertThatBean(Later::class.java).recordTo(directory) { sales -> repeat(4) { sales.add(LaterSale(100)) } }

        assertThatBean(Edited::class.java).replays(directory) { sales ->
            assertThat(sales.all()).hasSize(8).containsOnly(EditedSale(100, "EUR", listOf("old")))
        }
        assertThat(catchThrowable { assertThatBean(First::class.java).replays(directory) }).hasMessageContaining("Sale.currency")
    }
}
