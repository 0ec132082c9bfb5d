package io.raftify.client;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The properties, or values of properties, that ask for behavior which no longer exists. Each one fails the start, because the application
 * would otherwise behave differently without notice. Internal. The table is in this module because members and all clients depend on it.
 */
@NullMarked
public enum RemovedProperty {
    COMPATIBILITY(
            "raftify.compatibility",
            "preview[-_]*5",
            "The behavior of earlier releases is no longer available.",
            "Remove the property while the application still runs preview 11, and adapt the application as the manual of that release"
                    + " describes. Then upgrade."),
    STANDBY(
            "raftify.deployment.standby",
            "true|on|yes|1",
            "Deployments always use standbys, because an edited command could otherwise give two answers.",
            "Remove the property on all members while they still run preview 11. Then upgrade."),
    GIVE_UP_AFTER(
            "raftify.proposal.give-up-after",
            "0+[a-z]{0,2}|PT?0+[DHMS]",
            "Members do not give up commands. They log a command that runs longer than raftify.proposal.timeout.",
            "Remove the property. If a command never returns, deploy a version in which it does, and restart the members."),
    ATOMIC(
            "raftify.proposal.atomic",
            "true|on|yes|1",
            "From format level 5 on, an exception undoes the changes of a command by default.",
            "Remove the property. Declare atomic = false on each command and timer that must keep its changes after an exception."),
    CHECK_FAIL(
            "raftify.determinism.check",
            "(?!fail$).*",
            "Every finding of the startup check fails the start by default.",
            "Remove the property, and fix the findings that the start then names."),
    TIMERS_PAUSED(
            "raftify.timers.paused",
            "false|off|no|0",
            "A cluster pauses by itself after every restore and recovery, until 'raftify resume'.",
            "Remove the property. If preview 11 has restored the cluster, finish that restore on preview 11 first.");

    private static final Pattern DASH = Pattern.compile("-(.)");

    private final String property;
    private final Pattern harmlessValues;
    private final String cause;
    private final String step;

    /** @param harmlessValues matches the values that only repeat today's behavior, in any case */
    RemovedProperty(String property, String harmlessValues, String cause, String step) {
        this.property = property;
        this.harmlessValues = Pattern.compile(harmlessValues, Pattern.CASE_INSENSITIVE);
        this.cause = cause;
        this.step = step;
    }

    /** The canonical name. */
    public String property() {
        return property;
    }

    /** What the user must do. Each {@link #refusal} ends with it. */
    public String step() {
        return step;
    }

    /** Whether this value fails the start. */
    public boolean refuses(String value) {
        return !value.isBlank() && !harmlessValues.matcher(value.strip()).matches();
    }

    /**
     * Returns the error for a configuration, or null if the application may start.
     *
     * @param configuration returns the value for one spelling of a name; null or blank if there is none
     */
    public @Nullable String refusal(Function<String, @Nullable String> configuration) {
        for (String spelling : spellings()) {
            String value = configuration.apply(spelling);
            if (value != null && !value.isBlank()) {
                return refuses(value)
                        ? "The setting " + property + "=" + value.strip() + " was removed. " + cause + " " + step
                        : null;
            }
        }
        return null;
    }

    /** The spellings that Spring Boot accepts. The canonical one is first, because Spring Boot resolves it with the right precedence. */
    private List<String> spellings() {
        String camelCase =
                DASH.matcher(property).replaceAll(dash -> dash.group(1).toUpperCase(Locale.ROOT));
        return List.of(property, camelCase, property.replace("-", ""), property.replace('-', '_'));
    }

    /**
     * Checks the only sources of a program without Spring.
     *
     * @throws IllegalStateException if they hold a value that is refused
     */
    void check(Properties system, Map<String, String> environment) {
        String refusal = refusal(name -> system.getProperty(
                name, environment.get(name.toUpperCase(Locale.ROOT).replace('.', '_'))));
        if (refusal != null) {
            throw new IllegalStateException(refusal);
        }
    }
}
