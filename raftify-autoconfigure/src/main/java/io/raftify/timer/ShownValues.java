package io.raftify.timer;

import java.util.Set;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Decides who sees keys and errors in {@link TimersEndpoint}. The properties mean the same as for Spring Boot's {@code env}. */
record ShownValues(Show show, Set<String> roles) {

    static final String PROPERTY = "management.endpoint.rafttimers.show-values";
    private static final String ROLES = "management.endpoint.rafttimers.roles";

    static ShownValues of(Environment environment) {
        Binder binder = Binder.get(environment);
        return new ShownValues(
                binder.bind(PROPERTY, Show.class).orElseGet(() -> Show.NEVER),
                binder.bind(ROLES, Bindable.setOf(String.class)).orElseGet(Set::of));
    }

    boolean to(SecurityContext caller) {
        return show.isShown(caller, roles);
    }
}
