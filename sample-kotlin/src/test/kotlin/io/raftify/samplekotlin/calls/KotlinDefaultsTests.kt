package io.raftify.samplekotlin.calls

import io.raftify.replication.bytecode.KotlinDefaults
import java.time.Instant
import java.util.UUID
import kotlin.random.Random
import kotlin.reflect.full.primaryConstructor
import kotlin.reflect.jvm.javaConstructor
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test

private val started = Instant.now().toString()
private val units = listOf("kg")
private var counter = 0

private fun nextId() = UUID.randomUUID().toString()

class KotlinDefaultsTests {

    data class Order(
        val required: Long,
        val currency: String = "EUR",
        val id: String = nextId(),
        val lines: List<String> = emptyList(),
        val placed: Instant = Instant.now(),
        val flags: Int = if (required.toInt() and 1 == 0) 0 else 1,
        val lot: Int = (1..6).random(),
        val unit: String = units.first(),
        val since: String = started,
        val number: Int = counter++,
        val seeded: Int = Random(required).nextInt(),
    )

    @Test
    fun `each default is judged by itself`() {
        val constructor = Order::class.primaryConstructor!!
        val found = constructor.parameters.filter {
            KotlinDefaults.nondeterminism(constructor.javaConstructor!!, it.index).isPresent
        }

        assertThat(found.map { it.name }).containsExactly("id", "placed", "lot", "since", "number")
    }
}
