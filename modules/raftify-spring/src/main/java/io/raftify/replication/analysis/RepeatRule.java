package io.raftify.replication.analysis;

import io.raftify.replication.analysis.CommandCalls.CommandCall;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.scheduling.annotation.Scheduled;

/** Finds a command that takes effect several times for one intended call: on each member, or for each retry. */
@NullMarked
final class RepeatRule {

    private static final String SHEDLOCK = "net.javacrumbs.shedlock.spring.annotation.SchedulerLock";
    private static final String IMPORT_BATCH = "io.raftify.replication.BulkImport$Batch";

    private final Reach reach;
    private final List<Finding> found = new ArrayList<>();

    RepeatRule(Reach commands) {
        this.reach = commands;
    }

    List<Finding> check() {
        List<Command> commands = Command.allIn(reach);
        for (Command command : commands) {
            BeanMethod method = new BeanMethod(command.bean(), command.method());
            if (isScheduledOnEveryMember(method)) {
                add(Cause.SCHEDULED_COMMAND, method, "@Scheduled");
            }
            if (isRepeatedByRetry(command) && new Retries(method, reach.application()).includeUnknownOutcome()) {
                add(Cause.RETRIED_COMMAND, method, "@Retryable");
            }
        }
        if (commands.stream().anyMatch(command -> command.key() != null)) {
            CommandCalls calls = new CommandCalls(reach);
            commands.stream().filter(RepeatRule::isRepeatedByRetry).forEach(outer -> checkInnerKeys(outer, calls));
        }
        return found;
    }

    private static boolean isScheduledOnEveryMember(BeanMethod method) {
        return method.annotation(Scheduled.class.getName()).isPresent()
                && !(method.annotation(BeanMethod.LEADER_ONLY).isPresent()
                        && method.method().getReturnType() == void.class)
                && !method.annotation(SHEDLOCK).isPresent();
    }

    /** A timer has no caller, and an import skips the batches that it has accepted. */
    private static boolean isRepeatedByRetry(Command command) {
        return command.key() == null
                && !command.isTimer()
                && Stream.of(command.method().getParameterTypes())
                        .noneMatch(type -> type.getName().equals(IMPORT_BATCH));
    }

    private void checkInnerKeys(Command outer, CommandCalls calls) {
        for (CommandCall inner : calls.from(outer.entry(), Cause.IGNORED_KEY.kind(), step -> false)) {
            if (!calls.lacksKey(inner)) {
                found.add(new Finding(
                        Findings.placeOf(outer.bean(), inner.call(), outer.entry()),
                        Cause.IGNORED_KEY.problem(
                                outer.describe() + " calls " + inner.command().describe())));
            }
        }
    }

    private void add(Cause cause, BeanMethod method, String detail) {
        method.place(method.bean(), cause.kind(), reach.files())
                .ifPresent(place -> found.add(new Finding(place, cause.problem(detail))));
    }
}
