package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.InvokeDynamicInsnNode;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;

/**
 * Finds the catches after which a method can return normally when a call has thrown. A handler that throws on every path is no catch. Compilers
 * generate such handlers for {@code finally}, {@code synchronized} and try-with-resources.
 *
 * <p>It assumes that a call can throw any unchecked exception, and that a library passes on the exceptions of its callbacks.
 */
@NullMarked
final class Catches {

    /** An object of these types runs its callbacks only when it is used. */
    private static final Pattern LAZY_TYPES =
            Pattern.compile("Ljava/util/(stream/|function/|Comparator;)|Lkotlin/sequences/");

    private static final Set<String> FUTURE_TYPES =
            Set.of(CompletableFuture.class.getName(), CompletionStage.class.getName(), "reactor.core.publisher.Mono");

    private static final Pattern RECOVERY = Pattern.compile(
            "java/util/concurrent/\\w+ (exceptionally|handle)|reactor/core/publisher/Mono onError(Resume|Return|Complete)");

    private static final Pattern TESTS_FOR_FAILURE =
            Pattern.compile("java/util/concurrent/\\w+ (isCompletedExceptionally|state)");
    private static final Pattern SUCCEEDS =
            Pattern.compile("java/util/concurrent/\\w+ completed|reactor/core/publisher/Mono (just|empty)");
    private static final Pattern KEEPS_CALLBACK =
            Pattern.compile("\\S+ <init>|java/util/\\w+ (add|put|offer|push|of|asList|entry)");
    private static final Pattern RETHROW = Pattern.compile("(re|sneaky|wrapAnd)?[tT]hrow\\w*|propagate\\w*");

    /** A call that takes a callback. The receiver counts as the first argument. */
    private record Use(Call call, int argument) {}

    private final Reach reach;
    private final Map<Site, Set<Class<?>>> known = new HashMap<>();

    Catches(Reach reach) {
        this.reach = reach;
    }

    /** The types that the catches around a call take. If the instruction yields a callback, this examines the calls that can run it. */
    Set<Class<?>> around(Site site) {
        return known.computeIfAbsent(
                site,
                unused ->
                        endsInDroppedFuture(site) ? Set.of(Throwable.class) : typesLeadingTo(Catches::isReturn, site));
    }

    /** The types that the handlers around a call replace by another exception, which a caller may catch. */
    Set<Class<?>> replacedAround(Site site) {
        return typesLeadingTo(this::throwsAnother, site);
    }

    /** The type that a handler of the method takes. A missing class is taken for {@code Throwable}. */
    static Class<?> typeOf(TryCatchBlockNode handler, Code method, Reach reach) {
        return handler.type == null
                ? Throwable.class
                : reach.load(method, handler.type).orElse(Throwable.class);
    }

    /** Whether the call returns an object that runs its callbacks only when it is used, such as a stream. */
    static boolean isLazy(Call call) {
        return LAZY_TYPES
                .matcher(Type.getReturnType(call.descriptor()).getDescriptor())
                .lookingAt();
    }

    /** Whether the method neither returns nor reads the failure of the future that the call returns. */
    static boolean losesFailure(Call future) {
        return Walk.<Site>stream(Stream.of(future), Catches::usesOfFailure).allMatch(Catches::returnsFuture);
    }

    /** Whether the failure of the call, or of the callback that the instruction yields, ends in a future that nobody reads. */
    private boolean endsInDroppedFuture(Site site) {
        if (site instanceof Call call && dropsFuture(call)) {
            return true;
        }
        return callsThatRun(site).anyMatch(user -> !user.equals(site) && dropsFuture(user));
    }

    private boolean dropsFuture(Call call) {
        if (!returnsFuture(call) || !mayReturnFailure(call)) {
            return false;
        }
        if (call.instruction() instanceof InvokeDynamicInsnNode reference) {
            return reference.bsmArgs[0] instanceof Type implemented
                    && implemented.getReturnType().equals(Type.VOID_TYPE);
        }
        return losesFailure(call)
                || usesOfFailure(call).anyMatch(use -> use instanceof Call test && test.is(TESTS_FOR_FAILURE));
    }

