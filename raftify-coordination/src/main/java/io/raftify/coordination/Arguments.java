package io.raftify.coordination;

import org.jspecify.annotations.Nullable;

/** Validates arguments at the caller, before they reach the log. */
final class Arguments {

    static final int MAX_NAME_LENGTH = 512;

    private Arguments() {}

    static String name(String description, String name) {
        return text(description, name, MAX_NAME_LENGTH);
    }

    static String text(String description, @Nullable String text, int maxLength) {
        if (text == null) {
            throw new IllegalArgumentException("The " + description + " must not be null.");
        }
        if (text.length() > maxLength) {
            throw new IllegalArgumentException("The " + description + " has " + text.length()
                    + " characters, and the limit is " + maxLength + ". Use a shorter one.");
        }
        return text;
    }
}
