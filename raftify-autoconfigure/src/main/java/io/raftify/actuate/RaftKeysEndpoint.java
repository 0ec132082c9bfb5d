package io.raftify.actuate;

import io.raftify.node.KeyPolicy;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.seam.InternalNode;
import io.raftify.seam.KeyBudget;
import io.raftify.seam.KeyRetention;
import java.security.Principal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.audit.AuditEvent;
import org.springframework.boot.actuate.audit.listener.AuditApplicationEvent;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.util.unit.DataSize;

/** Shows how idempotency keys are retained, and changes that if the endpoint's access is {@code unrestricted}. */
@Endpoint(id = "raftkeys", defaultAccess = Access.READ_ONLY)
@NullMarked
public final class RaftKeysEndpoint {

    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    private final InternalNode node;
    private final ApplicationEventPublisher events;
    private final OperatorCheck operators;

    public RaftKeysEndpoint(InternalNode node, ApplicationEventPublisher events, OperatorCheck operators) {
        this.node = node;
        this.events = events;
        this.operators = operators;
    }

    /** This member's view. The policy is absent until the member knows it. */
    @ReadOperation
    public Map<String, Object> keys() {
        return describe(node.keyBudget().policy());
    }

    private Map<String, Object> describe(@Nullable KeyPolicy policy) {
        KeyBudget budget = node.keyBudget();
        KeyRetention retention = node.keyRetention();
        Map<String, Object> body = new LinkedHashMap<>();
        if (policy != null) {
            body.put("retention", policy.retention().toString());
            body.put("minimum", policy.minimum().toString());
            body.put("budgetBytes", policy.budgetBytes());
        }
        body.put("capacity", policy != null ? policy.capacity() : budget.capacity());
        body.put("keys", retention.keys());
        body.put("oldestAge", retention.oldestAge().toString());
        body.put("resultBytes", budget.resultBytes());
        body.put("evictedEarly", retention.evictedEarly());
        body.put("rejectedCalls", budget.rejectedCalls());
        body.put("droppedResults", budget.droppedResults());
        return OperationResponseBody.of(body);
    }

    /** What can be changed. */
    public enum Setting {
        POLICY
    }

    /**
     * Changes the cluster's {@link KeyPolicy}. Values need a unit, as in {@code 2d} or {@code 10GB}; omitted ones stay as they are.
     *
     * @return status 200; 400 for an invalid value, 409 if it was rejected, 503 if the outcome is unknown
     */
    @WriteOperation
    public WebEndpointResponse<Object> change(
            SecurityContext caller,
            @Selector Setting setting,
            @Nullable String retention,
            @Nullable String minimum,
            @Nullable String budget) {
        String rejection = operators.rejection(caller);
        if (rejection != null) {
            return failure(rejection, 403);
        }
        if (retention == null && minimum == null && budget == null) {
            return failure("Key policy not changed: give 'retention', 'minimum' or 'budget'.", 400);
        }
        Map<String, Object> details = new TreeMap<>(Map.of("action", "KEY_" + setting));
        try {
            KeyPolicy policy = merged(retention, minimum, budget);
            details.put("policy", policy.toString());
            node.setKeyPolicy(policy, TIMEOUT).join();
            return new WebEndpointResponse<>(describe(policy));
        } catch (IllegalArgumentException | ProposalRejectedException | CompletionException failed) {
            Throwable cause =
                    failed instanceof CompletionException && failed.getCause() != null ? failed.getCause() : failed;
            String reason = String.valueOf(cause.getMessage());
            details.put("failure", reason);
            return cause instanceof IllegalArgumentException
                    ? failure("Key policy not changed. " + reason + ".", 400)
                    : failure(reason, cause instanceof OutcomeUnknownException ? 503 : 409);
        } finally {
            Principal principal = caller.getPrincipal();
            events.publishEvent(new AuditApplicationEvent(
                    new AuditEvent(principal == null ? "anonymous" : principal.getName(), "RAFT_OPERATION", details)));
        }
    }

    private KeyPolicy merged(@Nullable String retention, @Nullable String minimum, @Nullable String budget) {
        node.readIndex(TIMEOUT).join();
        Duration longest = retention == null
                ? current().retention()
                : parse("retention", retention, "2d", DurationStyle::detectAndParse);
        Duration shortest =
                minimum == null ? current().minimum() : parse("minimum", minimum, "30m", DurationStyle::detectAndParse);
        if (minimum == null && shortest.compareTo(longest) > 0) {
            throw new IllegalArgumentException("The retention of " + retention + " is below the current minimum of "
                    + shortest.toString().substring(2).toLowerCase(Locale.ROOT) + ". Also set the minimum, to "
                    + retention + " or less");
        }
        return new KeyPolicy(
                longest,
                shortest,
                budget == null ? current().budgetBytes() : parse("budget", budget, "10GB", RaftKeysEndpoint::bytes));
    }

    /** Also accepts {@code 10gb}, {@code 10G} and {@code 10Gi}. */
    private static long bytes(String size) {
        return DataSize.parse(size.toUpperCase(Locale.ROOT).replaceFirst("([KMGT])I?B?$", "$1B"))
                .toBytes();
    }

    private KeyPolicy current() {
        KeyPolicy policy = node.keyBudget().policy();
        if (policy == null) {
            throw new ProposalRejectedException(
                    "Key policy not changed: this member does not know the current policy yet. Retry once it is ready.");
        }
        return policy;
    }

    /** A bare number is rejected: a retention of 86400, read as milliseconds, would delete nearly all keys. */
    private static <T> T parse(String name, String text, String example, Function<String, T> parser) {
        String problem =
                "The " + name + " must be a whole number with a unit, such as " + example + ", but is '" + text + "'";
        if (!text.matches(".*[a-zA-Z]")) {
            throw new IllegalArgumentException(problem);
        }
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(problem, malformed);
        }
    }

    private static WebEndpointResponse<Object> failure(String detail, int status) {
        return new WebEndpointResponse<>(Map.of("detail", detail), status);
    }
}
