package io.raftify.timer;

import static io.raftify.timer.TimerActions.problem;

import io.raftify.actuate.OperatorCheck;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.PendingTimers.RowDetails;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** Lists the timers, effects and dead letters as this member knows them, and lets an operator retry or cancel them. */
@Endpoint(id = "rafttimers", defaultAccess = Access.READ_ONLY)
final class TimersEndpoint {

    private static final int DEFAULT_LIMIT = 100;
    private static final String MASK = "******";

    record Descriptor(
            @Nullable Instant time,
            int pending,
            long deadLetters,
            List<TaskDescriptor> tasks,
            List<RowDescriptor> timers)
            implements OperationResponseBody {}

    record TaskDescriptor(
            String task,
            PendingTimers.Kind kind,
            int pending,
            long overdueMillis,
            long completed,
            long failures,
            long deadLetters,
            int stuck,
            @Nullable String schedule,
            @Nullable Instant nextRun) {

        static TaskDescriptor of(PendingTimers.Task task, PendingTimers.TaskDetails details) {
            return new TaskDescriptor(
                    task.task(),
                    task.kind(),
                    task.pending(),
                    task.overdueMillis(),
                    task.completed(),
                    task.failures(),
                    details.deadLetters(),
                    details.stuck(),
                    details.schedule(),
                    details.nextRun());
        }
    }

    record RowDescriptor(
            String task,
            String key,
            PendingTimers.Kind kind,
            Instant due,
            long index,
            int failures,
            String id,
            boolean dead,
            @Nullable Instant nextAttempt,
            @Nullable String lastError) {

        /** @param masked hides application data, and the id, which is a hash that would confirm a guessed key */
        static RowDescriptor of(RowDetails details, boolean masked) {
            PendingTimers.Row row = details.row();
            return new RowDescriptor(
                    row.task(),
                    masked ? MASK : row.key(),
                    row.kind(),
                    row.due(),
                    row.index(),
                    row.failures(),
                    masked ? MASK : details.id(),
                    details.nextAttempt() == null,
                    details.nextAttempt(),
                    masked && details.lastError() != null ? MASK : details.lastError());
        }
    }

    private final PendingTimers timers;
    private final OperatorCheck operators;
    private final ShownValues shown;
    private final TimerActions actions;

    TimersEndpoint(PendingTimers timers, OperatorCheck operators, ShownValues shown, TimerActions actions) {
        this.timers = timers;
        this.operators = operators;
        this.shown = shown;
        this.actions = actions;
    }

    @ReadOperation
    public Descriptor timers(SecurityContext caller, @Nullable String task, @Nullable Integer limit) {
        try {
            return describe(caller, timers.pending(task, limit != null ? limit : DEFAULT_LIMIT));
        } catch (IllegalArgumentException invalid) {
            String reason = String.valueOf(invalid.getMessage());
            throw new InvalidEndpointRequestException(reason, reason, invalid);
        }
    }

    /** The view {@code dead} lists the dead letters, and {@code find} the rows of a key. */
    @ReadOperation
    public WebEndpointResponse<Object> view(
            SecurityContext caller,
            @Selector String view,
            @Nullable String task,
            @Nullable String key,
            @Nullable Integer limit) {
        try {
            if (view.equals("dead") && key == null) {
                return new WebEndpointResponse<>(
                        describe(caller, timers.deadLetters(task, limit != null ? limit : DEFAULT_LIMIT)));
            }
            if (view.equals("find") && key != null) {
                return find(caller, task, key);
            }
            return problem(
                    400, "The request is invalid. Get rafttimers/dead without a 'key', or rafttimers/find with one.");
        } catch (IllegalArgumentException invalid) {
            return problem(400, String.valueOf(invalid.getMessage()));
        } catch (ReadUnavailableException unavailable) {
            return problem(503, String.valueOf(unavailable.getMessage()));
        }
    }

    private WebEndpointResponse<Object> find(SecurityContext caller, @Nullable String task, String key) {
        String rejection = operators.rejection(caller);
        if (rejection != null) {
            return problem(403, "Timers cannot be looked up by key. " + rejection);
        }
        if (!shown.to(caller)) {
            return problem(
                    403,
                    "Timers cannot be looked up by key, because that would confirm a masked key. Set "
                            + ShownValues.PROPERTY + " to when-authorized or always. With when-authorized, the caller"
                            + " needs a login and one of the endpoint's roles.");
        }
        Stream<String> tasks =
                task != null ? Stream.of(task) : timers.tasks().stream().map(PendingTimers.Task::task);
        return new WebEndpointResponse<>(describe(
                caller, tasks.flatMap(each -> timers.find(each, key).stream()).toList()));
    }

    private Descriptor describe(SecurityContext caller, List<RowDetails> rows) {
        boolean masked = !shown.to(caller);
        List<TaskDescriptor> tasks = timers.tasks().stream()
                .map(task -> TaskDescriptor.of(task, timers.details(task.task())))
                .toList();
        return new Descriptor(
                timers.time().orElse(null),
                timers.size(),
                tasks.stream().mapToLong(TaskDescriptor::deadLetters).sum(),
                tasks,
                rows.stream().map(row -> RowDescriptor.of(row, masked)).toList());
    }

    /** The action {@code retry} or {@code cancel}, for one key or for all dead letters of the task, or a retry of all its failed effects. */
    @WriteOperation
    public WebEndpointResponse<Object> act(
            SecurityContext caller,
            @Selector String action,
            @Nullable String task,
            @Nullable String key,
            @Nullable Boolean allDead,
            @Nullable Boolean allFailed) {
        String rejection = operators.rejection(caller);
        return rejection != null
                ? problem(403, rejection)
                : actions.perform(
                        caller.getPrincipal(),
                        action,
                        task,
                        key,
                        Boolean.TRUE.equals(allDead),
                        Boolean.TRUE.equals(allFailed));
    }
}
