package io.raftify.samplekotlin

import io.raftify.replication.CommandUpcaster
import org.springframework.context.annotation.Bean
import org.springframework.context.annotation.Configuration

@Configuration(proxyBeanMethods = false)
class Upcasters {

    /** An entry of version 1 needs no change, because the currency has a default. */
    @Bean
    fun addCurrency() = CommandUpcaster("shop.offer", 1) { it }
}
