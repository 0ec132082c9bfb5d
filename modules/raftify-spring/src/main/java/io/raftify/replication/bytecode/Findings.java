package io.raftify.replication.bytecode;

import io.raftify.annotation.Deterministic;
import io.raftify.replication.bytecode.CallGraph.Signature;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Collects the findings in the code that commands and queries run, except where {@code @Deterministic} suppresses them. */
@NullMarked
final class Findings {

    private final StateFields state;
    private final List<Finding> found;
    private final Map<Cause, List<Site>> sites = new EnumMap<>(Cause.class);

    /** @param found receives the findings */
    Findings(StateFields state, List<Finding> found) {
        this.found = found;
        this.state = state;
    }

    /** Adds a finding that does not fail a start with {@code check=fail}. */
    void add(Reach reach, Cause cause, Site site, String detail) {
        add(reach, cause, site, detail, false);
    }

    void add(Reach reach, Cause cause, Site site, String detail, boolean basic) {
        Finding.Place place = placeOf(reach, site, cause.kind());
        if (place != null) {
            sites.computeIfAbsent(cause, none -> new ArrayList<>()).add(site);
            found.add(new Finding(place, cause.problem(detail), basic));
        }
    }

    /** Null if findings of that kind are suppressed there. */
    Finding.@Nullable Place placeOf(Reach reach, Site site, Deterministic.Kind kind) {
        Signature entry = reach.entryTo(site, kind);
        if (entry == null || KotlinDefaults.isNeverEvaluated(reach, site)) {
            return null;
        }
        Code method = site.code();
        boolean ofBean = state.isOfABean(method);
        String owner = entry.owner().getSimpleName();
        String name = entry.name().startsWith("<")
                ? "the deserialization of " + owner
                : owner + "." + entry.name() + Code.parameters(entry.descriptor());
        boolean isEntry = ofBean && method.signature().equals(entry.name() + entry.descriptor());
        return new Finding.Place(
                state.beanOf(entry),
                site.place(),
                method.describe(ofBean || site.place().startsWith(method.className() + ".")),
                isEntry ? null : name);
    }

    List<Site> sitesOf(Cause... causes) {
        return Stream.of(causes)
                .flatMap(cause -> sites.getOrDefault(cause, List.of()).stream())
                .toList();
    }
}
