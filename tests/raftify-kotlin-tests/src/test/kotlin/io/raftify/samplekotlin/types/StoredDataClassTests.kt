package io.raftify.samplekotlin.types

import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.StoredMap
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.catchThrowable
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test

/** Data classes and value classes as the keys, values and index keys of a stored map. */
@Tag("extended")
class StoredDataClassTests {

    @JvmInline
    value class Store(val number: Int)

    data class OrderId(val store: Store, val line: Pair<String, Int>)

    data class Order(val pickup: Store?, val items: List<String>, val scan: ByteArray)

    data class ByPickup(val pickup: Store?)

    open class Orders {
        @ReplicatedState
        private val orders = StoredMap.create<OrderId, Order>()

        @ReplicatedState
        private val names = StoredMap.create<Store, String>()

        private val byPickup = orders.index(ByPickup::class.java)

        @ReplicatedCommand("fill")
        open fun fill() {
            for ((store, line) in listOf(2 to "a", 1 to "b", 1 to "a")) {
                val items = mutableListOf("tea")
                val id = OrderId(Store(store), line to -store)
                orders[id] = Order(Store(-store), items, byteArrayOf(1))
                names[Store(store)] = line
                items += "late"
                orders.getValue(id).scan[0] = 2
            }
        }

        @ReplicatedQuery
        open fun describe(): List<String> =
            orders.map { (id, order) -> "${id.store.number}${id.line.first} ${order.items} ${order.scan[0]}" } +
                names.keys.map { "store ${it.number}" } +
                byPickup.get(ByPickup(Store(-2))).map { "pickup ${it.key.store.number}" }.toList()
    }

    @Test
    fun `a member and a plain unit test give the same entries`() {
        val expected = listOf("1a [tea] 1", "1b [tea] 1", "2a [tea] 1", "store 1", "store 2", "pickup 2")

        assertThat(Orders().apply { fill() }.describe()).isEqualTo(expected)
        running(Orders::class.java) {
            bean.fill()
            assertThat(bean.describe()).isEqualTo(expected)
            node.restore(node.writeSnapshot())
            assertThat(bean.describe()).isEqualTo(expected)
        }
    }

    data class Named(var name: String)

    data class Grouped(val groups: List<MutableSet<String>>)

    data class Serial(val number: UInt)

    class Plain(val name: String)

    open class Holder<K : Any, V : Any> {
        @ReplicatedState
        private val map = StoredMap.create<K, V>()

        @ReplicatedCommand("clear")
        open fun clear() = map.clear()
    }

    open class Variables : Holder<Long, Named>()

    open class MutableSets : Holder<Long, Grouped>()

    open class UnsignedKeys : Holder<Serial, Long>()

    open class PlainKeys : Holder<Plain, Long>()

    @Test
    fun `a refusal names the property and a fix in Kotlin's terms`() {
        mapOf(
            Variables::class.java to "Declare 'name' as a val",
            MutableSets::class.java to "the property 'groups' of Grouped is mutable",
            UnsignedKeys::class.java to "'number' of Serial does not sort correctly",
            PlainKeys::class.java to "Make it a data class",
        ).forEach { (bean, advice) ->
            assertThat(catchThrowable { running(bean) {} }?.messages()).contains(advice)
        }
    }
}
