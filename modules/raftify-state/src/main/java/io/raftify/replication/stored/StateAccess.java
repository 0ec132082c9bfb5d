package io.raftify.replication.stored;

/** The lock that separates commands from queries, as stored maps see it. */
public interface StateAccess {

    /** For state that only one thread uses, and nobody serves. */
    StateAccess UNSHARED = new StateAccess() {
        @Override
        public boolean isExclusive() {
            return true;
        }

        @Override
        public boolean isShared() {
            return false;
        }

        @Override
        public void condemn(String reason) {}
    };

    /** Whether the current thread runs a command. */
    boolean isExclusive();

    /** Whether the current thread runs a query. */
    boolean isShared();

    /** Stops the state from being served, including by the queries that are running. */
    void condemn(String reason);
}
