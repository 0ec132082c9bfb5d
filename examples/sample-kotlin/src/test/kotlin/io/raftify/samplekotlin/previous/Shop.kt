package io.raftify.samplekotlin.previous

import io.raftify.annotation.IdempotencyKey
import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.StoredMap
import io.raftify.samplekotlin.Purchase

data class Product(val cents: Long, val stock: Int)

/**
 * The sample before its products had a currency and its functions were `suspend`.
 * It is no component, so that the sample's scan does not find it.
 */
open class Shop {
    @ReplicatedState
    private val products = StoredMap.create<String, Product>()

    @ReplicatedCommand("shop.buy")
    open fun buy(@IdempotencyKey order: String?, name: String, amount: Int = 1): Purchase {
        require(amount > 0) { "The amount must be positive." }
        val product = products[name] ?: return Purchase.Unknown
        if (product.stock < amount) return Purchase.TooFew(product.stock)
        products[name] = product.copy(stock = product.stock - amount)
        return Purchase.Bought(product.stock - amount)
    }

    @ReplicatedQuery
    open fun product(name: String): Product? = products[name]

    @ReplicatedCommand("shop.offer")
    open fun offer(name: String, product: Product) {
        products[name] = product
    }
}
