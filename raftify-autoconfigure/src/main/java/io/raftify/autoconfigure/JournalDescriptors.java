package io.raftify.autoconfigure;

import io.raftify.actuate.JournalDescriptor;
import io.raftify.replication.observe.BeanStatistics;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Hands the journals to the actuator, which knows no beans. */
@NullMarked
record JournalDescriptors(BeanStatistics statistics) implements Supplier<List<JournalDescriptor>> {

    @Override
    public List<JournalDescriptor> get() {
        return statistics.journals().stream()
                .map(each -> new JournalDescriptor(
                        each.name(), each.unsent(), each.oldestMillis(), each.mismatch(), each.problem()))
                .toList();
    }
}
