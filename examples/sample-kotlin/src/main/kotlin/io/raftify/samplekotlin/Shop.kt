package io.raftify.samplekotlin

import io.raftify.annotation.IdempotencyKey
import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.StoredMap
import org.springframework.stereotype.Service

data class Product(val cents: Long, val stock: Int, val currency: String = "EUR")

sealed interface Purchase {
    data class Bought(val left: Int) : Purchase
    data class TooFew(val available: Int) : Purchase
    data object Unknown : Purchase
}

@Service
class Shop {
    @ReplicatedState
    private val products = StoredMap.create<String, Product>()

    @ReplicatedCommand("shop.buy")
    suspend fun buy(@IdempotencyKey order: String?, name: String, amount: Int = 1): Purchase {
        require(amount > 0) { "The amount must be positive." }
        val product = products[name] ?: return Purchase.Unknown
        if (product.stock < amount) return Purchase.TooFew(product.stock)
        products[name] = product.copy(stock = product.stock - amount)
        return Purchase.Bought(product.stock - amount)
    }

    @ReplicatedQuery
    suspend fun product(name: String): Product? = products[name]

    /** Version 1 had no currency. */
    @ReplicatedCommand("shop.offer", version = 2)
    suspend fun offer(name: String, product: Product) {
        require(product.cents >= 0 && product.stock >= 0) { "The price and the stock must not be negative." }
        products[name] = product
    }
}
