package io.raftify.replication.replay;

import io.raftify.replication.HistorySettings;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.RetiredBean;
import io.raftify.replication.model.CheckedBean;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.outcome.BusinessExceptions;
import io.raftify.replication.upgrade.AppliedCommands.Applied;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.replication.wire.CommandOutcome;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;

/** The {@link RetiredBean} declarations of an application. */
public record RetiredBeans(List<RetiredBean> all) {

    public static RetiredBeans of(ListableBeanFactory beanFactory, Collection<ReplicatedBean> present) {
        Map<String, RetiredBean> declared = beanFactory.getBeansOfType(RetiredBean.class);
        declared.forEach((name, retired) -> {
            for (ReplicatedBean bean : present) {
                if (bean.name().equals(retired.bean())
                        || bean.state().storedName().equals(retired.bean())
                        || bean.commands().values().stream()
                                .map(ReplicatedMethod::command)
                                .anyMatch(command -> skips(retired, command))) {
                    throw new CheckedBean(name, RetiredBean.class)
                            .refused(
                                    null,
                                    "It retires the bean '" + bean.name()
                                            + "' or its commands, but that bean is still in the application.",
                                    "Remove one of the two.");
                }
            }
        });
        return new RetiredBeans(List.copyOf(declared.values()));
    }

    public boolean contains(String bean) {
        return all.stream().anyMatch(retired -> retired.bean().equals(bean));
    }

    public boolean skips(String command) {
        return all.stream().anyMatch(retired -> skips(retired, command));
    }

    private static boolean skips(RetiredBean retired, String command) {
        // The leader of the previous version writes the entries of its recurring tasks until it is replaced.
        if (retired.bean().equals(Applied.TIMER_TABLE) && command.startsWith(Applied.TIMER_COMMANDS)) {
            return true;
        }
        String prefix = retired.commandPrefix();
        return prefix != null && command.startsWith(prefix);
    }

    /** The settings, with the state of these beans among the data that may be discarded. */
    public HistorySettings addTo(HistorySettings settings) {
        Set<String> discard = new HashSet<>(settings.discard());
        all.forEach(retired -> discard.addAll(List.of(retired.bean(), retired.bean() + ".*")));
        return new HistorySettings(settings.directory(), settings.acceptThrough(), discard, settings.shutdownTimeout());
    }

    /** The outcome of an entry that is skipped; null if it must be applied. */
    public @Nullable CommandOutcome skip(long index, CommandEnvelope envelope) {
        for (RetiredBean retired : all) {
            if (skips(retired, envelope.getCommand())) {
                return CommandOutcome.newBuilder()
                        .setIndex(index)
                        .setCommand(envelope.getCommand())
                        .setVersion(envelope.getVersion())
                        .setCodec(ReplayCheck.SKIPPED)
                        .setException(BusinessExceptions.write(
                                new IllegalStateException("The command '" + envelope.getCommand()
                                        + "' was skipped, because a newer version of the application has retired the bean '"
                                        + retired.bean() + "'. Stop calling it, and finish the deployment.")))
                        .build();
            }
        }
        return null;
    }
}
