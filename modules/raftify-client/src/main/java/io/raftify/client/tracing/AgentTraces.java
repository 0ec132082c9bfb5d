package io.raftify.client.tracing;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the trace in which the application's code runs under the OpenTelemetry Java agent. Internal to raftify, and thread-safe.
 *
 * <p>The agent gives each task of an executor the trace of the thread that submitted it. The threads of raftify serve many calls at once,
 * so that trace often belongs to another caller, or to a stream between two processes. Without the agent, this class changes nothing.
 */
public final class AgentTraces {

    /** The agent's own copy of the API, which exists even if the application does not depend on OpenTelemetry. */
    private static final String CONTEXT = "io.opentelemetry.javaagent.shaded.io.opentelemetry.context.Context";

    private static final @Nullable Agent AGENT = findAgent();

    /** Each handle takes an executor, and returns one whose tasks run in a certain trace. */
    private record Agent(MethodHandle inCurrentTrace, MethodHandle withoutTrace) {}

    private AgentTraces() {}

    /** Returns an executor whose tasks run in the trace that the current thread has now. */
    public static Executor inCurrentTrace(Executor executor) {
        return AGENT == null ? executor : wrap(AGENT.inCurrentTrace(), executor);
    }

    /** Runs the task on the current thread, outside every trace. */
    public static void runWithoutTrace(Runnable task) {
        if (AGENT == null) {
            task.run();
        } else {
            wrap(AGENT.withoutTrace(), Runnable::run).execute(task);
        }
    }

    private static Executor wrap(MethodHandle wrapper, Executor executor) {
        try {
            return (Executor) wrapper.invokeExact(executor);
        } catch (RuntimeException | Error unchecked) {
            throw unchecked;
        } catch (Throwable undeclared) {
            throw new IllegalStateException("The OpenTelemetry agent has failed.", undeclared);
        }
    }

    private static @Nullable Agent findAgent() {
        try {
            Class<?> context = Class.forName(CONTEXT, false, null);
            MethodHandles.Lookup lookup = MethodHandles.publicLookup();
            MethodHandle current = lookup.findStatic(context, "current", MethodType.methodType(context));
            MethodHandle root = lookup.findStatic(context, "root", MethodType.methodType(context));
            MethodHandle wrap =
                    lookup.findVirtual(context, "wrap", MethodType.methodType(Executor.class, Executor.class));
            return new Agent(MethodHandles.foldArguments(wrap, current), MethodHandles.foldArguments(wrap, root));
        } catch (ReflectiveOperationException absent) {
            return null;
        }
    }
}
