package io.raftify.samplekotlin.types

import io.raftify.replication.encoding.certain.CertainValues
import io.raftify.replication.encoding.format.CborFormat
import io.raftify.replication.types.ClassModel
import java.math.BigDecimal
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.springframework.core.ResolvableType

/** Which Kotlin values need no round trip. `ReleasedValuesTests` shows that they are treated as with one. */
class CertainDataClassTests {
    data class Item(val title: String, val price: BigDecimal, val note: String? = null)

    data class Cart(val customer: Int, var items: List<Item>)

    data class Validated(val quantity: Int) {
        init {
            require(quantity > 0)
        }
    }

    /** Kotlin does not check the parameters of a private constructor for null. */
    class Hidden private constructor(val name: String) {
        companion object {
            fun of(name: String) = Hidden(name)
        }
    }

    private val certain = CertainValues(CborFormat())

    private fun isCertain(value: Any) = certain.testFor(ResolvableType.forClass(value.javaClass)).test(value)

    @Test
    fun `a data class is exact with each kind of list`() {
        val tea = Item("tea", BigDecimal("2.50"))
        val lists = listOf(emptyList(), listOf(tea), listOf(tea, tea), mutableListOf(tea.copy(note = "green")))

        assertThat(lists.map { Cart(1, it) }).allMatch(::isCertain)
    }

    @Test
    fun `a class that tests a value is unknown`() {
        assertThat(isCertain(Validated(1))).isFalse()
    }

    @Test
    fun `a null in a non-null property is unknown`() {
        assertThat(isCertain(Hidden.of("tea"))).isTrue()
        assertThat(isCertain(ClassModel.of(Hidden::class.java).newInstance())).isFalse()
        assertThat(isCertain(ClassModel.of(Item::class.java).newInstance())).isFalse()
    }
}
