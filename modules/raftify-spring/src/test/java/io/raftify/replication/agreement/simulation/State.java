package io.raftify.replication.agreement.simulation;

import io.raftify.replication.agreement.Digest;
import org.jspecify.annotations.Nullable;

/**
 * The state of the simulated application: an integer, two optional fields, and the running hash of the outcomes. The other components
 * are ground truth, which only the {@link Checker} reads.
 *
 * @param command the index of the last command
 * @param outcome the outcome of that command
 * @param beforeBlock the nearest ancestor whose time is in another block, which lets {@link #at} skip the states in between
 * @param time twice the index of the entry that produced this state; odd if the state was changed outside a command after that entry
 * @param taint a hash of the hidden inputs and the changes outside commands that have affected this state
 * @param foreign the last command that a build other than the deciding one has run
 */
record State(
        long value,
        Field first,
        Field second,
        long outcomes,
        int command,
        long outcome,
        @Nullable State previous,
        @Nullable State beforeBlock,
        int time,
        long taint,
        int foreign) {

    /** The number of consecutive times that form a block. */
    private static final int BLOCK = 32;

    static final State INITIAL = new State(0, Field.EMPTY, Field.EMPTY, 0, 0, 0, null, null, 0, 0, 0);

    /**
     * An optional field, whose value is 0 while it has no data.
     *
     * @param since the first command that has contributed to the value
     * @param lostAt the last entry at which a build has dropped or ignored data of this field
     */
    record Field(long value, int since, int lostAt) {

        static final Field EMPTY = new Field(0, 0, 0);

        Field write(int index, boolean known) {
            return known ? new Field(mix(value, index), value == 0 ? index : since, lostAt) : new Field(0, 0, index);
        }

        Field load(int index, boolean known) {
            return known || value == 0 ? this : new Field(0, 0, index);
        }
    }

    /** As within one build, two digests match although results have varied. */
    static final class Hash implements Digest {

        private final long value;

        /** What results that vary have added to the running hash. */
        final long variation;

        private final boolean otherDetails;

        Hash(long value, long variation, boolean otherDetails) {
            this.otherDetails = otherDetails;
            this.value = value;
            this.variation = variation;
        }

        @Override
        public boolean matches(Digest other) {
            return equals(other);
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // A leader has the details of its own seal.
        public boolean prefersCopyOf(Digest sealed) {
            return otherDetails && sealed != this;
        }

        /** The same digest on a member whose outcomes have other details than those of any peer. */
        Hash withOtherDetails() {
            return new Hash(value, variation, true);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Hash hash && hash.value == value;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(value);
        }

        @Override
        public String toString() {
            return Integer.toHexString(hashCode());
        }
    }

    State run(int index, Call call, Build build, int input, boolean decides) {
        boolean hidden = input != 0 && (call == Call.INPUT_RESULT || call == Call.INPUT_VOID);
        long effect = hidden ? input : call == Call.VOID ? build.rule() : 0;
        long result = switch (call) {
            case RESULT -> build.rule();
            case READ -> value;
            case INPUT_RESULT -> input;
            default -> 0;
        };
        return new State(
                mix(mix(value, index), effect),
                call == Call.FIRST_FIELD ? first.write(index, build.has(0)) : first,
                call == Call.SECOND_FIELD ? second.write(index, build.has(1)) : second,
                mix(outcomes, result),
                index,
                result,
                this,
                lastBeforeBlockOf(2 * index),
                2 * index,
                hidden ? mix(mix(taint, index), input) : taint,
                decides ? foreign : index);
    }

    /** Changes the state outside a command, after that entry. */
    State tamper(int index, int amount) {
        return new State(
                mix(value, amount),
                first,
                second,
                outcomes,
                command,
                outcome,
                this,
                lastBeforeBlockOf(2 * index + 1),
                2 * index + 1,
                mix(mix(taint, index), 100L + amount),
                foreign);
    }

    /** This state as that build loads it at that entry; null if the build refuses it. */
    @Nullable State loadWith(Build build, int index) {
        Field newFirst = first.load(index, build.has(0));
        Field newSecond = second.load(index, build.has(1));
        if (newFirst.equals(first) && newSecond.equals(second)) {
            return this;
        }
        return build.strict()
                ? null
                : new State(
                        value,
                        newFirst,
                        newSecond,
                        outcomes,
                        command,
                        outcome,
                        previous,
                        beforeBlock,
                        time,
                        taint,
                        foreign);
    }

    Field field(int number) {
        return number == 0 ? first : second;
    }

    /** The ancestor that was current when that entry had just been applied. */
    State at(long index) {
        State state = this;
        while (state.time > 2 * index && state.previous != null) {
            boolean wholeBlockIsLater = state.time - state.time % BLOCK > 2 * index;
            state = wholeBlockIsLater && state.beforeBlock != null ? state.beforeBlock : state.previous;
        }
        return state;
    }

    private @Nullable State lastBeforeBlockOf(int nextTime) {
        return nextTime / BLOCK == time / BLOCK ? beforeBlock : this;
    }

    Digest digest() {
        return digest(0, 0);
    }

    /** @param error 0 unless the digest is computed wrongly */
    Hash digest(long variation, long error) {
        return new Hash(mix(mix(mix(value, first.value), second.value), outcomes) + error, variation, false);
    }

    static long mix(long hash, long input) {
        long mixed = (hash * 31 + input + 1) * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 29);
    }

    @Override
    public String toString() {
        return "the state after command " + command;
    }
}
