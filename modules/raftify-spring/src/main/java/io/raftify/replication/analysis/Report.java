package io.raftify.replication.analysis;

import io.raftify.replication.analysis.Entry.Kind;
import io.raftify.replication.analysis.Inspection.Refusal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/** Collects what the rules say of one bean, with no finding in code that a person has reviewed. */
final class Report {

    private final Program program;
    private final MultiValueMap<Code, Entry> entries = new LinkedMultiValueMap<>();
    private final Set<Refusal> refusals = new LinkedHashSet<>();
    private final Set<String> refused = new HashSet<>();
    private final List<Finding> findings = new ArrayList<>();

    Report(Program program, List<Entry> all) {
        this.program = program;
        all.forEach(entry -> entry.reached().forEach(code -> entries.add(code, entry)));
    }

    /** The ways by which calls from outside get there. */
    Stream<Entry> entriesTo(Site site) {
        return entries.getOrDefault(site.code(), List.of()).stream();
    }

    /** @param when what the method must be a part of for it to matter */
    void find(Set<Kind> when, Cause cause, Site site, String detail) {
        if (entriesTo(site)
                .anyMatch(entry -> when.contains(entry.kind())
                        && !(cause == Cause.LOCAL_READ && entry.decidesNothing())
                        && entry.reachesUnreviewed(site.code(), cause.kind()))) {
            add(cause, site, detail);
        }
    }

    /** Adds a finding that holds whoever calls the method. */
    void add(Cause cause, Site site, String detail) {
        BeanClasses classes = program.classes();
        if (!site.code().isReviewed(cause.kind()) && !Reviews.cover(classes.bean(), cause.kind())) {
            Finding.Place place = new Finding.Place(classes.bean(), site.place(), classes.describe(site.code()), null);
            findings.add(new Finding(place, cause.problem(detail)));
        }
    }

    /** @param what the method does there, by itself or through others */
    Refusal refusal(Entry entry, Site site, String what, String consequence, String remedy) {
        String problem = entry.code().describe(true) + what + entry.through(site.code()) + " (" + site.place() + "), "
                + consequence;
        return new Refusal(program.classes().method(entry.code()), site.place(), problem, remedy);
    }

    void refuse(Entry entry, Site site, String what, String consequence, String remedy) {
        refused.add(entry.code().describe(true));
        refusals.add(refusal(entry, site, what, consequence, remedy));
    }

    void refuse(Code code, Site site, String problem, String remedy) {
        refusals.add(new Refusal(program.classes().method(code), site.place(), problem, remedy));
    }

    List<Refusal> refusals() {
        return List.copyOf(refusals);
    }

    List<Finding> findings() {
        // The refusal of a method already says what to do about its reads.
        return findings.stream()
                .filter(finding -> !refused.contains(finding.place().method()))
                .toList();
    }
}
