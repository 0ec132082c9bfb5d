package io.raftify.samplekotlin.types

import io.raftify.annotation.Added
import io.raftify.samplekotlin.types.ChangedTableTests.Pets
import io.raftify.test.RaftCluster
import io.raftify.test.RaftClusterTest
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.catchThrowable
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.extension.ExtendWith
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor
import org.springframework.beans.factory.support.RootBeanDefinition
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.boot.test.system.CapturedOutput
import org.springframework.boot.test.system.OutputCaptureExtension
import org.springframework.context.annotation.Bean

@Tag("slow")
@ExtendWith(OutputCaptureExtension::class)
@RaftClusterTest(classes = [AddedAnnotationTests.Application::class], nodes = 1, timeout = "30s")
class AddedAnnotationTests {

    @EnableAutoConfiguration
    class Application {
        @Bean
        fun version() = BeanDefinitionRegistryPostProcessor { it.registerBeanDefinition("bean", RootBeanDefinition(deployed)) }
    }

    data class Old(val owner: Int)

    data class Marked(val owner: Int, @Added val name: String? = null, @Added val chip: String?)

    data class NotNullable(val owner: Int, @Added val name: String)

    data class OtherDefault(val owner: Int, @Added val name: String? = "Rex")

    data class Unmarked(val owner: Int, val name: String? = "Rex", val chip: String? = null)

    open class OldPets : Pets<Int, Old>()

    open class MarkedPets : Pets<Int, Marked>()

    open class NotNullablePets : Pets<Int, NotNullable>()

    open class OtherDefaultPets : Pets<Int, OtherDefault>()

    open class UnmarkedPets : Pets<Int, Unmarked>()

    @Test
    fun `a marked property rewrites nothing, and its null outlasts the mark`(cluster: RaftCluster, output: CapturedOutput) {
        val member = cluster.nodes().single()
        fun <T : Any> deploy(version: Class<T>): T {
            deployed = version
            cluster.restart(member)
            member.awaitReady()
            return member.bean(version)
        }
        member.bean(OldPets::class.java).put(1, Old(1))

        for (refused in listOf(NotNullablePets::class.java, OtherDefaultPets::class.java)) {
            assertThat(catchThrowable { deploy(refused) }?.messages()).contains("is marked @Added")
        }
        with(deploy(MarkedPets::class.java)) {
            assertThat(get(1)).isEqualTo(Marked(1, null, null))
            put(2, Marked(2, "Tom", null))
        }
        assertThat(output.all).contains("Checking the").doesNotContain("Converting the")

        with(deploy(UnmarkedPets::class.java)) {
            assertThat(get(1)).isEqualTo(Unmarked(1, null, null))
            assertThat(get(2)).isEqualTo(Unmarked(2, "Tom", null))
        }
        assertThat(output.all).contains("Mark such a field @Added")
    }

    private companion object {
        @Volatile
        var deployed: Class<*> = OldPets::class.java
    }
}
