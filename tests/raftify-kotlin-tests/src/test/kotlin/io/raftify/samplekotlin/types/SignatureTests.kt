package io.raftify.samplekotlin.types

import io.raftify.annotation.CommandContext
import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.JsonCalls
import io.raftify.replication.ReplicatedBeans
import io.raftify.replication.StoredMap
import io.raftify.samplekotlin.command
import java.util.concurrent.CopyOnWriteArrayList
import kotlin.time.Duration
import kotlin.time.Duration.Companion.hours
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.catchThrowable
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.springframework.context.ApplicationListener
import org.springframework.context.ConfigurableApplicationContext
import tools.jackson.module.kotlin.jacksonMapperBuilder

/** Types whose compiled form depends on the declaration that they are in. */
@Tag("extended")
class SignatureTests {
    open class Shop {
        @ReplicatedState
        private var colors: List<Color> = emptyList()

        @ReplicatedState
        private var tags: Tags = emptyMap()

        @ReplicatedState
        private val queue = ArrayDeque<Sku>()

        @ReplicatedState
        private val baskets = StoredMap.create<Int, Basket>()

        @ReplicatedCommand("paint")
        open fun paint(colors: List<Color>, tags: Tags) {
            this.colors = colors
            this.tags = tags
        }

        @ReplicatedCommand("enqueue")
        open fun enqueue(sku: Sku): Sku = sku.also(queue::addLast)

        @ReplicatedCommand("invert")
        open fun invert(count: UInt): UInt = count.inv()

        @ReplicatedCommand("double")
        open fun double(time: Duration): Duration = time * 2

        @ReplicatedCommand("pay")
        open fun pay(payment: Payment): Pair<Payment, Boolean> = payment to (payment === Payment.Voucher)

        @ReplicatedCommand("measure")
        open fun measure(measured: Measured): String = measured.toString()

        @ReplicatedCommand("measured")
        open fun measured(): Measured = Measured(UInt.MAX_VALUE, 1.hours)

        @ReplicatedCommand("price")
        open fun price(priced: Priced): Priced = priced

        @ReplicatedCommand("announce")
        open fun announce(payment: Payment, context: CommandContext? = null) = context!!.publish(payment to colors)

        @ReplicatedCommand("keep-then-change")
        open fun keepThenChange() {
            val lines = mutableListOf(Line("a"))
            baskets[1] = Basket(lines, emptyMap(), emptySet())
            lines += Line("b")
        }

        @ReplicatedCommand("cast")
        open fun cast() {
            (baskets.getValue(1).lines as MutableList<Line>) += Line("c")
        }

        @ReplicatedQuery
        open fun lines(): List<Line> = baskets.getValue(1).lines

        @ReplicatedQuery
        open fun all(): List<Any> = listOf(colors, tags, queue.toList())
    }

    @Test
    fun `collections and value classes are arguments and state`(): Unit = running(Shop::class.java) {
        bean.paint(listOf(Color.RED), mapOf("a" to listOf("b")))
        assertThat(bean.enqueue(Sku("a"))).isEqualTo(Sku("a"))
        assertThat(bean.invert(0u)).isEqualTo(UInt.MAX_VALUE)
        assertThat(bean.double(1.hours)).isEqualTo(2.hours)
        assertThat(bean.pay(Payment.Voucher)).isEqualTo(Payment.Voucher to true)
        node.restore(node.writeSnapshot())

        assertThat(bean.all()).containsExactly(listOf(Color.RED), mapOf("a" to listOf("b")), listOf(Sku("a")))
    }

    @Test
    fun `a stored list changes neither through its source nor through a cast`(): Unit = running(Shop::class.java) {
        bean.keepThenChange()

        assertThat(catchThrowable { bean.cast() }).isInstanceOf(UnsupportedOperationException::class.java)
        assertThat(bean.lines()).containsExactly(Line("a"))
    }

    @Test
    fun `remote calls keep the meaning of value classes and objects`(): Unit = running(Shop::class.java) {
        val json = JsonCalls(
            context.getBean(ReplicatedBeans::class.java),
            context.autowireCapableBeanFactory,
            jacksonMapperBuilder().build(),
        )
        fun call(command: String, arguments: String) = json.command(command, arguments, "")

        assertThat(call("enqueue", """["a"]""")).isEqualTo("\"a\"")
        assertThat(call("invert", "[0]")).isEqualTo("4294967295")
        assertThat(call("pay", """[{"@type":"Voucher"}]""")).isEqualTo("""{"first":{"@type":"Voucher"},"second":true}""")
        assertThat(call("measured", "[]")).isEqualTo("""{"count":4294967295,"grace":"PT1H"}""")
        assertThat(call("price", """[{"sku":"a"}]""")).isEqualTo("""{"sku":"a","other":null}""")
        assertThat(catchThrowable { call("measure", """[{"count":1,"grace":5}]""") }).hasMessageContaining("kotlin.time.Duration")
        call("paint", """[["RED"], {"a":["b"]}]""")
        assertThat(catchThrowable { call("enqueue", """[" "]""") }).hasMessageContaining("A SKU is not blank")
        assertThat(catchThrowable { call("invert", "[-1]") }).hasMessageContaining("negative")
        assertThat(catchThrowable { call("double", "[5]") }).hasMessageContaining("use java.time.Duration")
        assertThat(bean.all()).containsExactly(listOf(Color.RED), mapOf("a" to listOf("b")), listOf(Sku("a")))
    }

    @Test
    fun `an object in an event keeps its identity`(): Unit = running(Shop::class.java) {
        val events = CopyOnWriteArrayList<Any>()
        (context as ConfigurableApplicationContext).addApplicationListener(ApplicationListener.forPayload<Any> { events += it })
        bean.paint(listOf(Color.RED), emptyMap())
        bean.announce(Payment.Voucher)

        await().until { (Payment.Voucher to listOf(Color.RED)) in events }
    }

    open class Attempting {
        @ReplicatedState
        private var count = 0

        @ReplicatedCommand("attempt")
        open fun attempt(): Result<Int> = runCatching { count++ }
    }

    @Test
    fun `a Result is rejected in Kotlin's terms`() {
        assertThat(catchThrowable { running(Attempting::class.java) {} }.messages()).contains("Result", "throw exceptions")
    }
}
