package io.raftify.samplekotlin

import io.raftify.annotation.IdempotencyKey
import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.node.StorageType
import io.raftify.replication.ImportReplicatedBean
import io.raftify.samplekotlin.previous.Product as PreviousProduct
import io.raftify.samplekotlin.previous.Shop as PreviousShop
import io.raftify.test.RaftCluster
import io.raftify.test.RaftClusterTest
import kotlinx.coroutines.runBlocking
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows
import org.springframework.beans.factory.BeanRegistrarDsl
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.context.annotation.Import

/** Suspending calls, data classes and sealed results, from applications in client mode. */
@Tag("slow")
@RaftClusterTest(nodes = 1, storage = StorageType.MEMORY, classes = [ClientTests.Current::class])
class ClientTests {

    class CurrentBeans : BeanRegistrarDsl({
        registerBean<Shop>("shop")
        registerBean { Upcasters().addCurrency() }
    })

    class PreviousBeans : BeanRegistrarDsl({ registerBean<PreviousShop>("shop") })

    @EnableAutoConfiguration
    @Import(CurrentBeans::class)
    class Current

    @EnableAutoConfiguration
    @Import(PreviousBeans::class)
    class Previous

    interface ShopApi {
        @ReplicatedCommand("shop.buy")
        suspend fun buy(@IdempotencyKey order: String?, name: String, amount: Int = 1): Purchase

        @ReplicatedQuery
        suspend fun product(name: String): Product?
    }

    @EnableAutoConfiguration
    @ImportReplicatedBean(name = "shop", type = ShopApi::class)
    class OtherService

    @Test
    fun `the same application gets the same results`(cluster: RaftCluster) = runBlocking<Unit> {
        val shop = cluster.client(TIMEOUT).bean(Shop::class.java)

        shop.offer("pen", Product(150, 2, "CHF"))

        assertThat(shop.buy("a", "pen")).isEqualTo(Purchase.Bought(1))
        assertThat(shop.buy("a", "pen")).isEqualTo(Purchase.Bought(1))
        assertThat(shop.buy(null, "pen", 2)).isEqualTo(Purchase.TooFew(1))
        assertThat(shop.buy(null, "map")).isSameAs(Purchase.Unknown)
        assertThat(shop.product("pen")).isEqualTo(Product(150, 1, "CHF"))
        assertThat(shop.product("map")).isNull()
        assertThat(assertThrows<IllegalArgumentException> { shop.buy(null, "pen", 0) }).hasMessageContaining("positive")
    }

    @Test
    fun `an older client gets the default of a new property`(cluster: RaftCluster) = runBlocking<Unit> {
        val previous = cluster.client(Previous::class.java, TIMEOUT).bean(PreviousShop::class.java)

        previous.offer("ink", PreviousProduct(900, 5))

        assertThat(cluster.leader().bean(Shop::class.java).product("ink")).isEqualTo(Product(900, 5, "EUR"))
        assertThat(previous.product("ink")).isEqualTo(PreviousProduct(900, 5))
    }

    @Test
    fun `an imported interface may suspend and have default arguments`(cluster: RaftCluster) = runBlocking<Unit> {
        val shop = cluster.client(OtherService::class.java, TIMEOUT).bean(ShopApi::class.java)
        cluster.leader().bean(Shop::class.java).offer("cup", Product(500, 3))

        assertThat(shop.buy(null, "cup")).isEqualTo(Purchase.Bought(2))
        assertThat(shop.product("cup")).isEqualTo(Product(500, 2))
        assertThrows<IllegalArgumentException> { shop.buy(null, "cup", 0) }
    }

    private companion object {
        const val TIMEOUT = "raftify.client.timeout=60s"
    }
}
