package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.JumpInsnNode;
import io.raftify.asm.tree.TryCatchBlockNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.Summary.Ending;
import io.raftify.replication.analysis.Summary.Failure;
import io.raftify.replication.analysis.Summary.Lines;
import io.raftify.replication.analysis.Summary.Target;
import io.raftify.replication.analysis.Summary.Written;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Joins the summaries of a method's instructions along its branches, loops and handlers.
 *
 * <p>Each path remembers the last result that a later branch tests. So {@code if (!seats.remove(seat)) throw ...} does not fail after a
 * write, and neither does the same test of a helper that returns false before it writes.
 */
@NullMarked
final class ControlFlow {

    private static final Pattern KEEPS_PRESENCE =
            Pattern.compile("java/util/Optional (ofNullable|map|isPresent|isEmpty)\\(");

    /** What the instruction has yielded last, as in {@link Ending#result()}. */
    private record Known(AbstractInsnNode source, boolean value) {}

    /** @param inSource whether the handler is a {@code catch} in the source code */
    private record Caught(Failure failure, boolean inSource) {}

    /** All paths that reach an instruction in the same condition. */
    private record Path(
            AbstractInsnNode next,
            Target written,
            @Nullable Known known,
            @Nullable Caught caught,
            @Nullable HeldFailure held) {

        Path at(AbstractInsnNode instruction) {
            return new Path(instruction, written, known, caught, held);
        }
    }

    private final Reach reach;
    private final Code method;
    private final Function<Site, Summary> summaries;
    private final Map<AbstractInsnNode, Summary> steps = new HashMap<>();

    /** For each source of a value that is tested or returned, all sources of that value. */
    private final Map<AbstractInsnNode, Set<AbstractInsnNode>> tested = new HashMap<>();

    private final Map<Path, Lines> paths = new LinkedHashMap<>();
    private final Deque<Path> pending = new ArrayDeque<>();
    private final Map<Ending, Lines> endings = new LinkedHashMap<>();

    private ControlFlow(Reach reach, Code method, Function<Site, Summary> summaries) {
        this.reach = reach;
        this.method = method;
        this.summaries = summaries;
    }

    /** @param summaries gives the summary of one instruction */
    static Summary of(Reach reach, Code method, Function<Site, Summary> summaries) {
        return method.sites().isEmpty() ? Summary.RETURNS : new ControlFlow(reach, method, summaries).follow();
    }

    private Summary follow() {
        for (Site site : method.sites()) {
            SourceValue value = testedBy(site);
            if (value != null) {
                value.insns.forEach(source ->
                        tested.computeIfAbsent(source, none -> new HashSet<>()).addAll(value.insns));
            }
        }
        add(new Path(method.sites().get(0).instruction(), Written.NOTHING, null, null, null), Lines.NONE);
        while (!pending.isEmpty()) {
            Path path = pending.remove();
            advance(path, paths.getOrDefault(path, Lines.NONE));
            if (pending.isEmpty() && method.hasHandlers()) {
                enterOtherHandlers();
            }
        }
        return new Summary(endings);
    }

    /** If no known exception leads to a catch, each instruction in its range does. */
    private void enterOtherHandlers() {
        Set<AbstractInsnNode> reached = paths.keySet().stream().map(Path::next).collect(Collectors.toSet());
        List<TryCatchBlockNode> others = method.sites().stream()
                .flatMap(site -> method.handlersAround(site.instruction()))
                .filter(block -> !reached.contains(block.handler))
                .distinct()
                .filter(block -> Catches.typeOf(block, method, reach) != Throwable.class)
                .toList();
        for (TryCatchBlockNode block : others) {
            Caught caught = new Caught(new Failure(Catches.typeOf(block, method, reach), false, false, false), true);
            new LinkedHashMap<>(paths).forEach((path, lines) -> {
                if (method.handlersAround(path.next()).anyMatch(block::equals)) {
                    Lines place = new Lines(lines.write(), siteFrom(block.handler));
                    add(new Path(block.handler, path.written(), null, caught, path.held()), place);
                }
            });
        }
    }

    private static @Nullable SourceValue testedBy(Site site) {
        if (site instanceof Call call) {
            boolean tests = !call.isLater() && (keepsPresence(call) || Failures.passesOn(call) != null);
            return tests ? call.arguments().get(0) : null;
        }
        return switch (site.opcode()) {
            case Opcodes.IFEQ, Opcodes.IFNE, Opcodes.IFNULL, Opcodes.IFNONNULL, Opcodes.IRETURN, Opcodes.ARETURN ->
                site.operand(0);
            default -> null;
        };
    }

    private static boolean keepsPresence(Call call) {
        return call.owner().equals("java/util/Optional") && call.is(KEEPS_PRESENCE);
    }

    private void add(Path path, Lines lines) {
        if (paths.putIfAbsent(path, lines) == null) {
            pending.add(path);
        }
    }

