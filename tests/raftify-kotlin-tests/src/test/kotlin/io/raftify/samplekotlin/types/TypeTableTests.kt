package io.raftify.samplekotlin.types

import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.StoredMap
import java.lang.invoke.MethodHandles
import java.lang.reflect.Field
import kotlin.reflect.jvm.kotlinProperty
import net.bytebuddy.ByteBuddy
import net.bytebuddy.description.type.TypeDescription
import net.bytebuddy.dynamic.loading.ClassLoadingStrategy
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.DynamicTest.dynamicTest
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.TestFactory

/** Puts each of the [Samples] in each [Position], where it comes back unchanged or is rejected at startup. */
@Tag("slow")
class TypeTableTests {
    abstract class Called<T : Any> {
        @ReplicatedState
        private var calls = 0

        @ReplicatedCommand("echo")
        open fun echo(values: List<T>): List<T> = values
    }

    /** Its command takes the value from the samples, so that the position is tested alone. */
    abstract class Holder<T : Any> {
        protected abstract fun keep(value: T)

        protected abstract fun kept(): T

        @Suppress("UNCHECKED_CAST")
        @ReplicatedCommand("put")
        open fun put(sample: String) = keep(valueOf(Samples::class.java.getDeclaredField(sample)) as T)

        @ReplicatedQuery
        open fun get(): T = kept()
    }

    abstract class Heap<T : Any> : Holder<T>() {
        @ReplicatedState
        private val values = mutableListOf<T>()

        override fun keep(value: T) {
            values += value
        }

        override fun kept() = values.single()
    }

    abstract class StoredValue<T : Any> : Holder<T>() {
        @ReplicatedState
        private val map = StoredMap.create<Int, T>()

        override fun keep(value: T) = map.set(1, value)

        override fun kept() = map.getValue(1)
    }

    abstract class StoredKey<T : Any> : Holder<T>() {
        @ReplicatedState
        private val map = StoredMap.create<T, Int>()

        override fun keep(value: T) = map.set(value, 1)

        override fun kept(): T = map.firstKey()
    }

    @TestFactory
    fun table() = Samples::class.java.declaredFields.flatMap { sample ->
        Position.entries.map { position ->
            dynamicTest("${sample.name} as $position") {
                val rejection = sample.getAnnotationsByType(Rejected::class.java).find { position in it.positions }
                val outcome = runCatching { carry(sample, position) }
                if (rejection != null) {
                    assertThat(outcome.exceptionOrNull()?.messages()).contains(rejection.message)
                } else {
                    assertSame(outcome.getOrThrow(), valueOf(sample))
                }
            }
        }
    }

    private fun assertSame(actual: Any, expected: Any) {
        assertThat(actual).isEqualTo(expected)
        if (expected !is Collection<*> && expected !is Map<*, *>) {
            expected::class.objectInstance?.let { assertThat(actual).isSameAs(it) }
        }
    }

    private fun carry(sample: Field, position: Position): Any {
        val holder = when (position) {
            Position.CALL -> return running(beanOf<Called<Any>>(Called::class.java, sample)) { bean.echo(listOf(valueOf(sample))).single() }
            Position.HEAP -> Heap::class
            Position.STORED_VALUE -> StoredValue::class
            Position.STORED_KEY -> StoredKey::class
        }
        return running(beanOf<Holder<Any>>(holder.java, sample)) {
            bean.put(sample.name)
            node.restore(node.writeSnapshot())
            bean.get()
        }
    }

    @Suppress("UNCHECKED_CAST")
    private fun <T> beanOf(generic: Class<*>, sample: Field): Class<T> {
        // Kotlin stores a nullable value class without its box where it can, but boxes it as a type argument.
        val type = valueOf(sample).javaClass.takeIf { it.kotlin.isValue && it.typeParameters.isEmpty() } ?: sample.genericType
        return ByteBuddy()
            .subclass(TypeDescription.Generic.Builder.parameterizedType(generic, type).build())
            .make()
            .load(javaClass.classLoader, ClassLoadingStrategy.UsingLookup.of(MethodHandles.lookup()))
            .loaded as Class<T>
    }

    companion object {
        fun valueOf(sample: Field): Any = checkNotNull(sample.kotlinProperty?.getter?.call(Samples()))
    }
}
