package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.analysis.Summary.Argument;
import io.raftify.replication.analysis.Summary.Target;
import io.raftify.replication.analysis.Summary.Written;
import io.raftify.replication.bytecode.Classes;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Finds what one instruction writes, of all that a rollback undoes. An object that the code has just created does not count. */
@NullMarked
final class StateWrites {

    /** A method with more parts of arguments is summarized by the arguments alone, which bounds the work for recursive structures. */
    private static final int MAX_PARTS = 32;

    static final String JOURNAL = "io.raftify.replication.journal.Journal";

    private static final Pattern CHANGES_RAFTIFY =
            Pattern.compile("io/raftify/annotation/CommandContext (schedule|scheduleAt|cancel|publish)\\("
                    + "|io/raftify/replication/Bulk(Change|Import) (start|stop|replaceAll|removeIf|forEach|accept)\\(");

    /** These methods change nothing if they return false or null. */
    private static final Pattern REPORTS_CHANGE = Pattern.compile(
            "add|addAll|offer\\w*|remove\\w*|retainAll|poll\\w*|replace|computeIfPresent|compareAndSet|cancel|continueAfter");

    private static final Pattern ONLY_READS = Pattern.compile(
            "java/lang/(String|Boolean|Character|Integer|Long|Double|Math|StrictMath|Enum|Object|Record) (?!getChars|getBytes)"
                    + "|java/lang/(invoke/StringConcatFactory|runtime/\\w+) |java/(math|time)/|java/\\S+(Exception|Error) <init>"
                    + "|java/util/(Optional\\w*|Objects|UUID|stream/\\w*Stream) |java/util/\\w+ <init>"
                    + "|java/util/concurrent/CompletableFuture (completed|failed)|\\S+/(Log|Logger) |kotlin/jvm/internal/Intrinsics "
                    + "|(java/util/(?!function/)\\S+|io/raftify/replication/StoredMap) (get|getOrDefault|getKey|getValue|contains\\w*"
                    + "|size|isEmpty|iterator|hasNext|next|stream|values|keySet|entrySet|of|copyOf)\\(");

    private record Part(SourceValue object, List<String> path) {}

    private final Reach reach;
    private final Map<Part, Set<Target>> traced = new HashMap<>();
    private final Map<Field, Boolean> stateFields = new HashMap<>();
    private final Map<Code, Set<Argument>> parts = new HashMap<>();

    StateWrites(Reach reach) {
        this.reach = reach;
    }

    static boolean fillsNewArray(Site store) {
        return store.operand(2).insns.stream()
                .allMatch(source -> source.getOpcode() == Opcodes.ANEWARRAY || source.getOpcode() == Opcodes.NEWARRAY);
    }

    /** The writes of an instruction that is no call. */
    Summary of(Site site) {
        Field field = site.isAssignment() ? reach.field(site) : null;
        if (field != null && !WriteRule.isNoChange(site, field)) {
            boolean isRoot = site.opcode() == Opcodes.PUTSTATIC || isRoot(field);
            if (isRoot) {
                return isState(field) ? Summary.writing(Set.of(Written.STATE), site) : Summary.RETURNS;
            }
            return Summary.writing(targetsOf(site.receiver(), List.of()), site);
        }
        return storesElement(site) ? Summary.writing(targetsOf(site.operand(2), List.of()), site) : Summary.RETURNS;
    }

    /** The writes of a library's method. */
    Summary ofLibrary(Call call, Operands operands) {
        Set<Target> targets;
        if (call.is(CHANGES_RAFTIFY) || changesJournal(call)) {
            targets = Set.of(Written.STATE);
        } else if (WriteRule.changesFirstArgument(call)) {
            targets = operands.targetsOf(0, List.of());
        } else {
            return Summary.RETURNS;
        }
        Summary write = Summary.writing(targets, call);
        if (call.name().equals("putIfAbsent")) {
            return write.withResult(false).or(Summary.RETURNS.withResult(true));
        }
        return REPORTS_CHANGE.matcher(call.name()).matches()
                ? write.withResult(true).or(Summary.RETURNS.withResult(false))
                : write;
    }

    /** The values that a call receives. */
    @FunctionalInterface
    interface Operands {

        /** What a write to a part of the argument changes. The receiver counts as the first argument. */
        Set<Target> targetsOf(int position, List<String> path);
    }

    /** What a write to a part of the object changes, as the object's method sees it. */
    Set<Target> targetsOf(SourceValue object, List<String> path) {
        return traced.computeIfAbsent(new Part(object, path), unused -> trace(object, path));
    }

    private Set<Target> trace(SourceValue object, List<String> path) {
        Ownership ownership = new Ownership(reach, Trace.inMethod(reach, object, path), this::isRoot);
        if (ownership.roots().stream().anyMatch(this::isState)) {
            return Set.of(Written.STATE);
        }
        Set<Target> targets = new LinkedHashSet<>();
        for (Trace.Step step : ownership.arguments()) {
            Code method = step.site().code();
            int position = ((VarInsnNode) step.site().instruction()).var;
            Argument part = new Argument(method, position, step.path());
            Set<Argument> known = parts.computeIfAbsent(method, none -> new LinkedHashSet<>());
            if (known.size() < MAX_PARTS) {
                known.add(part);
            }
            targets.add(known.contains(part) ? part : new Argument(method, position, List.of()));
        }
        return targets;
    }

    /** Whether a call in any command passes a part of the state as this argument. */
    boolean mayBeState(Argument part) {
        for (Call call : reach.callers(part.method())) {
            Trace trace = new Trace(reach, new SourceValue(1));
            trace.add(call.arguments().get(part.position()), part.path(), List.of());
            if (new Ownership(reach, trace, this::isRoot).roots().stream().anyMatch(this::isState)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the object may be a part of the state, in any command that runs its method. */
    boolean mayBeState(SourceValue object) {
        return new Ownership(reach, object, this::isRoot).roots().stream().anyMatch(this::isState);
    }

    /** False only if the instruction certainly writes nothing, apart from what the application's methods that it calls write. */
    boolean mayWrite(Site site) {
        if (site instanceof Call call) {
            Signature called = reach.signature(call);
            boolean followed = called != null
                    && reach.applicationCode().contains(called.owner())
                    && !reach.bodies(call).isEmpty();
            return !followed && !call.is(ONLY_READS) && !Failures.isAssertion(call.owner(), call.name());
        }
        if (site.isAssignment()) {
            Field field = reach.field(site);
            return field == null || !WriteRule.isNoChange(site, field);
        }
        return storesElement(site);
    }

    private static boolean storesElement(Site site) {
        return site.opcode() >= Opcodes.IASTORE && site.opcode() <= Opcodes.SASTORE && !fillsNewArray(site);
    }

    private boolean changesJournal(Call call) {
        Signature called = reach.signature(call);
        return called != null
                && call.descriptor().contains("Lio/raftify/annotation/CommandContext;)")
                && Classes.withSupertypes(called.owner())
                        .anyMatch(type -> type.getName().equals(JOURNAL));
    }

    private boolean isRoot(Field field) {
        return reach.state().isOfABean(field) || isState(field);
    }

    private boolean isState(Field field) {
        return stateFields.computeIfAbsent(
                field,
                unused -> !field.isSynthetic()
                        && (reach.isState(field) || reach.state().isStreamed(field)));
    }
}
