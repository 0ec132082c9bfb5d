package io.raftify.member.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.common.FormatLevel;
import io.raftify.member.wire.Entry;
import io.raftify.member.wire.MemberQuery;
import io.raftify.member.wire.ReserveGrant;
import io.raftify.node.StateMachine;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An operator's permission for some commands to use the disk space that is otherwise kept free. Members pass the newest one on in
 * their queries, because the log takes no entries when it is needed. It affects only which entries are admitted. Thread-safe.
 */
public final class DiskReserve {

    private static final Logger log = LoggerFactory.getLogger(DiskReserve.class);

    private static final Duration MAX_DURATION = Duration.ofDays(1);
    private static final int MAX_COMMANDS = 32;
    private static final int MAX_NAME_LENGTH = 1_024;

    private record Grant(long sequence, Set<String> commands, long endNanos) {

        long remainingMillis() {
            return Math.max(0, TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime()));
        }
    }

    private final String self;
    private volatile Grant grant = new Grant(0, Set.of(), System.nanoTime());

    DiskReserve(String self) {
        this.self = self;
    }

    /**
     * Replaces the permission.
     *
     * @param duration zero ends it
     * @param clusterMillis ranks it above permissions that this member has not heard of
     */
    public synchronized void open(Set<String> commands, Duration duration, long clusterMillis) {
        if (duration.isNegative() || duration.compareTo(MAX_DURATION) > 0) {
            throw new IllegalArgumentException("The reserve can be opened for at most a day, but not for " + duration);
        }
        if (commands.size() > MAX_COMMANDS || commands.stream().anyMatch(name -> name.length() > MAX_NAME_LENGTH)) {
            throw new IllegalArgumentException("The reserve can be opened for at most " + MAX_COMMANDS
                    + " commands, with names of at most " + MAX_NAME_LENGTH + " characters");
        }
        replace(Math.max(clusterMillis, grant.sequence() + 1), commands, duration.toMillis());
    }

    /** Adopts the permission in a peer's query, if it is newer. */
    public synchronized void queried(MemberQuery query) {
        ReserveGrant theirs = query.getReserve();
        if (theirs.getSequence() > grant.sequence()) {
            replace(
                    theirs.getSequence(),
                    Set.copyOf(theirs.getCommandsList()),
                    Math.min(theirs.getRemainingMillis(), MAX_DURATION.toMillis()));
        }
    }

    private void replace(long sequence, Set<String> commands, long millis) {
        boolean wasOpen = isOpen();
        grant = new Grant(
                sequence,
                Collections.unmodifiableSet(new TreeSet<>(commands)),
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
        if (isOpen()) {
            log.warn("Member {}: {}", self, warning());
        } else if (wasOpen) {
            log.info("Member {}: the disk reserve is closed", self);
        }
    }

    /** Adds the permission to a query, also after it has ended, so that a peer that missed its end learns of it. */
    public void describe(MemberQuery.Builder query) {
        Grant now = grant;
        if (now.sequence() != 0) {
            long remaining = now.remainingMillis();
            query.setReserve(ReserveGrant.newBuilder()
                    .setSequence(now.sequence())
                    .setRemainingMillis(remaining)
                    .addAllCommands(remaining > 0 ? now.commands() : Set.of()));
        }
    }

    public boolean isOpen() {
        return grant.remainingMillis() > 0;
    }

    /** Changes whenever the permission is replaced. */
    long sequence() {
        return grant.sequence();
    }

    /**
     * Whether the entry may use the reserve. Entries with priority keep leases; those without a command expire keys or ask for an outcome.
     * Any of them can name the lowest format level, so only an operator's upgrade names a higher one.
     */
    public boolean admits(byte[] entry, StateMachine stateMachine) {
        Grant now = grant;
        if (now.remainingMillis() == 0) {
            return false;
        }
        try {
            Entry parsed = Entry.parseFrom(entry);
            return parsed.hasCommand()
                    ? parsed.getPriority()
                            || stateMachine.mayUseDiskReserve(
                                    parsed.getCommand().toByteArray(), now.commands())
                    : parsed.getFormatLevel() <= FormatLevel.LOWEST;
        } catch (InvalidProtocolBufferException unreadable) {
            return false;
        }
    }

    /** Null unless the reserve is open. */
    public @Nullable String warning() {
        Grant now = grant;
        long remaining = now.remainingMillis();
        return remaining == 0
                ? null
                : "The disk reserve is open for another " + (remaining + 59_999) / 60_000 + " min, for "
                        + (now.commands().isEmpty() ? "" : now.commands() + " and ")
                        + "the library's cleanup. Close it with 'raftify reserve --close'.";
    }
}
