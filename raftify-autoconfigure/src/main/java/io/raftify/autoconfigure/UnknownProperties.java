package io.raftify.autoconfigure;

import io.raftify.check.AdvisoryCheck;
import io.raftify.client.RemovedProperty;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Finds misspelled and misplaced keys, each with the nearest known one. Shows no values, which may be secrets. */
final class UnknownProperties {

    private static final Logger log = LoggerFactory.getLogger(UnknownProperties.class);

    private static final String PREFIX = "raftify";
    private static final String CLIENT = "raftify.client";
    private static final String COORDINATION = "raftify.coordination.";

    /** The variables of the CLI, and those that Kubernetes sets for a service whose name starts with the prefix. */
    private static final Pattern OTHER_VARIABLES = Pattern.compile(
            "raftify(\\[\\d+])?\\.(at|user|token|service|opts|debug|(.*\\.)?(service\\.(host|port.*)|port\\[.*))");

    private final List<KnownProperty> known;
    private final PropertyValues values;

    UnknownProperties(List<KnownProperty> known, PropertyValues values) {
        this.known = known;
        this.values = values;
    }

    /** Throws a {@link ConfigurationException} that names all unknown keys under the prefix. Warns of those that may be meant for others. */
    void check() {
        List<String> refused = new ArrayList<>();
        if (!known.isEmpty()) {
            AdvisoryCheck.run("the names of the properties", () -> find(refused));
        }
        if (!refused.isEmpty()) {
            throw new ConfigurationException(
                    String.join(System.lineSeparator(), refused),
                    "Correct or remove each of these properties. If one is your own, move it out of 'raftify'.");
        }
    }

    private void find(List<String> refused) {
        for (ConfigurationPropertySource source : values.sources()) {
            if (source instanceof IterableConfigurationPropertySource names) {
                boolean variables = source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
                for (ConfigurationPropertyName name : names) {
                    ConfigurationProperty property =
                            isSuspect(name, variables) ? source.getConfigurationProperty(name) : null;
                    if (property != null && !isHarmless(property, variables) && !failsTheStart(property)) {
                        String subject = "The property '" + name + "' (" + property.getOrigin() + ") is unknown";
                        if (variables || mayBeMeantForOthers(name)) {
                            log.warn("{} and ignored. {}", subject, advice(property));
                        } else {
                            refused.add(subject + ". " + advice(property));
                        }
                    }
                }
            }
        }
    }

    /** A key outside the prefix may be the application's own. A shared file may configure a module that this application lacks. */
    private boolean mayBeMeantForOthers(ConfigurationPropertyName name) {
        return !name.getElement(0, Form.UNIFORM).equals(PREFIX)
                || (name.toString().startsWith(COORDINATION)
                        && known.stream()
                                .noneMatch(each -> each.name().toString().startsWith(COORDINATION)));
    }

    private boolean isSuspect(ConfigurationPropertyName name, boolean variables) {
        if (name.isEmpty()) {
            return false;
        }
        return name.getElement(0, Form.UNIFORM).equals(PREFIX)
                ? !isKnown(name, variables)
                : withCorrectPrefix(name) != null;
    }

    private boolean isKnown(ConfigurationPropertyName name, boolean variables) {
        return known.stream()
                .anyMatch(each -> covers(each, each.name(), name)
                        || (variables
                                && covers(
                                        each,
                                        ConfigurationPropertyName.of(
                                                each.name().toString().replace('-', '.')),
                                        name)));
    }

    private static boolean covers(
            KnownProperty property, ConfigurationPropertyName spelling, ConfigurationPropertyName name) {
        return spelling.equals(name) || (property.hasElements() && spelling.isAncestorOf(name));
    }

    private boolean failsTheStart(ConfigurationProperty property) {
        return removed(property.getName())
                .filter(removed -> removed.refuses(values.resolve(property.getValue())))
                .isPresent();
    }

    private static Optional<RemovedProperty> removed(ConfigurationPropertyName name) {
        return Stream.of(RemovedProperty.values())
                .filter(removed -> flat(removed.property()).equals(flat(name.toString())))
                .findFirst();
    }

