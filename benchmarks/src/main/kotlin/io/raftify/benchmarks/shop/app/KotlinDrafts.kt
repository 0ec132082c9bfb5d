package io.raftify.benchmarks.shop.app

import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.StoredMap
import java.math.BigDecimal
import java.time.Instant
import java.util.UUID
import java.util.function.Function
import org.springframework.context.annotation.Import

data class KotlinAddress(val street: String, val apartment: String?, val city: String, val postalCode: String)

data class KotlinLine(val item: Int, val title: String, val quantity: Int, val price: BigDecimal)

data class KotlinOrder(
    val id: UUID,
    val customer: Int,
    val created: Instant,
    val status: Order.Status,
    val address: KotlinAddress,
    val lines: List<KotlinLine>,
)

/** The stored map of [Drafts], with data classes. */
open class KotlinDrafts {

    @ReplicatedState
    private val stored = StoredMap.create<Int, KotlinOrder>()

    @ReplicatedCommand("drafts.save")
    open fun save(order: KotlinOrder): KotlinOrder {
        stored[order.customer] = order
        return order
    }
}

/** Turns an order into a call that saves it. Its interface is the JDK's, because the Java code is compiled without this file. */
@Import(KotlinDrafts::class)
class KotlinSaves(private val drafts: KotlinDrafts) : Function<Order, Runnable> {

    override fun apply(order: Order): Runnable {
        val address = order.address
        val copy = KotlinOrder(
            order.id,
            order.customer,
            order.created,
            order.status,
            KotlinAddress(address.street, address.apartment, address.city, address.postalCode),
            order.lines.map { KotlinLine(it.item, it.title, it.quantity, it.price) },
        )
        return Runnable { drafts.save(copy) }
    }
}
