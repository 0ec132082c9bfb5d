package io.raftify.replication;

import org.jspecify.annotations.Nullable;

/**
 * A command was applied and threw an exception that cannot be rebuilt here: its class is unknown to this caller, has no
 * usable constructor, is a checked exception the method does not declare, or an error such as a stack overflow. The command counts as applied.
 *
 * <p>It also replaces an exception whose fields cannot be serialized, or would change in serialization. Examples are an
 * entity with a cycle, more than 64 KB of fields, and a message that depends on a transient field. A
 * {@code ResponseStatusException} or another {@code ErrorResponseException} is rebuilt with its status, headers and
 * problem detail. For that, its extra properties and message arguments must be strings, booleans, {@code Integer},
 * {@code Long}, {@code BigDecimal} or {@code UUID}.
 *
 * <p>Format level 4 stores fewer fields of an exception than level 5. For example, it lacks a field whose type is the application's
 * own interface, so a retry or a caller on a standby gets this exception. A retry also gets it for an exception that was stored below
 * level 3 with a field such as a sealed type or an HTTP status.
 */
public final class RemoteCommandException extends RuntimeException {

    private static final long serialVersionUID = 1305524032186214833L;

    private final String command;
    private final String originalType;
    private final @Nullable String originalMessage;

    /**
     * Creates the exception; the accessors describe the parameters.
     *
     * @since 0.1.0
     */
    public RemoteCommandException(
            String command, String originalType, @Nullable String originalMessage, @Nullable Throwable cause) {
        super(
                "Command '" + command + "' threw " + originalType
                        + (originalMessage != null ? ": " + originalMessage : ""),
                cause);
        this.command = command;
        this.originalType = originalType;
        this.originalMessage = originalMessage;
    }

    /** The command's name. */
    public String command() {
        return command;
    }

    /** Class name of the exception the command threw. */
    public String originalType() {
        return originalType;
    }

    /** Message of the exception the command threw. */
    public @Nullable String originalMessage() {
        return originalMessage;
    }
}