    private void advance(Path path, Lines lines) {
        Site site = siteFrom(path.next());
        Boolean value = valueTestedAt(site, path.known());
        Caught caught = path.caught();
        HeldFailure held = path.held();
        if (held != null && held.isReturnedBy(site)) {
            endings.putIfAbsent(new Ending(path.written(), held.failure(), null), lines);
        }
        if (held != null && held.endsAt(site)) {
            return;
        }
        if (site.opcode() == Opcodes.ATHROW && Catches.rethrows(site)) {
            if (caught != null) {
                fail(site, path.written(), caught.failure(), lines);
            }
            return;
        }
        if (caught != null && Catches.mayRethrow(site)) {
            fail(site, path.written(), caught.failure(), lines);
        }
        Summary step = held != null && held.skips(site) ? Summary.RETURNS : steps.get(site.instruction());
        if (step == null) {
            step = summaries.apply(site);
            steps.put(site.instruction(), step);
        }
        boolean passes = value != null && site instanceof Call call && value.equals(Failures.passesOn(call));
        step.endings().forEach((ending, own) -> {
            if (passes && ending.failsOnPurpose()) {
                return;
            }
            Summary.combine(path.written(), lines.write(), ending, own, (written, write) -> {
                if (ending.failure() != null) {
                    fail(site, written, ending.failure(), new Lines(write, own.failure()));
                } else {
                    Known known = knownAfter(site, path.known(), ending.result(), value);
                    Path after = new Path(site.instruction(), written, known, caughtAfter(caught, ending), held);
                    proceed(after, value, new Lines(write, lines.failure()));
                }
            });
        });
    }

    /** Skips labels and line numbers. */
    private Site siteFrom(AbstractInsnNode instruction) {
        AbstractInsnNode each = instruction;
        Site site = reach.files().siteOf(each);
        while (site == null) {
            each = each.getNext();
            site = reach.files().siteOf(each);
        }
        return site;
    }

    private static @Nullable Boolean valueTestedAt(Site site, @Nullable Known known) {
        SourceValue value = known != null ? testedBy(site) : null;
        return (known != null && value != null && value.insns.contains(known.source())) ? known.value() : null;
    }

    private @Nullable Known knownAfter(
            Site site, @Nullable Known before, @Nullable Boolean result, @Nullable Boolean operand) {
        Set<AbstractInsnNode> alternatives = tested.get(site.instruction());
        if (alternatives == null) {
            return before != null && overwrites(site, before.source()) ? null : before;
        }
        Boolean value = result != null ? result : resultOf(site, operand);
        if (value != null) {
            return new Known(site.instruction(), value);
        }
        return before != null && alternatives.contains(before.source()) ? null : before;
    }

    /** Whether the instruction replaces the source's result in a local variable by another value. */
    private static boolean overwrites(Site site, AbstractInsnNode source) {
        return (site.opcode() == Opcodes.ASTORE || site.opcode() == Opcodes.ISTORE)
                && site.before()
                        .getLocal(((VarInsnNode) site.instruction()).var)
                        .insns
                        .contains(source)
                && !site.operand(0).insns.contains(source);
    }

    private static @Nullable Boolean resultOf(Site site, @Nullable Boolean operand) {
        if (site instanceof Call call) {
            if (operand != null && keepsPresence(call)) {
                return call.name().equals("isEmpty") != operand;
            }
            boolean createsOptional =
                    call.owner().equals("java/util/Optional") && call.name().matches("of|empty");
            return (createsOptional && !call.isLater()) ? call.name().equals("of") : null;
        }
        return switch (site.opcode()) {
            case Opcodes.ICONST_0, Opcodes.ACONST_NULL -> false;
            case Opcodes.ICONST_1, Opcodes.NEW -> true;
            default -> null;
        };
    }

    /** A catch that records an exception in the state, and then throws it again, does so on purpose. */
    private static @Nullable Caught caughtAfter(@Nullable Caught caught, Ending step) {
        return caught != null && caught.inSource() && step.written() != Written.NOTHING
                ? new Caught(caught.failure().madeOnPurpose(), true)
                : caught;
    }

    /** @param value what the instruction tests or returns */
    private void proceed(Path after, @Nullable Boolean value, Lines lines) {
        AbstractInsnNode instruction = after.next();
        if (Catches.isReturn(instruction)) {
            endings.putIfAbsent(new Ending(after.written(), null, value), lines);
        } else if (value != null && instruction instanceof JumpInsnNode jump) {
            boolean jumpsIfTrue = jump.getOpcode() == Opcodes.IFNE || jump.getOpcode() == Opcodes.IFNONNULL;
            AbstractInsnNode next = value == jumpsIfTrue ? jump.label : jump.getNext();
            add(after.at(next), lines);
        } else {
            Catches.following(instruction).forEach(next -> add(after.at(next), lines));
        }
    }

    private void fail(Site site, Target written, Failure failure, Lines lines) {
        if (failure.inFuture()) {
            HeldFailure.at(site, failure)
                    .ifPresent(held -> proceed(new Path(site.instruction(), written, null, null, held), null, lines));
        } else if (method.hasHandlers()) {
            for (TryCatchBlockNode block :
                    method.handlersAround(site.instruction()).toList()) {
                Class<?> taken = Catches.typeOf(block, method, reach);
                if (Failures.mayBeTaken(failure, taken, reach)) {
                    // The handlers that compilers generate take every Throwable.
                    add(
                            new Path(block.handler, written, null, new Caught(failure, taken != Throwable.class), null),
                            lines);
                }
                if (taken.isAssignableFrom(failure.type())) {
                    return;
                }
            }
        }
        endings.putIfAbsent(new Ending(written, failure, null), lines);
    }
}
