package io.raftify.member.peers;

import io.raftify.transport.CallFailure;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A lasting reason for a peer to withhold its report. The transport carries a refusal as text, which begins with a code. Previews 2
 * and 3 send no code and match on a phrase, so the text must also contain that phrase.
 */
public enum PeerRefusal {
    /** First, because its refusal also has the next phrase. */
    RECOVERED("[code:recovered]", "; a recovery has replaced that cluster"),
    OTHER_CLUSTER("[code:other-cluster]", " belongs to another cluster than "),
    /** A member that recovers by itself. It also sends the next code, which preview 4 knows. */
    FINISHING_RESTORE("[code:finishing-restore] [code:restored]", " is finishing the restore"),
    RESTORED("[code:restored]", " has its state from a backup"),
    RESTORING("[code:restoring]", " is about to restore ");

    private final String code;
    private final String phrase;

    PeerRefusal(String code, String phrase) {
        this.code = code;
        this.phrase = phrase;
    }

    /** The part of the text by which previews 2 and 3 recognize the refusal. */
    public String phrase() {
        return phrase;
    }

    /** The refusal as it is sent. */
    public String withCode(String text) {
        return code + " " + text;
    }

    public static @Nullable PeerRefusal of(@Nullable CallFailure failure) {
        if (failure == null || failure.kind() != CallFailure.Kind.REFUSED) {
            return null;
        }
        PeerRefusal coded = find(failure.message(), refusal -> refusal.code);
        return coded != null ? coded : find(failure.message(), PeerRefusal::phrase);
    }

    private static @Nullable PeerRefusal find(String message, Function<PeerRefusal, String> marker) {
        return Arrays.stream(values())
                .filter(refusal -> message.contains(marker.apply(refusal)))
                .findFirst()
                .orElse(null);
    }

    public boolean isRestored() {
        return this == RESTORED || this == FINISHING_RESTORE;
    }

    public boolean isOtherCluster() {
        return this == RECOVERED || this == OTHER_CLUSTER;
    }

    public String explain(String peer) {
        return peer
                + switch (this) {
                    case RECOVERED ->
                        " left this cluster by 'raftify recover' and began another cluster. Restart this member with an empty data"
                                + " directory, then run 'raftify add' on " + peer
                                + ". If the recovery was a mistake, stop " + peer + " instead";
                    case OTHER_CLUSTER ->
                        " belongs to another cluster of the same name, as after 'raftify recover'. Restart the members of the obsolete"
                                + " cluster with an empty data directory each, then run 'raftify add'";
                    case RESTORED ->
                        " was restored from a backup and waits for 'raftify recover'. To add it to a running cluster instead, restart it"
                                + " with an empty data directory";
                    case FINISHING_RESTORE ->
                        " is finishing the restore of a backup. If this lasts, see its log, and check that raftify.backup.restore is still set";
                    case RESTORING -> " is about to restore a backup, as raftify.backup.restore asks. See its log";
                };
    }
}
