package io.raftify.member.repair;

import io.raftify.internal.DataLayout;
import io.raftify.internal.FileAccess;
import io.raftify.node.NodeStartException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports missing permissions at the start, before anything can take their effects for damage. */
final class StartupAccess {

    private static final Logger log = LoggerFactory.getLogger(StartupAccess.class);

    /** The reasons behind which a missing permission can hide. */
    private static final Set<NodeStartException.Reason> OF_FILES = EnumSet.of(
            NodeStartException.Reason.DIRECTORY_UNWRITABLE,
            NodeStartException.Reason.CORRUPT,
            NodeStartException.Reason.STATE_NOT_RESTORED,
            NodeStartException.Reason.ENGINE);

    private StartupAccess() {}

    /** Runs the start. If the member can start without the file that it cannot open, it only logs a warning. */
    static void check(Path dataDir, Runnable start) {
        String denied = FileAccess.deniedToMember(dataDir);
        if (denied == null) {
            start.run();
            return;
        }
        NodeStartException refusal = new NodeStartException(NodeStartException.Reason.DIRECTORY_UNWRITABLE, denied);
        Path note = dataDir.resolve(DataLayout.DIVERGED).resolve(DataLayout.DIVERGENCE_NOTE);
        boolean mayExist = !Files.notExists(note);
        if (mayExist && !Files.isReadable(note)) {
            throw refusal; // The member might serve a state that it knows to be wrong.
        }
        try {
            start.run();
        } catch (NodeStartException rejected) {
            log.debug("The start has failed while a file is not accessible", rejected);
            throw OF_FILES.contains(rejected.reason()) ? refusal : rejected;
        }
        log.warn("{}", denied);
    }
}
