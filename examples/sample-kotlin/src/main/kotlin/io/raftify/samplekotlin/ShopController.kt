package io.raftify.samplekotlin

import org.springframework.http.HttpStatus
import org.springframework.http.ProblemDetail
import org.springframework.http.ResponseEntity
import org.springframework.web.bind.annotation.ExceptionHandler
import org.springframework.web.bind.annotation.GetMapping
import org.springframework.web.bind.annotation.PathVariable
import org.springframework.web.bind.annotation.PostMapping
import org.springframework.web.bind.annotation.PutMapping
import org.springframework.web.bind.annotation.RequestBody
import org.springframework.web.bind.annotation.RequestHeader
import org.springframework.web.bind.annotation.RequestMapping
import org.springframework.web.bind.annotation.RequestParam
import org.springframework.web.bind.annotation.RestController

@RestController
@RequestMapping("/products/{name}")
class ShopController(private val shop: Shop) {

    @PutMapping
    suspend fun offer(@PathVariable name: String, @RequestBody product: Product) = shop.offer(name, product)

    @GetMapping
    suspend fun product(@PathVariable name: String): ResponseEntity<Product> =
        ResponseEntity.ofNullable(shop.product(name))

    @PostMapping("/purchases")
    suspend fun buy(
        @PathVariable name: String,
        @RequestParam(defaultValue = "1") amount: Int,
        @RequestHeader("Idempotency-Key") order: String?,
    ): ResponseEntity<Purchase> = when (val purchase = shop.buy(order, name, amount)) {
        is Purchase.Bought -> ResponseEntity.ok(purchase)
        is Purchase.TooFew -> ResponseEntity.status(HttpStatus.CONFLICT).body(purchase)
        Purchase.Unknown -> ResponseEntity.notFound().build()
    }

    @ExceptionHandler
    fun invalid(failure: IllegalArgumentException): ProblemDetail =
        ProblemDetail.forStatusAndDetail(HttpStatus.BAD_REQUEST, failure.message)
}
