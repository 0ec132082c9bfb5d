package io.raftify.replication.encoding;

import java.lang.reflect.Type;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.zone.ZoneRulesProvider;
import java.util.Collection;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.exc.MismatchedInputException;

/**
 * The time zones and currencies that a Java runtime knows. They are written by name, and each JDK comes with its own list: a
 * member with an older one cannot read a value that a newer one wrote.
 */
public final class JavaNames {

    private static final Set<Class<?>> TYPES = Set.of(ZoneId.class, ZonedDateTime.class, Currency.class);

    private JavaNames() {}

    /** Those known here, and which time-zone data this runtime has: with other rules, the same zone has another local time. */
    public static SortedSet<String> known() {
        SortedSet<String> names = new TreeSet<>(ZoneId.getAvailableZoneIds());
        Currency.getAvailableCurrencies().forEach(currency -> names.add(currency.getCurrencyCode()));
        names.add("time-zone data " + ZoneRulesProvider.getVersions("UTC").lastKey());
        return names;
    }

    /** Whether a value could not be read since this runtime does not know what it names. */
    public static boolean areUnknownIn(@Nullable Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof MismatchedInputException mismatch && TYPES.contains(mismatch.getTargetType())) {
                return true;
            }
        }
        return false;
    }

    /**
     * One of these names in what was written of a call; null if there is none.
     *
     * @param types of the arguments; a text is no name where none of them has zones or currencies
     */
    public static @Nullable String find(Collection<String> names, List<Type> types, JsonNode written) {
        String words = WrittenForms.ofArguments(types);
        boolean possible = TYPES.stream().anyMatch(type -> words.contains(type.getName()));
        return possible ? find(names, written) : null;
    }

    private static @Nullable String find(Collection<String> names, JsonNode written) {
        if (written.isString()) {
            return named(names, written.stringValue());
        }
        for (Map.Entry<String, JsonNode> field : written.properties()) {
            String key = named(names, field.getKey());
            if (key != null) {
                return key;
            }
        }
        for (JsonNode part : written) {
            String found = find(names, part);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private static @Nullable String named(Collection<String> names, String text) {
        // A ZonedDateTime ends in the name of its zone: 2026-07-01T09:00+09:00[Asia/Tokyo].
        int bracket = text.endsWith("]") ? text.lastIndexOf('[') : -1;
        String name = bracket < 0 ? text : text.substring(bracket + 1, text.length() - 1);
        return names.contains(name) ? name : null;
    }
}