    /** A proxy puts an exception into the future that it returns. A method that is called directly must create a failed future itself. */
    private boolean mayReturnFailure(Call future) {
        boolean isDirect = future.isStatic() || future.code().isThis(future.receiver());
        List<Code> targets = reach.targets(future);
        return !isDirect
                || targets.isEmpty()
                || targets.stream()
                        .flatMap(Code::calls)
                        .anyMatch(call -> call.name().equals("completeExceptionally")
                                || (returnsFuture(call) && !call.is(SUCCEEDS)));
    }

    /** The instructions that take a failed future, and do not recover from its failure. */
    static Stream<Site> usesOfFailure(Site future) {
        return future.code().sites().stream()
                .filter(use -> use.operands().stream().anyMatch(value -> value.insns.contains(future.instruction())))
                .filter(use -> !(use instanceof Call stage && stage.is(RECOVERY)));
    }

    static boolean returnsFuture(Site site) {
        return site instanceof Call call
                && FUTURE_TYPES.contains(Type.getReturnType(call.descriptor()).getClassName());
    }

    /** The call itself, or the calls that take the callback which the instruction yields, the outermost first. */
    Stream<Call> callsThatRun(Site site) {
        if (site instanceof Call call && !call.isLater()) {
            return Stream.of(call);
        }
        List<Call> users = Walk.stream(usesOf(site.code(), site.instruction()::equals), this::furtherUses)
                .map(Use::call)
                .filter(call -> !call.isLater())
                .toList();
        boolean isKept = users.stream().anyMatch(user -> user.is(KEEPS_CALLBACK)) || isStored(site);
        return isKept && site.instruction() instanceof InvokeDynamicInsnNode lambda
                ? Stream.concat(users.stream(), callsOfKeptCallbacks(lambda))
                : users.stream();
    }

    private static boolean isStored(Site callback) {
        return !callback.code().acceptsAllUses(callback.instruction()::equals, (user, operand) -> user instanceof Call);
    }

    /** A lambda in a field, an array or a collection can be the receiver of every call on its interface. */
    private Stream<Call> callsOfKeptCallbacks(InvokeDynamicInsnNode lambda) {
        String type = Type.getReturnType(lambda.desc).getInternalName();
        return reach.calls()
                .filter(call -> call.owner().equals(type) && call.name().equals(lambda.name))
                .filter(call -> reach.sources(call.receiver())
                        .noneMatch(source -> source.instruction() instanceof InvokeDynamicInsnNode));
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
        boolean wraps = call.isLater() || isLazy(call);
        return wraps ? Stream.concat(inHelpers, usesOf(call.code(), call.instruction()::equals)) : inHelpers;
    }

    private Set<Class<?>> typesLeadingTo(Predicate<AbstractInsnNode> isEnd, Site site) {
        Set<Class<?>> types = new HashSet<>();
        for (Call call : callsThatRun(site).toList()) {
            for (TryCatchBlockNode block : blocksOf(call, call)) {
                if (Walk.<AbstractInsnNode>stream(Stream.of(block.handler), each -> successors(each, call))
                        .anyMatch(isEnd)) {
                    types.add(typeOf(block, call.code(), reach));
                }
            }
        }
        return types;
    }

    private boolean throwsAnother(AbstractInsnNode instruction) {
        Site site = reach.files().siteOf(instruction);
        return site instanceof Call call
                ? alwaysThrows(call)
                : site != null && site.opcode() == Opcodes.ATHROW && !rethrows(site);
    }

    /** Whether the instruction throws the exception that a handler has taken. No instruction is the source of that one. */
    static boolean rethrows(Site thrown) {
        return thrown.operand(0).insns.isEmpty();
    }

