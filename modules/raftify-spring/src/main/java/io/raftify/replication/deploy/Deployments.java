package io.raftify.replication.deploy;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;

/** Holds the {@link Deployment} of an application, which exists only once its member is about to start. Thread-safe. */
public final class Deployments {

    private final boolean enabled;
    private final String revision;
    private volatile @Nullable Deployment current;

    public Deployments(Environment environment) {
        this.enabled = environment.getProperty("raftify.deployment.standby", Boolean.class, true);
        this.revision = environment.getProperty("raftify.deployment.revision", "");
    }

    public boolean isEnabled() {
        return enabled;
    }

    public String revision() {
        return revision;
    }

    public void begin(Deployment deployment) {
        current = deployment;
    }

    /** Null without a member, or if it does not stand by. */
    public @Nullable Deployment current() {
        return current;
    }

    /** False if there is none. */
    public boolean test(Predicate<Deployment> test) {
        Deployment deployment = current;
        return deployment != null && test.test(deployment);
    }

    public void ifPresent(Consumer<Deployment> action) {
        Optional.ofNullable(current).ifPresent(action);
    }
}
