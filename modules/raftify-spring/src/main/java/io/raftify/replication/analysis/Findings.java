package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.asm.Type;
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
    private final boolean onlyCommon;
    private final Map<Deterministic.Kind, List<Site>> sites = new EnumMap<>(Deterministic.Kind.class);

    private final Map<Deterministic.Kind, Function<Site, Optional<Signature>>> commands =
            new EnumMap<>(Deterministic.Kind.class);

    /** @param found receives the findings */
    Findings(Reach reach, List<Finding> found) {
        this(reach, found, false);
    }

    private Findings(Reach reach, List<Finding> found, boolean onlyCommon) {
        this.reach = reach;
        this.own = new OwnCode(reach);
        this.idleTasks = new IdleTasks(reach);
        this.found = found;
        this.onlyCommon = onlyCommon;
    }

    /** An initializer rarely decides what a command does, so only the common mistakes count there. */
    static Findings ofInitializers(Reach reach, List<Finding> found) {
        return new Findings(reach, found, true);
    }

    OwnCode own() {
        return own;
    }

    void add(Cause cause, Site site, String detail) {
        add(cause, site, detail, false);
    }

    /** @param common whether it is a well-known mistake in {@link OwnCode} */
    void add(Cause cause, Site site, String detail, boolean common) {
        Finding.Place place = common || !onlyCommon ? placeOf(site, cause.kind()) : null;
        if (place != null) {
            add(site, new Finding(place, SpecialCall.problem(cause, site, detail)));
        }
    }

    /** Adds a finding about one of the commands that run the instruction. The caller has checked the methods on the way. */
    void add(Cause cause, Site site, Signature command, String detail) {
        if (!Reviews.cover(command.owner(), cause.kind())) {
            add(site, new Finding(placeOf(site, command), cause.problem(detail)));
        }
    }

    /** Adds a finding if a command runs the call, and only {@code @Deterministic} for the constructor of a value hides that. */
    void addIfCreatedByCommand(Cause cause, Call call, String detail) {
        Signature command = commandTo(call, cause.kind()).orElse(null);
        if (command != null && !neverRuns(call)) {
            Finding.Problem problem = cause.problem(detail)
                    .withHint(
                            "@Deterministic on a constructor, its class or a field does not cover a command that creates the object. If that is harmless, mark the method that creates it.");
            add(call, new Finding(placeOf(call, command), problem));
        }
    }

    private void add(Site site, Finding finding) {
        sites.computeIfAbsent(finding.problem().kind(), none -> new ArrayList<>())
                .add(site);
        found.add(finding);
    }

    private boolean neverRuns(Site site) {
        return KotlinDefaults.isNeverEvaluated(reach, site) || idleTasks.neverRuns(site);
    }

    private Optional<Signature> commandTo(Site site, Deterministic.Kind kind) {
        Predicate<Code> suppresses = code -> reach.isReviewed(code, kind)
                && !(code.name().equals("<init>") && reach.state().isOfABeanOrValue(code));
        Predicate<Signature> isCommand = entry -> entry.virtual() && !Reviews.cover(entry.owner(), kind);
        return commands.computeIfAbsent(kind, unused -> reach.entriesTo(isCommand, suppresses))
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

    /** The place of an instruction that runs outside the commands. The finding is listed under the replicated bean. */
    static Finding.Place placeOf(Class<?> bean, Site site, Signature entry) {
        Code method = site.code();
        boolean isEntry = method.signature().equals(entry.name() + entry.descriptor())
                && method.owner().name.equals(Type.getInternalName(entry.owner()));
        return new Finding.Place(
                bean,
                site.place(),
                method.describe(false),
                isEntry
                        ? null
                        : entry.owner().getSimpleName() + "." + entry.name() + Code.parameters(entry.descriptor()));
    }

    /** The instructions with a finding so far. */
    Map<Deterministic.Kind, List<Site>> sites() {
        return sites;
    }
}
