package io.raftify.samplekotlin.types

import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.StoredMap
import kotlin.time.Duration
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.catchThrowable
import org.junit.jupiter.api.Test

class IndexKeyTests {
    data class Item(val sku: Sku, val color: Color?, val place: Pair<Int, Int>, val count: UInt, val grace: Duration)

    data class ByAll(val sku: Sku, val color: Color?, val place: Pair<Int, Int>)

    data class ByCount(val count: UInt)

    data class BySignedCount(val count: Int)

    data class ByGrace(val grace: Duration)

    abstract class Items<I : Any>(type: Class<I>) {
        @ReplicatedState
        private val items = StoredMap.create<Int, Item>()
        private val index = items.index(type)

        @ReplicatedCommand("add")
        open fun add(item: Item) = items.set(items.size, item)

        @ReplicatedQuery
        open fun find(key: I): List<Item> = index.get(key).map { it.value }.toList()
    }

    open class All : Items<ByAll>(ByAll::class.java)

    open class Counts : Items<ByCount>(ByCount::class.java)

    open class SignedCounts : Items<BySignedCount>(BySignedCount::class.java)

    open class Graces : Items<ByGrace>(ByGrace::class.java)

    @Test
    fun `value classes, pairs and nulls are index keys`(): Unit = running(All::class.java) {
        val item = Item(Sku("a"), null, 1 to 2, 3u, Duration.ZERO)
        bean.add(item)
        bean.add(item.copy(place = 2 to 1))

        assertThat(bean.find(ByAll(Sku("a"), null, 1 to 2))).containsExactly(item)
    }

    @Test
    fun `numbers that would sort wrongly are rejected`() {
        for (type in listOf(Counts::class, Graces::class, SignedCounts::class)) {
            val failure: Throwable? = catchThrowable { running(type.java) {} }

            assertThat(failure?.messages()).describedAs(type.simpleName).contains("use Long or java.time.Duration")
        }
    }
}
