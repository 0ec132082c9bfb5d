package io.raftify.node;

/**
 * Whether the entry being applied was given up.
 *
 * @deprecated members no longer give up commands, so the verdict is always {@link #COUNTS}
 */
@Deprecated
public interface Verdict {

    /** The verdict on an entry that is not given up. */
    Verdict COUNTS = new Verdict() {
        @Override
        public boolean givenUp() {
            return false;
        }

        @Override
        public boolean counts() {
            return true;
        }
    };

    /** Whether the entry must not run. */
    boolean givenUp();

    /** Whether the effects of the entry are to be kept. */
    boolean counts();
}
