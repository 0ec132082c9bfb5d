package io.raftify.backup;

import io.raftify.actuate.BackupMetrics;
import io.raftify.actuate.BackupTrigger;
import io.raftify.autoconfigure.RaftifyAutoConfiguration;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.replication.scan.ResolvedNode;
import io.raftify.replication.support.RestoreRehearsal;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/**
 * Auto-configuration for scheduled backups. No condition reads a property, because Spring AOT would evaluate it at build time.
 *
 * @since 0.1.0
 */
@AutoConfiguration(after = RaftifyAutoConfiguration.class)
@ConditionalOnBean(
        value = {RaftNode.class, RaftNodeSettings.class},
        search = SearchStrategy.CURRENT)
@EnableConfigurationProperties(BackupProperties.class)
@Import(ResolvedNode.class)
public final class RaftifyBackupAutoConfiguration {

    /** Holds the backups, if there is a location. They start after all singletons exist, and so before the member. */
    record Backups(@Nullable ConfiguredBackups configured)
            implements SmartInitializingSingleton, BackupTrigger, AutoCloseable {

        @Override
        public CompletableFuture<String> backUpNow(long request, Duration timeout) {
            return configured != null ? configured.backUpNow(request, timeout) : NONE.backUpNow(request, timeout);
        }

        @Override
        public void afterSingletonsInstantiated() {
            if (configured != null) {
                try {
                    configured.start();
                } catch (IOException failed) {
                    throw new UncheckedIOException(configured.whyInaccessible(), failed);
                }
            }
        }

        @Override
        public void close() {
            if (configured != null) {
                configured.close();
            }
        }
    }

    @Bean
    Backups raftScheduledBackups(
            ResolvedNode resolved, RaftNodeSettings settings, BackupProperties properties, ApplicationContext context)
            throws IOException {
        InternalNode node = resolved.get();
        properties.check();
        if (!properties.rehearse().isEmpty() && !RestoreRehearsal.isOn(context.getEnvironment())) {
            throw BackupProperties.invalid(
                    "rehearse",
                    "It is not in the application's Environment, so effects would run. Set it on the command line.");
        }
        Rehearsal.checkDirectory(settings.dataDir(), properties.rehearse());
        return new Backups(
                properties.location().isEmpty()
                        ? null
                        : new ConfiguredBackups(
                                node,
                                settings,
                                properties,
                                BackupLocation.open(
                                        properties,
                                        settings.dataDir(),
                                        context,
                                        advice -> ConfiguredBackups.adviseOnLocation(node, advice))));
    }

    @Bean(initMethod = "start")
    ResumeByProperty raftResumeByProperty(ResolvedNode node, BackupProperties properties) {
        return new ResumeByProperty(node.get(), properties.resume());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Endpoint.class, ConditionalOnAvailableEndpoint.class})
    static class EndpointConfiguration {

        @Bean
        @ConditionalOnAvailableEndpoint
        BackupsEndpoint raftBackupsEndpoint(ResolvedNode node, Backups backups) {
            return new BackupsEndpoint(node.get(), backups.configured());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.micrometer.core.instrument.binder.MeterBinder")
    static class MetricsConfiguration {

        @Bean
        BackupMetrics raftBackupMetrics(Backups backups) {
            return new BackupMetrics(backups.configured());
        }
    }
}
