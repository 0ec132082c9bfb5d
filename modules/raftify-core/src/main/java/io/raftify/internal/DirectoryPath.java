package io.raftify.internal;

import java.io.File;
import java.net.URI;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The value of a property that names a local directory.
 *
 * @param meant the path, with {@code ~} and {@code file:} resolved
 * @param problem why it names no directory; null if it does
 */
public record DirectoryPath(String meant, @Nullable Problem problem) {

    /** The cause continues a sentence that quotes the value. The action is a sentence. */
    public record Problem(String cause, String action) {}

    /** The variable syntax of shells, Kubernetes, Windows, Helm and Maven. */
    private static final Pattern FOREIGN_VARIABLE =
            Pattern.compile("(?<!\\w)\\$[A-Za-z_]\\w*|\\$\\(\\w+\\)|%[A-Za-z_]\\w{2,}%|\\{\\{.+?}}|(?<!\\w)@[\\w.-]+@");

    public static DirectoryPath parse(String property, String typed, String home) {
        String meant = expand(unquote(typed), home);
        return new DirectoryPath(meant, findProblem(property, meant));
    }

    /** Removes the surrounding spaces and quotes that properties files and environment files leave in a value. */
    public static String unquote(String value) {
        return value.replaceAll("^[\\h\\v]+|[\\h\\v]+$", "").replaceFirst("(?s)^([\"'])(.*)\\1$", "$2");
    }

    /** An unreadable directory counts as holding data. */
    public static boolean holdsData(String path) {
        File directory = new File(path);
        String[] files = directory.list();
        return files == null ? directory.isDirectory() : files.length > 0;
    }

    private static String expand(String path, String home) {
        if (path.matches("~([/\\\\].*)?") && new File(home).isAbsolute()) {
            return home + path.substring(1);
        }
        if (path.startsWith("file:/")) {
            try {
                return Path.of(URI.create(path.replace(" ", "%20"))).toString();
            } catch (IllegalArgumentException notLocal) {
                return path;
            }
        }
        return path.replaceFirst("^file:", "");
    }

    private static @Nullable Problem findProblem(String property, String path) {
        Matcher variable = FOREIGN_VARIABLE.matcher(path);
        if (variable.find()) {
            return new Problem(
                    "but " + variable.group() + " was not expanded.",
                    "Write the variable as ${" + variable.group().replaceAll("\\W", "") + "}.");
        }
        if (path.chars().anyMatch(Character::isISOControl)) {
            return new Problem(
                    "which contains a control character.",
                    "Use forward slashes in '" + property + "': a backslash starts an escape sequence.");
        }
        if (path.matches("(~|file:|classpath:|\\w{2,}://|.*\\$\\{).*")) {
            return new Problem(
                    "which cannot be resolved to a local directory.", "Set '" + property + "' to an absolute path.");
        }
        return null;
    }
}
