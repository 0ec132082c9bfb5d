package io.raftify.autoconfigure;

import io.raftify.internal.DirectoryPath;
import java.io.File;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Interprets {@code raftify.data-dir}. A directory that already holds data under the literal name stays in use. */
final class DataDirProperty {

    static final String NAME = "raftify.data-dir";

    private static final Logger log = LoggerFactory.getLogger(DataDirProperty.class);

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
        DirectoryPath path = DirectoryPath.parse(NAME, typed, values.get("user.home"));
        String meant = path.meant();
        ConfigurationException problem = problem(subject, path);
        if (problem == null && meant.equals(typed)) {
            return;
        }
        if (DirectoryPath.holdsData(typed)) {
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

    private static @Nullable ConfigurationException problem(String subject, DirectoryPath path) {
        String unresolved = PropertyValues.unresolved(NAME, path.meant());
        if (unresolved != null) {
            return ConfigurationException.unsetVariable(unresolved);
        }
        DirectoryPath.Problem problem = path.problem();
        return problem == null ? null : new ConfigurationException(subject + problem.cause(), problem.action());
    }
}
