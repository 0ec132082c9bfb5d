package io.raftify.autoconfigure;

import io.raftify.leadership.LeaderOnlyAdvisor;
import io.raftify.leadership.Leadership;
import io.raftify.node.RaftNode;
import io.raftify.replication.ReplicationSettings;
import io.raftify.replication.scan.LeaderOnlyCheck;
import io.raftify.replication.support.RestoreRehearsal;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/** For work that the leader alone does. */
@Configuration(proxyBeanMethods = false)
class LeadershipConfiguration {

    @Bean
    Leadership raftLeadership(ObjectProvider<RaftNode> node, ObjectProvider<ReplicationSettings> replication) {
        RaftNode member = node.getIfAvailable();
        ReplicationSettings settings = replication.getIfUnique();
        return settings == null ? new Leadership(member) : new Leadership(member, settings.readTimeout());
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static LeaderOnlyAdvisor raftLeaderOnlyAdvisor(ObjectProvider<Leadership> leadership, Environment environment) {
        return new LeaderOnlyAdvisor(leadership::getObject, !RestoreRehearsal.isOn(environment));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static LeaderOnlyCheck raftLeaderOnlyCheck(
            ConfigurableListableBeanFactory beanFactory, LeaderOnlyAdvisor raftLeaderOnlyAdvisor) {
        return new LeaderOnlyCheck(beanFactory, raftLeaderOnlyAdvisor.getPointcut());
    }
}
