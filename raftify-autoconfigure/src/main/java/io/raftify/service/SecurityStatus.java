package io.raftify.service;

import io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.authentication.AuthenticationTrustResolverImpl;
import org.springframework.security.core.AuthenticationException;
import org.springframework.security.core.context.SecurityContextHolder;

/** Maps Spring Security's exceptions to gRPC statuses. Loaded only if Spring Security is present. */
final class SecurityStatus {

    private SecurityStatus() {}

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
