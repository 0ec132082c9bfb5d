package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.JumpInsnNode;
import io.raftify.asm.tree.LookupSwitchInsnNode;
import io.raftify.asm.tree.TableSwitchInsnNode;
import io.raftify.asm.tree.TryCatchBlockNode;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.ValueSources;
import io.raftify.replication.bytecode.Walk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.KotlinDetector;

/**
 * Finds out whether a method can return normally after a call has thrown. A handler that throws on every path is no catch. Compilers
 * generate such handlers for {@code finally}, {@code synchronized} and try-with-resources.
 *
 * <p>It assumes that a call can throw any unchecked exception, and that a library passes on the exceptions of its callbacks.
 */
@NullMarked
final class Catches {

    /** An object of these types runs its callbacks only when it is used. */
    private static final Pattern LAZY_TYPES = Pattern.compile("Ljava/util/(stream|function)/|Lkotlin/sequences/");

    /** A call that takes a callback. The receiver counts as the first argument. */
    private record Use(Call call, int argument) {}

    private final Reach reach;
    private final Map<Site, Boolean> known = new HashMap<>();

    Catches(Reach reach) {
        this.reach = reach;
    }

    /** Whether a catch surrounds a call. If the instruction yields a callback, this examines the calls that can run the callback. */
    boolean surround(Site site) {
        return known.computeIfAbsent(site, unused -> callsThatRun(site).anyMatch(this::isCaught));
    }

    private Stream<Call> callsThatRun(Site site) {
        if (site instanceof Call call && !call.isLater()) {
            return Stream.of(call);
        }
        return Walk.stream(usesOf(site.code(), site.instruction()::equals), this::furtherUses)
                .map(Use::call)
                .filter(call -> !call.isLater());
    }

    private static Stream<Use> usesOf(Code method, Predicate<AbstractInsnNode> isCallback) {
        List<Use> uses = new ArrayList<>();
        for (Call call : method.calls().toList()) {
            for (int i = 0; i < call.arguments().size(); i++) {
                if (call.arguments().get(i).insns.stream().anyMatch(isCallback)) {
                    uses.add(new Use(call, i));
                }
            }
        }
        return uses.stream();
    }

    /** Follows a callback into a helper, and into a lambda or stream that wraps it. */
    private Stream<Use> furtherUses(Use use) {
        Call call = use.call();
        boolean isReceiver = !call.isStatic() && use.argument() == 0;
        List<Code> helpers = isReceiver ? List.of() : reach.targets(call);
        Stream<Use> inHelpers =
                helpers.stream().flatMap(helper -> usesOf(helper, ValueSources.argument(use.argument())));
        String result = Type.getReturnType(call.descriptor()).getDescriptor();
        boolean wraps = call.isLater() || LAZY_TYPES.matcher(result).lookingAt();
        return wraps ? Stream.concat(inHelpers, usesOf(call.code(), call.instruction()::equals)) : inHelpers;
    }

    private boolean isCaught(Call call) {
        Predicate<TryCatchBlockNode> matches = handler -> mayThrowTo(call, handler);
        return Walk.stream(handlersOf(call, matches), instruction -> successors(instruction, matches))
                .anyMatch(Catches::isReturn);
    }

    private static Stream<AbstractInsnNode> handlersOf(Site site, Predicate<TryCatchBlockNode> matches) {
        return site.code().handlersAround(site.instruction()).filter(matches).map(block -> block.handler);
    }

    /** Java code throws a checked exception only if it declares one. Kotlin has no such rule. */
    private boolean mayThrowTo(Call call, TryCatchBlockNode handler) {
        Signature called = reach.signature(call);
        if (handler.type == null
                || called == null
                || call.code().isKotlin()
                || KotlinDetector.isKotlinType(called.owner())) {
            return true;
        }
        boolean declaresNothing = Classes.hierarchy(called.owner())
                .flatMap(type -> Classes.declared(type, call.name() + call.descriptor()))
                .anyMatch(method -> method.getExceptionTypes().length == 0);
        return !declaresNothing
                || Classes.loadIfPresent(called.owner(), handler.type).noneMatch(Catches::isAlwaysChecked);
    }

    private static boolean isAlwaysChecked(Class<?> type) {
        return type != Exception.class
                && Exception.class.isAssignableFrom(type)
                && !RuntimeException.class.isAssignableFrom(type);
    }

    /** The instructions that can run next. The test accepts the handlers that match the original exception. */
    private Stream<? extends AbstractInsnNode> successors(
            AbstractInsnNode instruction, Predicate<TryCatchBlockNode> matches) {
        Site site = reach.files().siteOf(instruction);
        if (site != null && site.opcode() == Opcodes.ATHROW) {
            // No instruction is the source of a caught exception.
            boolean rethrows = site.operand(0).insns.isEmpty();
            return handlersOf(site, rethrows ? matches : any -> true);
        }
        if (site instanceof Call call && alwaysThrows(call)) {
            return handlersOf(call, handler -> mayThrowTo(call, handler));
        }
        if (instruction instanceof JumpInsnNode jump) {
            return jump.getOpcode() == Opcodes.GOTO ? Stream.of(jump.label) : Stream.of(jump.label, jump.getNext());
        }
        if (instruction instanceof TableSwitchInsnNode table) {
            return Stream.concat(Stream.of(table.dflt), table.labels.stream());
        }
        if (instruction instanceof LookupSwitchInsnNode lookup) {
            return Stream.concat(Stream.of(lookup.dflt), lookup.labels.stream());
        }
        return isReturn(instruction) ? Stream.empty() : Stream.ofNullable(instruction.getNext());
    }

    private boolean alwaysThrows(Call call) {
        List<Code> targets = reach.targets(call);
        return !call.isLater()
                && !targets.isEmpty()
                && targets.stream()
                        .flatMap(target -> target.sites().stream())
                        .map(Site::instruction)
                        .noneMatch(Catches::isReturn);
    }

    private static boolean isReturn(AbstractInsnNode instruction) {
        return instruction.getOpcode() >= Opcodes.IRETURN && instruction.getOpcode() <= Opcodes.RETURN;
    }
}
