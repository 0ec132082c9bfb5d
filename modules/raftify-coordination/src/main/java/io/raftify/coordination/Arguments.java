package io.raftify.coordination;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates arguments at the caller, before they reach the log. */
final class Arguments {

    static final int MAX_NAME_LENGTH = 512;

    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]");

    private Arguments() {}

    static String name(String description, String name) {
        return text(description, name, MAX_NAME_LENGTH);
    }

    /** A name for a message. Names often come from requests, and their line breaks must not reach the log. */
    static String printable(String name) {
        return UNPRINTABLE.matcher(name).replaceAll("?");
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
