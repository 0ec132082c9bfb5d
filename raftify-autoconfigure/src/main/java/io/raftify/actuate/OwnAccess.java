package io.raftify.actuate;

import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Keeps the backup and the cluster operations closed until the endpoint's own {@code access} property opens them. Spring Boot alone
 * prefers a setting for all endpoints to an endpoint's default. Its filter applies as well, so such a setting can still restrict
 * them. Internal to raftify.
 *
 * @since 0.1.0
 */
@NullMarked
public final class OwnAccess {

    private static final Set<String> ENDPOINTS = Set.of("raft", "raftbackup", "raftkeys", "raftlocks", "rafttimers");

    private OwnAccess() {}

    /** Returns the most that an endpoint may allow, whatever the settings for all endpoints say. */
    public static EndpointAccessResolver limits(Environment environment) {
        return (endpoint, ownDefault) -> {
            String id = endpoint.toLowerCaseString();
            if (!ENDPOINTS.contains(id)) {
                return Access.UNRESTRICTED;
            }
            return Binder.get(environment)
                    .bind("management.endpoint." + id + ".access", Access.class)
                    .orElseGet(() -> ownDefault);
        };
    }
}
