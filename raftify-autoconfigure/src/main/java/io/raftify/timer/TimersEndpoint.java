package io.raftify.timer;

import io.raftify.actuate.OperatorCheck;
import io.raftify.replication.PendingTimers;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/** Lists the pending timers and effects as this member knows them. */
@Endpoint(id = "rafttimers", defaultAccess = Access.READ_ONLY)
final class TimersEndpoint {

    private static final int DEFAULT_LIMIT = 100;

    record Descriptor(
            @Nullable Instant time, int pending, List<PendingTimers.Task> tasks, List<PendingTimers.Row> timers)
            implements OperationResponseBody {}

    private final PendingTimers timers;
    private final OperatorCheck operators;

    TimersEndpoint(PendingTimers timers, OperatorCheck operators) {
        this.timers = timers;
        this.operators = operators;
    }

    @ReadOperation
    public Descriptor timers(SecurityContext caller, @Nullable String task, @Nullable Integer limit) {
        List<PendingTimers.Row> rows;
        try {
            rows = timers.earliest(task, limit != null ? limit : DEFAULT_LIMIT);
        } catch (IllegalArgumentException invalid) {
            String reason = String.valueOf(invalid.getMessage());
            throw new InvalidEndpointRequestException(reason, reason, invalid);
        }
        if (operators.rejection(caller) != null) {
            rows = rows.stream().map(TimersEndpoint::withoutKey).toList();
        }
        return new Descriptor(timers.time().orElse(null), timers.size(), timers.tasks(), rows);
    }

    /** Keys are application data. */
    private static PendingTimers.Row withoutKey(PendingTimers.Row row) {
        return new PendingTimers.Row(row.task(), "******", row.kind(), row.due(), row.index(), row.failures());
    }
}
