package io.raftify.autoconfigure;

import java.io.File;
import java.net.URI;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Interprets {@code raftify.data-dir}. A directory that already holds data under the literal name stays in use. */
final class DataDirProperty {

    static final String NAME = "raftify.data-dir";

    private static final Logger log = LoggerFactory.getLogger(DataDirProperty.class);

    /** The variable syntax of shells, Kubernetes, Windows, Helm and Maven. */
    private static final Pattern FOREIGN_VARIABLE =
            Pattern.compile("(?<!\\w)\\$[A-Za-z_]\\w*|\\$\\(\\w+\\)|%[A-Za-z_]\\w{2,}%|\\{\\{.+?}}|(?<!\\w)@[\\w.-]+@");

    private static final Pattern LEADING_PLACEHOLDER = Pattern.compile("(\\$\\{[^:}]+})[/\\\\]");

    private DataDirProperty() {}

    static void normalize(PropertyValues values) {
        String typed = values.get(NAME);
        if (typed.isBlank()) {
            return;
        }
        String subject = "The property '" + NAME + "' is '" + typed + "', ";
        Matcher leading = LEADING_PLACEHOLDER.matcher(values.raw(NAME));
        if (leading.lookingAt() && values.resolve(leading.group(1)).isEmpty()) {
            log.warn("{}because {} is empty. Check that this is the intended volume.", subject, leading.group(1));
        }
        if (typed.contains(" #")) {
            log.warn("{}including the text after '#'. Put a comment on a line of its own.", subject);
        }
        String meant = expand(PropertyValues.unquote(typed), values.get("user.home"));
        ConfigurationException problem = problem(subject, meant);
        if (problem == null && meant.equals(typed)) {
            return;
        }
        if (holdsData(typed)) {
            log.warn(
                    "{} The member keeps using '{}', because its data is there. Stop it and move that directory before you change the setting.",
                    problem != null ? problem.getMessage() : subject + "which normally means '" + meant + "'.",
                    new File(typed).getAbsolutePath());
        } else if (problem != null) {
            throw problem;
        } else {
            values.set(NAME, meant);
        }
    }

    /** An unreadable directory counts as holding data. */
    private static boolean holdsData(String path) {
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

    private static @Nullable ConfigurationException problem(String subject, String path) {
        String unresolved = PropertyValues.unresolved(NAME, path);
        if (unresolved != null) {
            return ConfigurationException.unsetVariable(unresolved);
        }
        Matcher variable = FOREIGN_VARIABLE.matcher(path);
        if (variable.find()) {
            return new ConfigurationException(
                    subject + "but " + variable.group() + " was not expanded.",
                    "Write the variable as ${" + variable.group().replaceAll("\\W", "") + "}.");
        }
        if (path.chars().anyMatch(Character::isISOControl)) {
            return new ConfigurationException(
                    subject + "which contains a control character.",
                    "Use forward slashes in '" + NAME + "': a backslash starts an escape sequence.");
        }
        if (path.matches("(~|file:|classpath:|\\w{2,}://|.*\\$\\{).*")) {
            return new ConfigurationException(
                    subject + "which cannot be resolved to a local directory.",
                    "Set '" + NAME + "' to an absolute path.");
        }
        return null;
    }
}
