package io.raftify.replication.bytecode;

import io.raftify.replication.bytecode.Entry.Kind;
import io.raftify.replication.bytecode.Inspection.Refusal;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Collects what the rules say: one finding of a kind on a line, and none in code that a person has reviewed. */
final class Report {

    private final Program program;
    private final Map<Code, List<Entry>> entries = new HashMap<>();
    private final Set<Refusal> refusals = new LinkedHashSet<>();
    private final Map<String, String> findings = new LinkedHashMap<>();
    private final Set<Method> doubtfulCommands = new LinkedHashSet<>();

    Report(Program program) {
        this.program = program;
        for (Entry entry : Entry.of(program)) {
            entry.reached()
                    .forEach(code -> entries.computeIfAbsent(code, none -> new ArrayList<>())
                            .add(entry));
        }
    }

    /** The ways by which calls from outside get there. */
    Stream<Entry> entriesTo(Site site) {
        return entries.getOrDefault(site.code(), List.of()).stream();
    }

    /** @param when what the method must be a part of for it to matter */
    void find(Set<Kind> when, Cause cause, Site site, String detail) {
        Code code = site.code();
        for (Entry entry : entries.getOrDefault(code, List.of())) {
            if (when.contains(entry.kind()) && entry.reachesUnreviewed(code)) {
                add(cause, site, detail);
                Method method = program.classes().method(entry.code());
                if (entry.kind() == Kind.COMMAND && method != null) {
                    doubtfulCommands.add(method);
                }
            }
        }
    }

    /** Adds a finding that holds whoever calls the method. */
    void add(Cause cause, Site site, String detail) {
        findings.putIfAbsent(
                Findings.keyOf(cause, site),
                site.place() + ", " + site.code().describe() + " " + cause.describe(detail));
    }

    /** @param what the method does there, by itself or through others */
    void refuse(Entry entry, Site site, String what, String consequence, String remedy) {
        Code code = entry.code();
        String problem =
                code.describe() + what + entry.through(site.code()) + " (" + site.place() + "), " + consequence;
        refuse(code, site, problem, remedy);
    }

    void refuse(Code code, Site site, String problem, String remedy) {
        refusals.add(new Refusal(program.classes().method(code), site.place(), problem, remedy));
    }

    Inspection inspection(Map<String, String> tasks) {
        return new Inspection(
                List.copyOf(refusals),
                findings,
                Set.copyOf(doubtfulCommands),
                tasks,
                program.classes().unread());
    }
}
