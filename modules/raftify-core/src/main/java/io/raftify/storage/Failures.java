package io.raftify.storage;

import io.raftify.node.NodeStartException;
import io.raftify.node.NodeStartException.Reason;
import java.io.IOException;
import java.nio.file.Path;

/** What an operator reads when a data directory cannot be opened, or not be written any more. */
final class Failures {

    /** A member that forgot what it acknowledged must not be the one that makes a quorum. */
    private static final String START_ANEW =
            "Keep a copy of the directory and check the disk. Start this member with an"
                    + " empty data directory only while every other member is up and none of them lags: its data then comes from"
                    + " them. With raftify.repair.automatic=true, it does that itself.";

    private Failures() {}

    /**
     * @param what the operation, to continue the sentence "While …"
     * @param full whether it is for want of space
     */
    static String met(String what, Path directory, Throwable met, boolean full) {
        String begin = "While " + what + " in " + directory + ": ";
        String end = " This member takes no more part; what it acknowledged before is safe. ";
        String addressSpace = AddressSpaceException.messageIn(met);
        if (addressSpace != null) {
            return begin + addressSpace + end.stripTrailing();
        }
        return full
                ? begin + "the disk is full (" + directory.toFile().getUsableSpace() + " bytes free)." + end
                        + "Free or add space for this directory, then restart the member."
                : begin + met + "." + end
                        + "Look at the disk and the system's log, then restart the member; a failed sync is not tried"
                        + " again.";
    }

    static String notInPlace(Path dataDirectory, IOException lost) {
        return "The files in " + dataDirectory + " were deleted, moved or replaced while this member ran (" + lost
                + "), so a restart would not find what is written now. This member takes no more part."
                + " If they were moved, stop it and put them back. If they are lost: " + START_ANEW;
    }

    static String damage(String log, String found) {
        return log + " is damaged: " + found
                + ". It is not used any further, since a member must not vote or answer on what it may have forgotten. "
                + START_ANEW;
    }

    static NodeStartException corrupt(Path directory, Exception found) {
        return new NodeStartException(
                Reason.CORRUPT, damage("The log in " + directory, String.valueOf(found.getMessage())), found);
    }

    static NodeStartException unknownFormat(Path directory, String refusal) {
        return new NodeStartException(
                Reason.UNKNOWN_FORMAT, "The log in " + directory + " cannot be read: " + refusal + ".");
    }

    static NodeStartException ofAnotherMember(Path dataDirectory, StoreIdentity found, String cluster, String node)
            throws DamagedException {
        return new NodeStartException(
                Reason.DIRECTORY_OF_ANOTHER_MEMBER,
                "The data directory " + dataDirectory + " belongs to member '" + found.field("node-id")
                        + "' of cluster '"
                        + found.field("cluster") + "' (since " + found.field("created") + "), but this is member '"
                        + node
                        + "' of cluster '" + cluster
                        + "'. Set raftify.data-dir to this member's own directory, or correct raftify.node-id or"
                        + " raftify.cluster.name.");
    }

    static NodeStartException unwritable(Path directory, String why, Throwable cause) {
        return new NodeStartException(
                Reason.DIRECTORY_UNWRITABLE,
                "The data directory " + directory + " cannot be used: " + why
                        + ". Set raftify.data-dir to a directory that this process may create and write.",
                cause);
    }

    static NodeStartException inUse(Path directory, String owner) {
        return new NodeStartException(
                Reason.DIRECTORY_IN_USE,
                "The data directory " + directory + " is in use by " + owner
                        + ". Stop that one, or set raftify.data-dir to another directory: every member needs its own.");
    }

    static NodeStartException link(Path directory, Path link) {
        return new NodeStartException(
                Reason.DIRECTORY_UNWRITABLE,
                "In the data directory " + directory + ", " + link
                        + " is a symbolic link. It could make this member overwrite"
                        + " any file that its user may write, so only the directory itself may be one. Replace the link by what"
                        + " it names.");
    }

    static NodeStartException notOpened(Path directory, Exception cause) {
        return new NodeStartException(
                Reason.ENGINE, "The log in " + directory + " cannot be opened: " + cause.getMessage(), cause);
    }
}
