package io.raftify.replication.support;

import org.springframework.core.convert.ConversionException;
import org.springframework.core.env.PropertyResolver;

/** Tells whether this member must start no timer, effect or leader-only method, as after a restore. Internal to raftify. */
public final class TimerPause {

    public static final String PROPERTY = "raftify.timers.paused";

    private TimerPause() {}

    public static boolean isOn(PropertyResolver environment) {
        try {
            return environment.getProperty(PROPERTY, Boolean.class, false);
        } catch (ConversionException unreadable) {
            throw new IllegalArgumentException(
                    "The property " + PROPERTY + " is '" + environment.getProperty(PROPERTY)
                            + "'. Write true or false.",
                    unreadable);
        }
    }
}
