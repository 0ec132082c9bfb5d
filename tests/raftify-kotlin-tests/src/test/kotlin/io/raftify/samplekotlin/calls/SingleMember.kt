package io.raftify.samplekotlin.calls

import io.raftify.testnode.SingleMemberNode
import io.raftify.replication.ReplicatedBeans
import io.raftify.replication.ReplicatedStateMachine
import io.raftify.replication.ReplicationConfiguration
import io.raftify.replication.ReplicationSettings
import java.time.Duration
import kotlin.reflect.KClass
import org.springframework.boot.autoconfigure.AutoConfigurations
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration
import org.springframework.boot.test.context.runner.ApplicationContextRunner
import org.springframework.context.annotation.Bean

/** One member without a log on disk or a network. */
class SingleMember {
    @Bean
    fun settings() = ReplicationSettings("n1", Duration.ofSeconds(30), Duration.ofSeconds(30))

    @Bean
    fun stateMachine(beans: ReplicatedBeans) = ReplicatedStateMachine(beans)

    @Bean(initMethod = "start", destroyMethod = "close")
    fun node(stateMachine: ReplicatedStateMachine) = SingleMemberNode("n1", stateMachine)
}

fun memberWith(vararg beans: KClass<*>): ApplicationContextRunner = ApplicationContextRunner()
    .withConfiguration(AutoConfigurations.of(AopAutoConfiguration::class.java))
    .withUserConfiguration(ReplicationConfiguration::class.java, SingleMember::class.java)
    .withUserConfiguration(*beans.map { it.java }.toTypedArray())
