package io.raftify.test;

import io.raftify.replication.journal.OptionalReceivers;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;

/** A slice leaves the receivers of journals out. A test of the whole application needs them, as a member does. */
@NullMarked
@AutoConfiguration
@ConditionalOnProperty(name = EnableAutoConfiguration.ENABLED_OVERRIDE_PROPERTY, havingValue = "false")
final class SliceJournals {

    @Bean
    static OptionalReceivers raftOptionalReceivers() {
        return new OptionalReceivers();
    }
}
