package io.raftify.replication;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The former name of {@link SessionToken}. The two accept the same tokens and can be nested in each other.
 *
 * @deprecated use {@link SessionToken}
 */
@Deprecated
public final class CallerPosition implements AutoCloseable {

    private final SessionToken session;

    private CallerPosition(SessionToken session) {
        this.session = session;
    }

    /** See {@link SessionToken#begin()}. */
    public static CallerPosition begin() {
        return new CallerPosition(SessionToken.begin());
    }

    /** See {@link SessionToken#resume(String)}. */
    public static CallerPosition resume(@Nullable String token) {
        return new CallerPosition(SessionToken.resume(token));
    }

    /** See {@link SessionToken#index()}. */
    public long index() {
        return session.index();
    }

    /** See {@link SessionToken#token()}. */
    public String token() {
        return session.token();
    }

    /** Like {@link #wrap(Callable)}, for a task without a result. */
    public Runnable wrap(Runnable task) {
        return () -> session.position().run(task);
    }

    /** See {@link SessionToken#wrap(Callable)}. */
    public <T extends @Nullable Object> Callable<T> wrap(Callable<T> task) {
        return session.wrap(task);
    }

    @Override
    public void close() {
        session.close();
    }
}
