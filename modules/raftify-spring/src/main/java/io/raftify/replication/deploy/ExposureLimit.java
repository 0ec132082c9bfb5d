package io.raftify.replication.deploy;

import java.time.Duration;
import java.util.Collection;

/**
 * Keeps on the disk how far this member has let its state out, so that another build may decide the commands that have reached nobody.
 * Implementations are thread-safe.
 */
public interface ExposureLimit {

    /**
     * A run of the member begins.
     *
     * @param emptyLog whether the member has lost its log, or has never had one
     * @param alone whether the member knows no peer yet
     * @return the command of the last {@link #promise}
     */
    long open(boolean emptyLog, boolean alone);

    /**
     * Makes sure that the limit covers that command, which is about to leave the member.
     *
     * @param timeout how long to wait for the write of another thread
     * @return false if the command has to stay
     */
    boolean admit(long command, Duration timeout);

    /** The same, but the timeout also covers the write itself, which takes a change of threads. */
    boolean admitWithin(long command, Duration timeout);

    /** The state was replaced by one that ends with that command. */
    void replaced(long command);

    /**
     * The last command that an earlier run of this member may have shown. It is {@code Long.MAX_VALUE} if nothing proves a limit, or
     * if a member that has since been removed may have shown more.
     */
    long ofEarlierRuns(Collection<String> peers);

    /** Begins a new proof if there is none, and follows changes of the members. Call it only once the member has caught up. */
    void maintain(Collection<String> peers, long lastCommand);

    /** Records that this member shows nothing more until a seal covers that command. Returns whether that is on the disk. */
    boolean promise(long command);
}
