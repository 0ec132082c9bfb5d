package io.raftify.replication.bytecode;

import io.raftify.replication.bytecode.CallGraph.Signature;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Collects the findings of an application: one of a kind on a line, however many beans run that line. */
@NullMarked
final class Findings {

    private final Map<String, Finding> found = new LinkedHashMap<>();
    private final Set<String> cleared = new HashSet<>();
    private final Set<String> confirmed = new HashSet<>();
    private final Map<Class<?>, Class<?>> users = new HashMap<>();
    private final Map<Cause, List<Site>> sites = new EnumMap<>(Cause.class);

    static String keyOf(Cause cause, Site site) {
        Cause kind = switch (cause) {
            case UNREPLICATED_OBJECT -> Cause.UNREPLICATED_FIELD;
            case QUERY_WRITE -> Cause.LOCAL_CHANGE;
            default -> cause;
        };
        String owner = site.code().owner().name;
        return kind + " " + owner.substring(0, owner.lastIndexOf('/') + 1) + site.place();
    }

    void addBasic(Class<?> bean, Map<String, String> byKey) {
        byKey.forEach((key, text) -> found.putIfAbsent(key, new Finding(bean, text, true)));
    }

    void add(Reach reach, Cause cause, Site site, String detail) {
        Signature entry = reach.entryTo(site);
        if (entry != null) {
            sites.computeIfAbsent(cause, none -> new ArrayList<>()).add(site);
            confirmed.add(keyOf(cause, site));
            found.putIfAbsent(keyOf(cause, site), placeOf(entry, site).finding(cause.describe(detail)));
        }
    }

    /** Attributes the deserialization of each value class to a bean. */
    void attribute(Map<Class<?>, Class<?>> valueUsers) {
        users.putAll(valueUsers);
    }

    Finding.Place placeOf(Signature entry, Site site) {
        String owner = entry.owner().getSimpleName();
        return new Finding.Place(
                entry.virtual() ? entry.owner() : Objects.requireNonNull(users.get(entry.owner())),
                site.place() + ", " + site.code().describe(),
                !entry.name().equals("<init>")
                        ? owner + "." + entry.name() + Code.parameters(entry.descriptor())
                        : "the deserialization of " + owner);
    }

    /** Withdraws a basic finding that the whole application shows to be harmless. */
    void clear(Cause cause, Site site) {
        cleared.add(keyOf(cause, site));
    }

    List<Finding> unreplicatedWrites() {
        return found.entrySet().stream()
                .filter(each -> each.getKey().startsWith(Cause.UNREPLICATED_FIELD.name()))
                .map(Map.Entry::getValue)
                .toList();
    }

    List<Site> sitesOf(Cause... causes) {
        return Stream.of(causes)
                .flatMap(cause -> sites.getOrDefault(cause, List.of()).stream())
                .toList();
    }

    List<Finding> all() {
        return found.entrySet().stream()
                .filter(each -> confirmed.contains(each.getKey()) || !cleared.contains(each.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }
}
