package io.raftify.replication.observe;

import io.raftify.replication.CommandListener.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One call of a command or query, as a {@link CallObserver} sees it. Used by one thread at a time. Internal to raftify. */
public final class ObservedCall {

    private static final Logger log = LoggerFactory.getLogger(ObservedCall.class);
    private static final AtomicBoolean warned = new AtomicBoolean();

    private final boolean command;
    private final String name;
    private final List<Consumer<ObservedCall>> endings;
    private final long start = System.nanoTime();

    /** Nanoseconds after the start. */
    private long prepared = Long.MAX_VALUE;

    private long answered = Long.MAX_VALUE;
    private long ended;
    private boolean besideCommands;
    private boolean unsampled;
    private Outcome outcome = Outcome.UNKNOWN;
    private @Nullable Throwable failure;

    private ObservedCall(boolean command, String name, int observers) {
        this.command = command;
        this.name = name;
        this.endings = new ArrayList<>(observers);
    }

    public static ObservedCall ofCommand(String name, List<CallObserver> observers) {
        return new ObservedCall(true, name, observers.size()).announce(observers);
    }

    public static ObservedCall ofQuery(String name, List<CallObserver> observers) {
        ObservedCall call = new ObservedCall(false, name, observers.size());
        call.prepared = 0;
        return call.announce(observers);
    }

    private ObservedCall announce(List<CallObserver> observers) {
        for (CallObserver observer : observers) {
            try {
                endings.add(observer.started(this));
            } catch (RuntimeException thrown) {
                observerFailed(thrown);
            }
        }
        return this;
    }

    /** Records the tracer's decision, which a client passes on to the member. */
    public void unsampled(boolean decision) {
        unsampled = decision;
    }

    public boolean isUnsampled() {
        return unsampled;
    }

    /** The command is serialized. */
    public void prepared() {
        prepared = System.nanoTime() - start;
    }

    /** The command's outcome has arrived, or the query's method starts. */
    public void answered() {
        answered = System.nanoTime() - start;
    }

    /** The query's method starts, and holds up no other call. */
    public void answeredBySnapshot() {
        answered();
        besideCommands = true;
    }

    boolean isBesideCommands() {
        return besideCommands;
    }

    public boolean isAnswered() {
        return answered != Long.MAX_VALUE;
    }

    public void end(Outcome outcome, @Nullable Throwable failure) {
        this.ended = System.nanoTime() - start;
        this.outcome = outcome;
        this.failure = failure;
        for (Consumer<ObservedCall> ending : endings) {
            try {
                ending.accept(this);
            } catch (RuntimeException thrown) {
                observerFailed(thrown);
            }
        }
    }

    /** A broken handler must not make an applied command look failed. */
    private void observerFailed(RuntimeException thrown) {
        if (warned.compareAndSet(false, true)) {
            log.warn(
                    "A meter or observation handler failed for '{}'. The call is not affected. Further failures are logged at DEBUG.",
                    name,
                    thrown);
        } else {
            log.debug("A meter or observation handler failed for '{}'", name, thrown);
        }
    }

    public long start() {
        return start;
    }

    long nanosUntilPrepared() {
        return Math.min(prepared, ended);
    }

    long nanosUntilAnswered() {
        return Math.min(answered, ended);
    }

    /** False for a query. */
    public boolean isCommand() {
        return command;
    }

    public String name() {
        return name;
    }

    /** The duration of a call that has ended. */
    public long nanos() {
        return ended;
    }

    /** The outcome of a call that has ended. A query that did not run is {@code REJECTED}. */
    public Outcome outcome() {
        return outcome;
    }

    public @Nullable Throwable failure() {
        return failure;
    }
}
