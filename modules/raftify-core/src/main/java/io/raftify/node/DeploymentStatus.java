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
 * <p>While the leader's build runs on only a minority, answers are slower, because each waits for a hash of the leader's state.
 *
 * <p>A member whose build does not decide may send a query to the leader during a slow copy. It may also do so with a heap state of
 * over 100,000 values, or with a {@code StreamedState}. A standby whose build cannot load the copy sends its queries there too, and
 * keeps its whole log, which delays erasure. A query that the leader's build lacks then throws {@link ReadUnavailableException}.
 *
 * <p>A standby copies a whole stored map if its changed entries would take more than an eighth of the heap. It does the same if their
 * keys are no longer known. Both can happen while the standby restarts. Under load, every copy can be whole, for example after a
 * change of the key's type. If the third such copy takes less than 30 s, commands pause for one more, and the new build decides.
 * Otherwise commands continue, and the deployment waits.
 *
 * <p>A setting counts as a part of the build only once all members have run the current code with the same value. That needs at least
 * two members.
 *
 * <p>In preview 6, the id of a build depended on the JDK that compiled raftify. So after a crash of that release, members can wait for
 * the deciding build. No data is lost. Start the old build on all members with its last settings, and stop them gracefully once they
 * serve.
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