    /** Whether a library's method may throw an exception that a handler has taken, as Kotlin's {@code getOrThrow} does. */
    static boolean mayRethrow(Site site) {
        return site instanceof Call call
                && call.isStatic()
                && RETHROW.matcher(call.name()).matches();
    }

    private Stream<AbstractInsnNode> handlersOf(Site site, Site origin) {
        return blocksOf(site, origin).stream().map(block -> block.handler);
    }

    /** The handlers that an exception of the origin can reach from the site. The first handler that matches takes it. */
    private List<TryCatchBlockNode> blocksOf(Site site, Site origin) {
        Signature unchecked = origin instanceof Call call ? calleeWithoutCheckedExceptions(call) : null;
        List<TryCatchBlockNode> reached = new ArrayList<>();
        for (TryCatchBlockNode block :
                site.code().handlersAround(site.instruction()).toList()) {
            if (takesEveryException(block, unchecked != null)) {
                reached.add(block);
                break;
            }
            if (unchecked == null
                    || Classes.loadIfPresent(unchecked.owner(), block.type).noneMatch(Catches::isAlwaysChecked)) {
                reached.add(block);
            }
        }
        return reached;
    }

    private static boolean takesEveryException(TryCatchBlockNode handler, boolean onlyUnchecked) {
        return handler.type == null
                || handler.type.equals("java/lang/Throwable")
                || handler.type.equals("java/lang/Exception")
                || (onlyUnchecked && handler.type.equals("java/lang/RuntimeException"));
    }

    /** Java code throws a checked exception only if it declares one. Kotlin has no such rule. Returns null for any other callee. */
    private @Nullable Signature calleeWithoutCheckedExceptions(Call call) {
        Signature called = reach.signature(call);
        if (called == null || call.code().isKotlin() || KotlinDetector.isKotlinType(called.owner())) {
            return null;
        }
        boolean declaresNothing = Classes.hierarchy(called.owner())
                .flatMap(type -> Classes.declared(type, call.name() + call.descriptor()))
                .anyMatch(method -> method.getExceptionTypes().length == 0);
        return declaresNothing ? called : null;
    }

    private static boolean isAlwaysChecked(Class<?> type) {
        return type != Exception.class
                && Exception.class.isAssignableFrom(type)
                && !RuntimeException.class.isAssignableFrom(type);
    }

    /** The instructions that can run next, after the origin has thrown. */
    private Stream<? extends AbstractInsnNode> successors(AbstractInsnNode instruction, Call origin) {
        Site site = reach.files().siteOf(instruction);
        if (site != null && site.opcode() == Opcodes.ATHROW) {
            return handlersOf(site, rethrows(site) ? origin : site);
        }
        if (site instanceof Call call && alwaysThrows(call)) {
            return handlersOf(call, call);
        }
        return following(instruction);
    }

    /** The instructions that can run next if this one does not throw. */
    static Stream<? extends AbstractInsnNode> following(AbstractInsnNode instruction) {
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

    /** The instruction and those that can run after it if nothing throws. A path ends at an instruction that the test accepts. */
    static Set<AbstractInsnNode> after(Site site, Predicate<AbstractInsnNode> ends) {
        return Walk.<AbstractInsnNode>from(
                Set.of(site.instruction()),
                each -> ends.test(each) || each.getOpcode() == Opcodes.ATHROW ? Stream.empty() : following(each));
    }

    boolean alwaysThrows(Call call) {
        List<Code> targets = reach.targets(call);
        return !call.isLater()
                && !targets.isEmpty()
                && targets.stream()
                        .flatMap(target -> target.sites().stream())
                        .map(Site::instruction)
                        .noneMatch(Catches::isReturn);
    }

    static boolean isReturn(AbstractInsnNode instruction) {
        return instruction.getOpcode() >= Opcodes.IRETURN && instruction.getOpcode() <= Opcodes.RETURN;
    }
}
