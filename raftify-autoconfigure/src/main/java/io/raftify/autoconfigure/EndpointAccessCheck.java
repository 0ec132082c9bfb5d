package io.raftify.autoconfigure;

import io.raftify.actuate.RaftEndpoint;
import io.raftify.check.AdvisoryCheck;
import io.raftify.node.RaftNode;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.web.WebEndpointsSupplier;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;

/**
 * Warns if a setting for all endpoints opens the backup or the cluster operations. Spring Boot prefers such a setting to an endpoint's
 * own default, even if it looks restrictive.
 */
@NullMarked
final class EndpointAccessCheck implements SmartInitializingSingleton {

    private static final Logger log = LoggerFactory.getLogger(EndpointAccessCheck.class);

    private final RaftNode node;
    private final ApplicationContext context;
    private final Environment environment;

    EndpointAccessCheck(RaftNode node, ApplicationContext context) {
        this.node = node;
        this.context = context;
        this.environment = context.getEnvironment();
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (!AdvisoryCheck.run("the access to the endpoints", this::checkAll)) {
            node.addWarning(
                    "checkSkipped",
                    () -> "The access to the endpoints was not checked, so an open one may go unnoticed."
                            + " Fix the cause that the log names.");
        }
    }

    private void checkAll() {
        context.getBeanProvider(EndpointAccessResolver.class).ifUnique(resolver -> {
            for (String id : exposedEndpoints()) {
                switch (id) {
                    case "raftbackup" -> check(resolver, id, Access.NONE, "download all replicated data");
                    case "raft" -> check(resolver, id, Access.READ_ONLY, "remove members and force a recovery");
                    case "raftkeys" ->
                        check(resolver, id, Access.READ_ONLY, "shorten the retention of idempotency keys");
                    case "raftlocks" -> check(resolver, id, Access.READ_ONLY, "release locks");
                    default -> {}
                }
            }
        });
    }

    private Set<String> exposedEndpoints() {
        Set<String> ids = new TreeSet<>();
        if (ManagementPortType.get(environment) != ManagementPortType.DISABLED) {
            context.getBeanProvider(WebEndpointsSupplier.class).stream()
                    .flatMap(supplier -> supplier.getEndpoints().stream())
                    .forEach(endpoint -> ids.add(endpoint.getEndpointId().toLowerCaseString()));
        }
        // The gRPC service follows the access of this endpoint.
        if (environment.getProperty("raftify.service.enabled", Boolean.class, false)
                && context.getBeanNamesForType(RaftEndpoint.class).length > 0) {
            ids.add("raft");
        }
        return ids;
    }

    private void check(EndpointAccessResolver resolver, String id, Access ownDefault, String risk) {
        String prefix = "management.endpoint." + id;
        if (isSet(prefix + ".access")
                || isSet(prefix + ".enabled")
                || resolver.accessFor(EndpointId.of(id), ownDefault).compareTo(ownDefault) <= 0) {
            return;
        }
        boolean closedByDefault = ownDefault == Access.NONE;
        String cause = isSet("management.endpoints.enabled-by-default")
                ? "management.endpoints.enabled-by-default"
                : "management.endpoints.access.default";
        String message = "The endpoint '" + id + "' lets its callers " + risk + ", because " + cause
                + " overrides its default. Set " + prefix + ".access to " + (closedByDefault ? "none" : "read-only")
                + ", or to " + (closedByDefault ? "read-only" : "unrestricted") + " if only operators can reach it.";
        log.warn("{}", message);
        node.addWarning("endpointOpen", () -> message);
    }

    private boolean isSet(String property) {
        return !environment.getProperty(property, "").isBlank();
    }
}
