package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.FieldNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.Entry.Kind;
import io.raftify.replication.analysis.Inspection.Refusal;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the methods that read a bean's replicated state although they are neither commands nor queries, such as getters. */
final class StateAccessors {

    private static final Pattern ADD = Pattern.compile("java/util/\\S+ (add|put|offer|push)");

    private static final Pattern READS_STORED_MAP = Pattern.compile("io/raftify/replication/StoredMap (?!index)");
    private static final String ONLY_ON_MEMBERS = "Lio/raftify/\\S+/(LeaderEffect|LeaderOnly);";

    private final Program program;
    private final List<Entry> entries;

    /** The fields that a bean uses to write its state itself. */
    private final Set<FieldNode> streamed;

    /** The fields that can hold mutable state, including those that hold a view of it. */
    private final Set<FieldNode> state;

    /** Those of them that get their value from a method which was not read, and which may return a copy. */
    private final Set<FieldNode> possibleViews;

    StateAccessors(Program program, List<Entry> entries) {
        this.program = program;
        this.entries = entries;
        this.streamed = fieldsUsedBy(entry -> program.classes().isOfOwnForm(entry.code()));
        this.state = fieldsUsedBy(entry -> true);
        state.removeIf(field -> isScalar(field) || !(streamed.contains(field) || BeanClasses.isState(field)));
        Set<FieldNode> views = viewsThrough(call -> true);
        this.possibleViews = new HashSet<>(views);
        possibleViews.removeAll(state);
        possibleViews.removeAll(viewsThrough(this::isKnownToReturnViews));
        state.addAll(views);
    }

    /** The fields that are assigned a value which the accepted calls make from the state. */
    private Set<FieldNode> viewsThrough(Predicate<Call> through) {
        return program.codes().stream()
                .flatMap(code -> code.sites().stream())
                .filter(site -> site.opcode() == Opcodes.PUTFIELD && program.ownField(site) != null)
                .filter(site -> fieldsBehind(site.operand(0), through).anyMatch(state::contains))
                .map(program::ownField)
                .collect(Collectors.toSet());
    }

    private boolean isKnownToReturnViews(Call call) {
        return program.classes().isLibrary(call.owner()) || call.is(READS_STORED_MAP);
    }

    Set<String> possibleViewNames() {
        return possibleViews.stream().map(field -> field.name).collect(Collectors.toSet());
    }

    Set<String> fieldNames() {
        return state.stream().map(field -> field.name).collect(Collectors.toSet());
    }

    Set<Method> methods() {
        return entries.stream()
                .filter(entry -> entry.kind() == Kind.PLAIN)
                .filter(entry -> entry.fields().anyMatch(state::contains))
                .filter(entry -> !keepsItsResult(entry.code()))
                .map(entry -> program.classes().method(entry.code()))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    /** A field of a bean that writes its state itself counts if commands use it too. */
    @Nullable Refusal readOnClients(Report report) {
        Set<FieldNode> written = fieldsUsedBy(entry -> entry.kind() == Kind.COMMAND);
        written.retainAll(streamed);
        for (Entry entry :
                entries.stream().filter(StateAccessors::runsOnClients).toList()) {
            for (Site site : entry.reached().stream()
                    .flatMap(code -> code.sites().stream())
                    .toList()) {
                FieldNode field = site.opcode() == Opcodes.GETFIELD ? program.ownField(site) : null;
                if (field != null && (LocalRule.isStateOrIndex(field) || written.contains(field))) {
                    return report.refusal(
                            entry,
                            site,
                            " reads the replicated field '" + field.name + "'",
                            "outside a query. A client has no state, so it would read the initial value.",
                            "Make the method a @ReplicatedQuery; or private, if only commands and queries call it.");
                }
            }
        }
        return null;
    }

    private static boolean runsOnClients(Entry entry) {
        return entry.kind() == Kind.PLAIN
                && !entry.decidesNothing()
                && !BeanClasses.isAnnotated(entry.code().annotations(), ONLY_ON_MEMBERS);
    }

    private static boolean isScalar(FieldNode field) {
        return field.desc.length() == 1 || field.desc.equals("Ljava/lang/String;");
    }

    /** Whether it returns a new object that it also puts into an unreplicated collection, as a method that registers a subscriber does. */
    private boolean keepsItsResult(Code code) {
        return code.results()
                .flatMap(value -> value.insns.stream())
                .allMatch(result -> result.getOpcode() == Opcodes.NEW
                        && code.calls()
                                .filter(call -> call.is(ADD)
                                        && call.passed().stream().anyMatch(passed -> passed.insns.contains(result)))
                                .anyMatch(call -> fieldsBehind(call.receiver(), any -> true)
                                        .anyMatch(field -> !state.contains(field))));
    }

    private Stream<FieldNode> fieldsBehind(SourceValue value, Predicate<Call> through) {
        return program.ownFields(program.origins(
                value, site -> site instanceof Call call && through.test(call) ? call.arguments() : null));
    }

    private Set<FieldNode> fieldsUsedBy(Predicate<Entry> filter) {
        return entries.stream().filter(filter).flatMap(Entry::fields).collect(Collectors.toCollection(HashSet::new));
    }
}
