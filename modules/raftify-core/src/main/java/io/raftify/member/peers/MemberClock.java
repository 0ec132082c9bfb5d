package io.raftify.member.peers;

/** The two clocks from which a member derives cluster time. Test kits replace them; timeouts and leases do not use them. */
public interface MemberClock {

    /** The clocks of this machine. */
    MemberClock SYSTEM = new MemberClock() {
        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public long monotonicMicros() {
            return System.nanoTime() / 1_000;
        }
    };

    /** Milliseconds since 1970. May be wrong, and may jump in either direction. */
    long wallMillis();

    /** Microseconds since an arbitrary origin. Never goes back. */
    long monotonicMicros();
}
