package io.raftify.replication.observe;

import java.util.function.Consumer;

/** Observes the commands and queries that are called on this member, except nested ones. Internal to raftify. */
@FunctionalInterface
public interface CallObserver {

    /** Called on the caller's thread. The result is called once when the call ends, on any thread. Neither may block. */
    Consumer<ObservedCall> started(ObservedCall call);
}
