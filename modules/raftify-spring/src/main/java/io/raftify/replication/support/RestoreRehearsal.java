package io.raftify.replication.support;

import org.jspecify.annotations.NullMarked;
import org.springframework.core.env.PropertyResolver;

/** Tells whether this member is a copy that rehearses a restore, and so must not act on other systems. Internal to raftify. */
@NullMarked
public final class RestoreRehearsal {

    private RestoreRehearsal() {}

    public static boolean isOn(PropertyResolver environment) {
        return !environment.getProperty("raftify.backup.rehearse", "").isBlank();
    }
}
