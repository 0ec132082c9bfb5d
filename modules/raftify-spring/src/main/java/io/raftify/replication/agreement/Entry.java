package io.raftify.replication.agreement;

import org.jspecify.annotations.Nullable;

/** An entry of the Raft log, reduced to what the rules read. The leader adds its current note to every entry, if it has one. */
public record Entry(
        long index, long term, Content content, @Nullable Note note) {

    /** What an entry holds besides its note. */
    public sealed interface Content {}

    /**
     * A call that changes the state.
     *
     * @param build the build of the leader that took the call; {@link Agreement#NONE} if that leader wrote no notes, as beside a member
     *     of an earlier release
     */
    public record Command(long build) implements Content {}

    /** Anything that does not change the state, such as the first entry of a term, or an entry that only carries a note. */
    public record Blank() implements Content {}

    /** Every member computes the digest of its state here. With {@code hold}, answers after this entry wait for a later seal. */
    public record Mark(boolean hold) implements Content {}

    /** The digest that counts at a mark, and the build that decides from here on. A seal that changes that build is a switch. */
    public record Seal(long mark, Digest digest, long build) implements Content {}

    /** The running hash of the outcomes and events of all commands up to and including {@code command}. */
    public record Note(long command, long outcomes) {}
}
