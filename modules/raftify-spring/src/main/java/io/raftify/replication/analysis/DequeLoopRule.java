package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.JumpInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.Walk;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds an addition to an {@code ArrayDeque} of the state within a loop over it. The deque does not count its changes, so the outcome
 * depends on whether its array grows, and a snapshot does not keep the layout of that array.
 */
@NullMarked
record DequeLoopRule(Reach reach, Findings findings) {

    private static final Pattern BEGINS_LOOP = Pattern.compile(
            "java/\\w+/(Iterable|\\w*Collection|Queue|\\w*Deque) (iterator|descendingIterator|forEach|removeIf)\\(");
    private static final Pattern ADDS = Pattern.compile("java/util/\\w+ (add|offer|push)");

    /** A loop with a callback keeps reading the old array, and notices only that the index of the tail has changed. */
    private static final Pattern MOVES_TAIL = Pattern.compile("java/util/\\w+ (add|offer|clear)(Last|All)?\\(");

    void check(Call loop) {
        if (loop.isLater() || !loop.is(BEGINS_LOOP)) {
            return;
        }
        SourceValue deque = withoutReversal(loop.receiver());
        CollectionValue collection = new CollectionValue(reach, deque);
        if (collection.hasClass(ArrayDeque.class, loop) && collection.isUnreviewedState(Cause.DEQUE_LOOP.kind())) {
            AccessPath.of(reach, deque).ifPresent(path -> check(loop, path));
        }
    }

    private void check(Call loop, AccessPath deque) {
        boolean hasCallback = !loop.passed().isEmpty();
        for (Call call : loop.code().calls().toList()) {
            DequeUse use = new DequeUse(reach, call, deque);
            if (hasCallback ? isCallbackOf(loop, call) : disturbs(loop, use)) {
                use.firstChange(hasCallback ? MOVES_TAIL : ADDS)
                        .filter(change -> !mayBeRedirected(loop, deque, change))
                        .map(change -> change.describe() + " at " + change.place())
                        .ifPresent(change -> findings.add(Cause.DEQUE_LOOP, call, change));
            }
        }
    }

    private SourceValue withoutReversal(SourceValue deque) {
        return reach.sources(deque)
                .filter(source -> source instanceof Call call && call.name().equals("reversed"))
                .map(Site::receiver)
                .findAny()
                .orElse(deque);
    }

    private static boolean isCallbackOf(Call loop, Call call) {
        return call.isLater() && loop.passed().getFirst().insns.contains(call.instruction());
    }

    /** Whether the iterator goes on after the call, and no removal has made room before it. Any exit may depend on the addition. */
    private boolean disturbs(Call iterator, DequeUse use) {
        Predicate<AbstractInsnNode> isNext = each -> isCallOn(iterator, "next", each);
        Set<AbstractInsnNode> later = Walk.<AbstractInsnNode>from(
                Set.of(use.call().instruction()),
                each -> isNext.test(each) ? Stream.empty() : followingWithElementsLeft(iterator, each));
        DequeUse ofIterator = new DequeUse(reach, use.call(), new AccessPath(iterator, List.of()));
        return later.stream().anyMatch(isNext)
                && !later.contains(iterator.instruction())
                && later.stream().noneMatch(each -> Catches.isReturn(each) || each.getOpcode() == Opcodes.ATHROW)
                && !use.isDeferred()
                && !use.mayFollowRemoval(isNext)
                && !ofIterator.mayFollowRemoval(isNext);
    }

    private Stream<? extends AbstractInsnNode> followingWithElementsLeft(Call iterator, AbstractInsnNode instruction) {
        if (instruction instanceof JumpInsnNode jump && isCallOn(iterator, "hasNext", jump.getPrevious())) {
            return Stream.of(jump.getOpcode() == Opcodes.IFNE ? jump.label : jump.getNext());
        }
        return Catches.following(instruction);
    }

    private boolean isCallOn(Call iterator, String name, AbstractInsnNode instruction) {
        return reach.files().siteOf(instruction) instanceof Call call
                && call.name().equals(name)
                && call.receiver().insns.equals(Set.of(iterator.instruction()));
    }

    /** Whether the loop's method can replace the deque, or set a flag that the changing method reads, such as one that defers it. */
    private boolean mayBeRedirected(Call loop, AccessPath deque, Call change) {
        List<Field> flags = reach.fields(change.code().sites().stream().filter(site -> !site.isAssignment()))
                .filter(field -> field.getType() == boolean.class)
                .toList();
        Stream<Site> assignments = Walk.<Code>stream(
                        Stream.of(loop.code()), method -> method.calls().flatMap(call -> reach.targets(call).stream()))
                .filter(method -> !method.name().equals("<init>"))
                .flatMap(method -> method.sites().stream())
                .filter(Site::isAssignment);
        return reach.fields(assignments).anyMatch(field -> deque.fields().contains(field) || flags.contains(field));
    }
}