    /** An empty YAML section, a setting of tests, another program's variable, or a key that a known property refers to. */
    private boolean isHarmless(ConfigurationProperty property, boolean variables) {
        ConfigurationPropertyName name = property.getName();
        String value = property.getValue().toString();
        return name.toString().startsWith("raftify.test.")
                || (variables && (OTHER_VARIABLES.matcher(name.toString()).matches() || value.startsWith("tcp://")))
                || known.stream()
                        .anyMatch(each -> (value.matches("|\\{}") && name.isAncestorOf(each.name()))
                                || flat(values.raw(each.name().toString()))
                                        .matches(".*\\$\\{" + Pattern.quote(flat(name.toString())) + "[:}].*"));
    }

    /** Recognizes a known key under a misspelled prefix, or indented under another section. */
    private @Nullable ConfigurationPropertyName withCorrectPrefix(ConfigurationPropertyName name) {
        for (int i = 0; i < name.getNumberOfElements() - 1; i++) {
            String element = name.getElement(i, Form.UNIFORM);
            if (element.equals(PREFIX) || (i == 0 && (element.equals("raft") || distance(element, PREFIX) <= 2))) {
                ConfigurationPropertyName corrected =
                        ConfigurationPropertyName.of(PREFIX).append(name.subName(i + 1));
                return isKnown(corrected, true) ? corrected : null;
            }
        }
        return null;
    }

    private String advice(ConfigurationProperty property) {
        ConfigurationPropertyName name = property.getName();
        if (removed(name).isPresent()) {
            return "It was removed, and its value only repeats the default behavior.";
        }
        ConfigurationPropertyName corrected = withCorrectPrefix(name);
        if (corrected != null && isKnown(corrected, false)) {
            return "Did you mean '" + corrected + "'?";
        }
        String last = name.getLastElement(Form.ORIGINAL);
        boolean ofClient = name.toString().startsWith(CLIENT)
                || !values.raw(CLIENT + ".members").isEmpty();
        if (!ofClient
                && property.getValue().toString().strip().matches(".+:(\\d+|\\$\\{.*})")
                && !last.matches("(?i).*(address|addr|url|listen)")) {
            boolean list = name.isLastElementIndexed() || last.matches("(?i)peers?|members|nodes");
            return "Did you mean '" + PeersProperty.NAME + (list ? "" : "." + last)
                    + "'? Check the indentation: a new cluster forms without this member.";
        }
        return known.stream()
                .map(KnownProperty::name)
                .filter(each -> ofClient || !each.toString().startsWith(CLIENT))
                .min(Comparator.comparingDouble(each -> dissimilarity(name, each)))
                .map(nearest -> "The nearest known property is '" + nearest + "'.")
                .orElse("");
    }

    /** The last element also counts by itself, so that a key in the wrong section is found. */
    private static double dissimilarity(ConfigurationPropertyName typed, ConfigurationPropertyName candidate) {
        double whole = relativeDistance(
                flat(typed.subName(1).toString()), flat(candidate.subName(1).toString()));
        double last = relativeDistance(typed.getLastElement(Form.UNIFORM), candidate.getLastElement(Form.UNIFORM));
        return whole == 0 || typed.isAncestorOf(candidate) ? whole : 2 * whole + last;
    }

    private static String flat(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[._-]", "");
    }

    private static double relativeDistance(String first, String second) {
        return (double) distance(first, second) / Math.max(first.length(), second.length());
    }

    /** The Levenshtein distance. */
    private static int distance(String first, String second) {
        int[] row = IntStream.rangeClosed(0, second.length()).toArray();
        for (int i = 0; i < first.length(); i++) {
            int diagonal = row[0];
            row[0] = i + 1;
            for (int j = 0; j < second.length(); j++) {
                int replaced = diagonal + (first.charAt(i) == second.charAt(j) ? 0 : 1);
                diagonal = row[j + 1];
                row[j + 1] = Math.min(replaced, Math.min(row[j], diagonal) + 1);
            }
        }
        return row[second.length()];
    }
}
