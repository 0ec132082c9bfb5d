package io.raftify.autoconfigure;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.unit.DataSize;

/** Normalizes single-valued properties by their type, and reports values that are unlikely to mean what was intended. */
final class ScalarProperties {

    private static final Logger log = LoggerFactory.getLogger(ScalarProperties.class);

    private ScalarProperties() {}

    static void normalize(KnownProperty property, PropertyValues values) {
        String name = property.name().toString();
        if (property.hasElements() || name.equals(DataDirProperty.NAME)) {
            return;
        }
        String typed = values.get(name);
        boolean alwaysBound = property.sourceType().startsWith(RaftifyProperties.class.getName());
        String unresolved = PropertyValues.unresolved(name, typed);
        if (unresolved != null) {
            if (alwaysBound && !property.is(String.class)) {
                throw ConfigurationException.unsetVariable(unresolved);
            }
            log.warn("{} Set it, or give it a default.", unresolved);
            return;
        }
        if (typed.isEmpty() || (property.is(String.class) && !alwaysBound)) {
            return; // The strings of other modules may be free text.
        }
        String value = PropertyValues.unquote(typed);
        if (property.is(Duration.class)) {
            warnWithoutUnit(name, value, "milliseconds", "s", "ms");
            value = Quantities.duration(value);
        } else if (property.is(DataSize.class)) {
            warnWithoutUnit(name, value, "bytes", "MB", "B");
            value = Quantities.size(value);
        } else if (property.is(Integer.class) || property.is(Long.class)) {
            value = Quantities.count(value);
        } else if (property.is(Boolean.class)
                && (name.endsWith(".enabled") || property.sourceType().isEmpty())) {
            // Conditions compare text. Accepting more spellings could open a port that is closed so far.
            if (!typed.matches("(?i)true|false|no|off|0")) {
                log.warn(
                        "The property '{}' is '{}', which may be treated as false. Write exactly true or false.",
                        name,
                        typed);
            }
            return;
        }
        if (!value.equals(typed)) {
            values.set(name, value);
        }
    }

    private static void warnWithoutUnit(String name, String value, String unit, String likely, String actual) {
        if (value.matches("\\+?0*[1-9]\\d*")) {
            log.warn(
                    "The property '{}' has no unit, so it means {} {}. Add the unit, as in '{}' or '{}'.",
                    name,
                    value,
                    unit,
                    value + likely,
                    value + actual);
        }
    }
}
