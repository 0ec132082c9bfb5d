package io.raftify.samplekotlin

import io.raftify.replication.UnsupportedCommandException
import io.raftify.samplekotlin.previous.Product as PreviousProduct
import io.raftify.samplekotlin.previous.Shop as PreviousShop
import io.raftify.test.RaftCluster
import io.raftify.test.RaftClusterNode
import io.raftify.test.RaftClusterTest
import java.net.URI
import java.net.http.HttpClient
import java.net.http.HttpRequest
import java.net.http.HttpRequest.BodyPublishers
import java.net.http.HttpResponse.BodyHandlers
import java.time.Duration
import java.util.concurrent.ConcurrentHashMap
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitAll
import kotlinx.coroutines.runBlocking
import org.assertj.core.api.Assertions.assertThat
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows
import org.springframework.beans.factory.BeanRegistrarDsl
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment
import org.springframework.context.annotation.Import

/** Three members go from the previous version of the sample to the current one, one at a time. */
@RaftClusterTest(
    classes = [RollingDeploymentTests.Application::class],
    webEnvironment = WebEnvironment.RANDOM_PORT,
    timeout = "60s",
)
class RollingDeploymentTests {

    @EnableAutoConfiguration
    @Import(DeployedVersion::class)
    class Application

    class DeployedVersion : BeanRegistrarDsl({
        if (env.getRequiredProperty("raftify.node-id") in upgraded) {
            registerBean<Shop>("shop")
            registerBean<ShopController>()
            registerBean { Upcasters().addCurrency() }
        } else {
            registerBean<PreviousShop>("shop")
        }
    })

    private val http = HttpClient.newHttpClient()

    @Test
    fun `existing products get the default currency on every member`(cluster: RaftCluster) = runBlocking<Unit> {
        val (first, second, third) = cluster.nodes()
        val previous = third.bean(PreviousShop::class.java)
        untilSupported { previous.offer("pen", PreviousProduct(150, 10)) }

        // The first member finds the pen in its snapshot, and the ink in the log.
        cluster.stop(first)
        cluster.awaitLeader()
        previous.offer("ink", PreviousProduct(900, 5))
        deploy(cluster, first)
        val current = first.bean(Shop::class.java)
        assertThat(current.product("pen")).isEqualTo(Product(150, 10, "EUR"))
        val rush = List(12) { async { current.buy("rush-$it", "pen") } }.awaitAll()
        assertThat(rush.filterIsInstance<Purchase.Bought>().map { it.left }).containsExactlyInAnyOrderElementsOf(0..9)
        assertThat(rush.filter { it == Purchase.TooFew(0) }).hasSize(2)
        assertThat(previous.product("pen")).isEqualTo(PreviousProduct(150, 0))
        assertThat(current.buy("a", "ink")).isEqualTo(Purchase.Bought(4))
        assertThat(previous.buy("a", "ink")).isEqualTo(Purchase.Bought(4))
        assertThat(current.buy(null, "cup")).isSameAs(Purchase.Unknown)
        assertThrows<UnsupportedCommandException> { current.offer("cup", Product(500, 1, "CHF")) }

        for (member in listOf(second, third)) {
            cluster.stop(member)
            deploy(cluster, member)
        }
        untilSupported { current.offer("cup", Product(500, 1, "CHF")) }

        cluster.awaitAgreement()
        for (member in cluster.nodes()) {
            assertThat(listOf("pen", "ink", "cup").map { member.bean(Shop::class.java).product(it) })
                .containsExactly(Product(150, 0, "EUR"), Product(900, 4, "EUR"), Product(500, 1, "CHF"))
        }
        assertThat(send(first, "PUT", "hat", """{"cents": 70, "stock": 3}""")).isEqualTo("200 ")
        assertThat(send(second, "POST", "hat/purchases?amount=2")).isEqualTo("""200 {"left":1}""")
        assertThat(send(third, "POST", "hat/purchases?amount=2")).isEqualTo("""409 {"available":1}""")
        assertThat(send(third, "POST", "hat/purchases?amount=0")).startsWith("400").contains("must be positive")
        assertThat(send(third, "POST", "map/purchases")).isEqualTo("404 ")
        assertThat(send(first, "GET", "hat")).isEqualTo("""200 {"cents":70,"stock":1,"currency":"EUR"}""")
    }

    private fun deploy(cluster: RaftCluster, stopped: RaftClusterNode) {
        upgraded += stopped.id()
        cluster.restart(stopped)
        stopped.awaitReady()
    }

    /** A new command is rejected until every member has announced it. */
    private fun untilSupported(call: suspend () -> Unit) = await()
        .atMost(Duration.ofSeconds(30))
        .ignoreException(UnsupportedCommandException::class.java)
        .untilAsserted { runBlocking { call() } }

    private fun send(member: RaftClusterNode, method: String, path: String, body: String = ""): String {
        val request = HttpRequest.newBuilder(URI("http://127.0.0.1:${member.port()}/products/$path"))
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(body))
            .timeout(Duration.ofSeconds(30))
        return http.send(request.build(), BodyHandlers.ofString()).let { "${it.statusCode()} ${it.body()}" }
    }

    private companion object {
        val upgraded: MutableSet<String> = ConcurrentHashMap.newKeySet()
    }
}
