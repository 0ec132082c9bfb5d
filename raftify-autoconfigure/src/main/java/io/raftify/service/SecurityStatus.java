package io.raftify.service;

import io.grpc.Status;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.authentication.AuthenticationTrustResolverImpl;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.AuthenticationException;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.core.context.SecurityContextHolder;

/** Maps Spring Security's exceptions to gRPC statuses, and carries its context to other threads. Loaded only if Spring Security is present. */
final class SecurityStatus {

    private SecurityStatus() {}

    /** Runs tasks on their own thread, with the authentication that this thread has now. */
    static Executor capture() {
        Authentication caller = SecurityContextHolder.getContext().getAuthentication();
        return task -> {
            // A new context for each task, because calls of one stream run concurrently and may change it.
            SecurityContext context = SecurityContextHolder.createEmptyContext();
            context.setAuthentication(caller);
            SecurityContext outer = SecurityContextHolder.getContext();
            SecurityContextHolder.setContext(context);
            try {
                task.run();
            } finally {
                SecurityContextHolder.setContext(outer);
            }
        };
    }

    /** Whether this thread has a caller. An anonymous token counts, because only a rule of the application lets one pass. */
    static boolean isAdmitted() {
        Authentication caller = SecurityContextHolder.getContext().getAuthentication();
        return caller != null && caller.isAuthenticated();
    }

    static @Nullable Status of(Exception failed) {
        if (failed instanceof AccessDeniedException) {
            return new AuthenticationTrustResolverImpl()
                            .isAuthenticated(SecurityContextHolder.getContext().getAuthentication())
                    ? Status.PERMISSION_DENIED
                    : Status.UNAUTHENTICATED;
        }
        return failed instanceof AuthenticationException ? Status.UNAUTHENTICATED : null;
    }
}
