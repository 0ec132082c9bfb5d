package io.raftify.samplekotlin.types

import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.annotation.ReplicatedState
import io.raftify.replication.StoredMap
import io.raftify.samplekotlin.types.ChangedTypeTests.Id
import io.raftify.samplekotlin.types.ChangedTypeTests.Positive
import io.raftify.test.RaftCluster
import io.raftify.test.RaftClusterTest
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.catchThrowable
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor
import org.springframework.beans.factory.support.RootBeanDefinition
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.context.annotation.Bean

/** Changed Kotlin types in the tables of a real member, which [ChangedTypeTests] does not have. */
@Tag("slow")
@RaftClusterTest(classes = [ChangedTableTests.Application::class], nodes = 1, timeout = "30s")
class ChangedTableTests {

    @EnableAutoConfiguration
    class Application {
        @Bean
        fun version() = BeanDefinitionRegistryPostProcessor { it.registerBeanDefinition("bean", RootBeanDefinition(deployed)) }
    }

    @JvmInline
    value class Key(val value: Int)

    @JvmInline
    value class CheckedKey(val value: Int) {
        init {
            require(value > 0)
        }
    }

    data class Bare(val owner: Int, val friends: List<Int>)

    data class Lax(val owner: Id, val friends: List<Id>)

    data class Checked(val owner: Positive, val friends: List<Positive>)

    data class Unsigned(val owner: UInt, val friends: List<Int>)

    class Rounded(owner: Int, val friends: List<Int>) {
        val owner = owner.coerceAtLeast(0)
    }

    abstract class Pets<K : Any, V : Any> {
        @ReplicatedState
        private val pets = StoredMap.create<K, V>()

        @ReplicatedCommand("put")
        open fun put(key: K, value: V) = pets.set(key, value)

        @ReplicatedQuery
        open fun get(key: K): V? = pets[key]

        @ReplicatedQuery
        open fun rejected(): Long = pets.rejectedEntries().count()
    }

    open class BarePets : Pets<Int, Bare>()

    open class LaxPets : Pets<Key, Lax>()

    open class CheckedPets : Pets<CheckedKey, Checked>()

    open class UnsignedPets : Pets<Int, Unsigned>()

    open class RoundedPets : Pets<Int, Rounded>()

    @Test
    fun `rows are rejected, wrapped and checked`(cluster: RaftCluster) {
        val member = cluster.nodes().single()
        fun <T : Any> deploy(version: Class<T>): T {
            deployed = version
            cluster.restart(member)
            member.awaitReady()
            return member.bean(version)
        }
        with(member.bean(BarePets::class.java)) {
            put(1, Bare(1, listOf(2)))
            put(2, Bare(-1, listOf()))
            put(3, Bare(1, listOf(-1)))
            put(-4, Bare(1, listOf()))
        }

        assertThat(catchThrowable { deploy(UnsignedPets::class.java) }?.messages())
            .contains("Unsigned.owner was stored as a plain value")
        assertThat(catchThrowable { deploy(RoundedPets::class.java) }?.messages())
            .contains("raftify.state.discard=Rounded.owner")
        with(deploy(LaxPets::class.java)) {
            assertThat(get(Key(1))).isEqualTo(Lax(Id(1), listOf(Id(2))))
            // Without a new entry, the member would not write a new snapshot.
            put(Key(5), Lax(Id(1), listOf()))
        }
        with(deploy(CheckedPets::class.java)) {
            assertThat(rejected()).isEqualTo(3)
            assertThat(get(CheckedKey(1))).isEqualTo(Checked(Positive(1), listOf(Positive(2))))
        }
    }

    private companion object {
        @Volatile
        var deployed: Class<*> = BarePets::class.java
    }
}
