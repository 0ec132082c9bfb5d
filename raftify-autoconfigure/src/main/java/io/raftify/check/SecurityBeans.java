package io.raftify.check;

import java.util.List;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Tells whether an application uses Spring Security. Internal to raftify.
 *
 * @since 0.1.0
 */
public final class SecurityBeans {

    /** Beans rather than classes, because Spring Security may be on the class path without being used. */
    private static final List<String> TYPES = List.of(
            "org.springframework.security.web.SecurityFilterChain",
            "org.springframework.security.web.server.SecurityWebFilterChain",
            "org.springframework.security.authentication.AuthenticationEventPublisher",
            "org.springframework.security.authentication.AuthenticationManager",
            "org.springframework.grpc.server.security.AuthenticationProcessInterceptor");

    private SecurityBeans() {}

    /** Creates no bean. */
    public static boolean existIn(ApplicationContext context) {
        ClassLoader loader = context.getClassLoader();
        return TYPES.stream()
                .filter(name -> ClassUtils.isPresent(name, loader))
                .map(name -> ClassUtils.resolveClassName(name, loader))
                .anyMatch(type ->
                        BeanFactoryUtils.beanNamesForTypeIncludingAncestors(context, type, true, false).length > 0);
    }
}
