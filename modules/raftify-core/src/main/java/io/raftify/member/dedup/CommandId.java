package io.raftify.member.dedup;

import io.raftify.member.wire.Entry;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names a command on every member and for ever.
 *
 * @param session in which it was proposed
 * @param sequence counts up from 1 within the session
 */
public record CommandId(Session session, long sequence) {

    private static final Pattern TEXT = Pattern.compile("(\\d{1,18})(?:-([0-9a-f]{1,16}))?-([1-9]\\d{0,17})");

    /**
     * Names a session.
     *
     * @param since an index that had been applied where the session began: its commands come later in the log
     * @param tag tells apart the sessions that began there
     */
    public record Session(long since, long tag) {}

    public static CommandId of(Entry entry) {
        return new CommandId(new Session(entry.getSince(), entry.getTag()), entry.getSequence());
    }

    /** @throws IllegalArgumentException if this is no command's id */
    public static CommandId parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not the id of a command, such as 812-9f86d081-17");
        }
        long tag = parts.group(2) == null ? MigratedEntries.TAG : Long.parseUnsignedLong(parts.group(2), 16);
        return new CommandId(new Session(Long.parseLong(parts.group(1)), tag), Long.parseLong(parts.group(3)));
    }

    /** Whether release bc57241 issued this id. It keeps its text, such as {@code 812-17}, which commands may have stored. */
    boolean isMigrated() {
        return session.tag == MigratedEntries.TAG;
    }

    /** As users and operators see it, for example {@code 812-9f86d081-17}. */
    @Override
    public String toString() {
        return isMigrated()
                ? session.since + "-" + sequence
                : session.since + "-" + Long.toHexString(session.tag) + "-" + sequence;
    }
}
