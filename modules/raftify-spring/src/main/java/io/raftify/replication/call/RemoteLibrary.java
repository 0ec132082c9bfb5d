package io.raftify.replication.call;

import io.raftify.annotation.LibraryBean;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A bean of a member that opens {@link LibraryBean}s to the typed calls of clients. Internal to raftify; thread-safe. */
public interface RemoteLibrary {

    /** Whether the calls of this library bean go to {@link #accept}. */
    boolean opens(Class<?> beanClass);

    /**
     * Checks a call before it is made. Does not block.
     *
     * @param arguments as for the method, with null for a {@code CommandContext}; the library may replace them
     * @return null to make the call as for any other bean; otherwise its result, because the library makes the call itself
     * @throws IllegalArgumentException if clients may not make this call
     */
    @Nullable CompletableFuture<?> accept(Method method, @Nullable Object[] arguments);
}
