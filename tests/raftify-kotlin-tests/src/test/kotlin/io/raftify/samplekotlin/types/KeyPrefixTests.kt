package io.raftify.samplekotlin.types

import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.StoredMap
import java.util.TreeMap
import kotlin.random.Random
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatIllegalArgumentException
import org.junit.jupiter.api.Test

/** Kotlin boxes a value class in some fields and not in others, so a prefix and its key may hold it differently. */
class KeyPrefixTests {
    @JvmInline
    value class Shelf(val number: Int)

    @JvmInline
    value class Label(val text: String?)

    data class Slot(val first: Shelf, val second: Sku?, val third: Int)

    data class OnShelf(val first: Shelf)

    data class OnOptionalShelf(val first: Shelf?)

    class OfSku(val first: Shelf, val second: Sku?)

    data class OfNumber(val first: Int)

    data class Labeled(val first: Label, val second: Int)

    abstract class Stock<K : Any> {
        @ReplicatedState
        private val counts = StoredMap.create<K, Int>()
        private val index = counts.index(indexType())

        protected abstract fun indexType(): Class<out Any>

        @ReplicatedCommand("put")
        open fun put(key: K, count: Int) = counts.set(key, count)

        @ReplicatedQuery
        open fun inMap(prefix: Any): List<Int> = counts.withPrefix(prefix).values.toList()

        @ReplicatedQuery
        open fun descendingInIndex(prefix: Any): List<Int> = index.descendingWithPrefix(prefix).map { it.value }.toList()
    }

    open class Slots : Stock<Slot>() {
        override fun indexType() = Slot::class.java
    }

    open class Triples : Stock<Triple<Shelf, Sku?, Int>>() {
        override fun indexType() = OnOptionalShelf::class.java
    }

    @Test
    fun `data classes with value classes agree with a TreeMap`() {
        compare(Slots()) { it }
        running(Slots::class.java) { compare(bean) { it } }
    }

    @Test
    fun `triples agree with a TreeMap`() {
        compare(Triples()) { Triple(it.first, it.second, it.third) }
        running(Triples::class.java) { compare(bean) { Triple(it.first, it.second, it.third) } }
    }

    @Test
    fun `null differs from a value class that holds null`() {
        val map = StoredMap.create<Labeled, Int>()
        map[Labeled(Label(null), 1)] = 7

        assertThat(map.withPrefix(Label(null) to 1).values).containsExactly(7)
        assertThat(map.withPrefix(null to 1).values).isEmpty()
    }

    private fun <K : Any> compare(stock: Stock<K>, keyOf: (Slot) -> K) {
        val seed = java.lang.Long.getLong("raftify.test.seed", 1)
        println("KeyPrefixTests: -Draftify.test.seed=$seed")
        val random = Random(seed)
        val model = TreeMap<Slot, Int>(compareBy({ it.first.number }, { it.second?.text }, { it.third }))
        val numbers = listOf(Int.MIN_VALUE, 255, Int.MAX_VALUE)
        repeat(50) { round ->
            val shelf = Shelf(numbers.random(random))
            val sku = listOf(null, Sku("a"), Sku("ab")).random(random)
            val onShelf = model.filterKeys { it.first == shelf }
            for (prefix in listOf(OnShelf(shelf), OnOptionalShelf(shelf))) {
                assertThat(stock.inMap(prefix)).isEqualTo(onShelf.values.toList())
                assertThat(stock.descendingInIndex(prefix)).isEqualTo(onShelf.values.reversed())
            }
            for (prefix in listOf(OfSku(shelf, sku), shelf to sku)) {
                assertThat(stock.inMap(prefix)).isEqualTo(onShelf.filterKeys { it.second == sku }.values.toList())
            }
            val slot = Slot(shelf, sku, numbers.random(random))
            stock.put(keyOf(slot), round)
            model[slot] = round
        }
        assertThat(stock.inMap(OnOptionalShelf(null))).isEmpty()
        assertThatIllegalArgumentException()
            .isThrownBy { stock.inMap(OfNumber(255)) }
            .withMessageContainingAll("OfNumber", "Shelf")
    }
}
