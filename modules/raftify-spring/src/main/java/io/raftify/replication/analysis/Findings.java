package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.replication.analysis.CallGraph.Signature;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Collects the findings in the code that all commands, or all queries, run, except where {@code @Deterministic} suppresses them. */
@NullMarked
final class Findings {

    private final Reach reach;
    private final OwnCode own;
    private final IdleTasks idleTasks;
    private final List<Finding> found;
    private final Map<Deterministic.Kind, List<Site>> sites = new EnumMap<>(Deterministic.Kind.class);

    private final Map<Deterministic.Kind, Function<Site, Optional<Signature>>> commands =
            new EnumMap<>(Deterministic.Kind.class);

    /** @param found receives the findings */
    Findings(Reach reach, List<Finding> found) {
        this.reach = reach;
        this.own = new OwnCode(reach);
        this.idleTasks = new IdleTasks(reach);
        this.found = found;
    }

    OwnCode own() {
        return own;
    }

    /** Adds a finding that does not fail a start with {@code check=fail}. */
    void add(Cause cause, Site site, String detail) {
        add(cause, site, detail, false);
    }

    void add(Cause cause, Site site, String detail, boolean basic) {
        Finding.Place place = placeOf(site, cause.kind());
        if (place != null) {
            sites.computeIfAbsent(cause.kind(), none -> new ArrayList<>()).add(site);
            found.add(new Finding(place, SpecialCall.problem(cause, site, detail), gradeOf(cause, basic)));
        }
    }

    private static Finding.Grade gradeOf(Cause cause, boolean basic) {
        if (cause == Cause.BUILD_SETTING) {
            return basic ? Finding.Grade.DIRECT_ADVICE : Finding.Grade.ADVICE;
        }
        return basic ? Finding.Grade.DIRECT : Finding.Grade.INDIRECT;
    }

    /** Adds a finding that fails no start, and does not change how the command is applied. */
    void advise(Cause cause, Site site, String detail) {
        Finding.Place place = placeOf(site, cause.kind());
        if (place != null) {
            found.add(new Finding(place, cause.problem(detail), Finding.Grade.ADVICE));
        }
    }

    /** Gives advice about one of the commands that run the instruction. The caller has checked for {@code @Deterministic}. */
    void advise(Cause cause, Site site, Signature command, String detail) {
        found.add(new Finding(placeOf(site, command), cause.problem(detail), Finding.Grade.ADVICE));
    }

    /** Gives advice if a command runs the call, and only {@code @Deterministic} on the constructor of a value hides that. */
    void adviseIfCreatedByCommand(Cause cause, Call call, String detail) {
        Signature command = commandTo(call, cause.kind()).orElse(null);
        if (command != null && !neverRuns(call)) {
            Finding.Problem problem = cause.problem(detail)
                    .withHint(
                            "@Deterministic on a constructor does not cover a command that creates the object. If that is harmless, mark the method that creates it.");
            found.add(new Finding(placeOf(call, command), problem, Finding.Grade.ADVICE));
        }
    }

    private boolean neverRuns(Site site) {
        return KotlinDefaults.isNeverEvaluated(reach, site) || idleTasks.neverRuns(site);
    }

    private Optional<Signature> commandTo(Site site, Deterministic.Kind kind) {
        Predicate<Code> suppresses = code -> code.isReviewed(kind)
                && !(code.name().equals("<init>") && reach.state().isOfABeanOrValue(code));
        return commands.computeIfAbsent(kind, unused -> reach.entriesTo(Signature::virtual, suppresses))
                .apply(site);
    }

    /** Null if findings of that kind are suppressed there. */
    Finding.@Nullable Place placeOf(Site site, Deterministic.Kind kind) {
        Signature entry = reach.entryTo(site, kind);
        if (entry == null || neverRuns(site)) {
            return null;
        }
        // Deserialization may overwrite a time or an id, so a command that keeps it is the one to name.
        boolean varies = kind == Deterministic.Kind.CLOCK || kind == Deterministic.Kind.RANDOM;
        return placeOf(site, varies && !entry.virtual() ? commandTo(site, kind).orElse(entry) : entry);
    }

    private Finding.Place placeOf(Site site, Signature entry) {
        Code method = site.code();
        boolean ofBean = reach.state().isOfABean(method);
        String owner = entry.owner().getSimpleName();
        String name = entry.name().startsWith("<")
                ? "every member that rebuilds an object of " + owner + " from the log or a snapshot"
                : owner + "." + entry.name() + Code.parameters(entry.descriptor());
        boolean isEntry = ofBean && method.signature().equals(entry.name() + entry.descriptor());
        return new Finding.Place(
                reach.state().beanOf(entry),
                site.place(),
                method.describe(ofBean || site.place().startsWith(method.className() + ".")),
                isEntry ? null : name);
    }

    /** The instructions with a finding so far. */
    Map<Deterministic.Kind, List<Site>> sites() {
        return sites;
    }
}
