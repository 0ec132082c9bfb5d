package io.raftify.autoconfigure;

import io.raftify.actuate.JournalDescriptor;
import io.raftify.replication.observe.BeanStatistics;
import io.raftify.replication.observe.JournalStatus;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Hands the journals to the actuator, which knows no beans. */
@NullMarked
record JournalDescriptors(BeanStatistics statistics) implements Supplier<List<JournalDescriptor>> {

    @Override
    public List<JournalDescriptor> get() {
        return statistics.journals().stream().map(JournalDescriptors::read).toList();
    }

    static JournalDescriptor read(Supplier<JournalStatus> journal) {
        JournalStatus now = journal.get();
        return new JournalDescriptor(now.name(), now.unsent(), now.oldestMillis(), now.mismatch(), now.problem());
    }
}
