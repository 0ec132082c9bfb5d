package io.raftify.replication.remote;

import io.grpc.Status;
import io.raftify.client.wire.Invocation;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The stream that a call arrived on. Its executors never run a task on the submitting thread. */
public interface CallOrigin {

    /** For short tasks. */
    Executor quick();

    /** For tasks that wait. */
    Executor blocking();

    /** Returns the same object for all commands of the stream. */
    CallScopes scopes();

    /** Runs a step of the call on this thread, with the client's credentials and trace. */
    void runAs(Invocation call, Runnable step);

    /** Why no more calls may start; null if they may. */
    @Nullable String refusal();

    /** The status of an exception that denies access; null for any other. Called within {@link #runAs}. */
    @Nullable Status denial(Exception failure);
}
