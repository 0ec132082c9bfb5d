package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.replication.bytecode.Walk;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What a call does to one deque, directly or in the methods that it runs. */
@NullMarked
record DequeUse(Reach reach, Call call, AccessPath deque) {

    private static final Pattern REMOVES = Pattern.compile("java/util/\\w+ (remove|poll|pop|clear|retain)");

    /** A change that can be the first one, after which the call returns. An earlier removal would leave room in the array. */
    Optional<Call> firstChange(Pattern changes) {
        return Walk.<DequeUse>stream(Stream.of(this), DequeUse::firstUsesInTargets)
                .filter(use -> use.isDirect(changes))
                .map(DequeUse::call)
                .findFirst();
    }

    /** Whether a removal in the same method can precede the call, with none of the excluded instructions between the two. */
    boolean mayFollowRemoval(Predicate<AbstractInsnNode> excluded) {
        return call.code()
                .calls()
                .filter(earlier -> !earlier.equals(call)
                        && Catches.after(earlier, excluded).contains(call.instruction()))
                .anyMatch(earlier -> new DequeUse(reach, earlier, deque).mayRemove());
    }

    private boolean mayRemove() {
        return Walk.<DequeUse>stream(Stream.of(this), DequeUse::usesInTargets)
                .anyMatch(use -> use.isDirect(REMOVES) || use.call.key().equals("java/util/Iterator remove()V"));
    }

    private boolean isDirect(Pattern methods) {
        return call.is(methods) && AccessPath.of(reach, call.receiver()).equals(Optional.of(deque));
    }

    private Stream<DequeUse> usesInTargets() {
        return deque.inTargetsOf(reach, call)
                .flatMap(passed -> passed.root().code().calls().map(inner -> new DequeUse(reach, inner, passed)));
    }

    private Stream<DequeUse> firstUsesInTargets() {
        if (call.passed().stream().flatMap(reach::sources).anyMatch(DequeUse::mayBeOption)) {
            return Stream.empty();
        }
        return usesInTargets()
                .filter(use -> !use.isDeferred() && !use.mayFollowRemoval(_ -> false))
                .filter(use -> Catches.after(use.call, _ -> false).stream().anyMatch(Catches::isReturn));
    }

    /** A constant argument such as {@code false} can turn the change off. */
    private static boolean mayBeOption(Site argument) {
        return switch (argument.opcode()) {
            case Opcodes.ACONST_NULL, Opcodes.ICONST_0, Opcodes.ICONST_1, Opcodes.GETSTATIC -> true;
            default -> false;
        };
    }

    boolean isDeferred() {
        return call.isLater() && Callbacks.escapes(call);
    }
}
