package io.raftify.replication.encoding;

import io.raftify.replication.types.TypeFold;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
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

    private static final TypeFold<Boolean> HOLDS_NAMES =
            TypeFold.any(ValueType::partTypes, type -> TYPES.contains(type.raw()));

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
        boolean possible = types.stream().map(ValueType::of).anyMatch(HOLDS_NAMES::apply);
        return possible ? find(names, written) : null;
    }

    private static @Nullable String find(Collection<String> names, JsonNode written) {
        if (written.isBinary()) {
            // An object graph holds the name as a short CBOR text, or in the brackets of a ZonedDateTime.
            String bytes = new String(written.binaryValue(), StandardCharsets.ISO_8859_1);
            return names.stream()
                    .filter(name -> bytes.contains("[" + name + "]")
                            || bytes.contains(
                                    (char) (name.length() < 24 ? 0x60 + name.length() : name.length()) + name))
                    .findFirst()
                    .orElse(null);
        }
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
