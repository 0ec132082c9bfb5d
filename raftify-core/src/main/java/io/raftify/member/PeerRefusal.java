package io.raftify.member;

import io.raftify.transport.CallFailure;
import org.jspecify.annotations.Nullable;

/** A lasting reason for a peer to withhold its report. Refusals travel as text, and release 8d85181 uses the same phrases, except the first. */
enum PeerRefusal {
    /** First, because its refusal also has the next phrase. */
    RECOVERED("; a recovery has replaced that cluster"),
    OTHER_CLUSTER(" belongs to another cluster than "),
    RESTORED(" has its state from a backup");

    private final String phrase;

    PeerRefusal(String phrase) {
        this.phrase = phrase;
    }

    /** The part of the refusal by which peers recognize it. */
    String phrase() {
        return phrase;
    }

    static @Nullable PeerRefusal of(@Nullable CallFailure failure) {
        if (failure != null && failure.kind() == CallFailure.Kind.REFUSED) {
            for (PeerRefusal refusal : values()) {
                if (failure.message().contains(refusal.phrase)) {
                    return refusal;
                }
            }
        }
        return null;
    }

    boolean isOtherCluster() {
        return this == RECOVERED || this == OTHER_CLUSTER;
    }

    String explain(String peer) {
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
                };
    }
}
