package io.raftify.node;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The builds of the application in the cluster, as one member sees them. A build is named by eight hexadecimal digits.
 *
 * @param builds by member, the build that it last announced
 * @param deciding the build whose code decides commands; null while none does, or that is not known
 * @param standbys the members that do not run the deciding build's commands, and serve from its state instead
 * @param waitingFor what has to happen before one build runs and decides everywhere; null if no deployment is under way
 * @since 0.1.0
 */
public record DeploymentStatus(
        Map<String, String> builds,
        @Nullable String deciding,
        Set<String> standbys,
        @Nullable String waitingFor) {

    /** The name under which {@link RaftNode#warnings()} shows {@link #waitingFor}. */
    public static final String WARNING = "deploymentUnfinished";

    /** Of a member without replicated beans. */
    public static final DeploymentStatus UNKNOWN = new DeploymentStatus(Map.of(), null, Set.of(), null);

    public DeploymentStatus {
        builds = Collections.unmodifiableMap(new TreeMap<>(builds));
        standbys = Collections.unmodifiableSet(new TreeSet<>(standbys));
    }
}
