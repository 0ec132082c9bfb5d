package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.TryCatchBlockNode;
import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CommandCalls.CommandCall;
import io.raftify.replication.analysis.CommandCalls.Search;
import io.raftify.replication.bytecode.Walk;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Follows the exception for an unknown outcome from a command to the method in which the search began. Handlers on the way can replace it. */
@NullMarked
final class UnknownOutcomes {

    /**
     * An exception on its way.
     *
     * @param sites the instruction that throws it, and then the calls that are known to be around that one. Empty after the last method
     * @param failure the class of the exception, and then those of its causes
     */
    private record Thrown(List<Site> sites, List<Class<?>> failure) {}

    private final Reach reach;
    private final Catches catches;

    UnknownOutcomes(Reach reach) {
        this.reach = reach;
        this.catches = new Catches(reach);
    }

    /** Whether the method is retried however the exception leaves it. A handler with several ways out may choose the right one. */
    boolean areRetried(CommandCall found, Retries retries) {
        Class<?> unknown = reach.application().unknownOutcome().getClass();
        if (found.caught().stream().anyMatch(type -> type.isAssignableFrom(unknown))) {
            return false;
        }
        Thrown first = new Thrown(callsAround(found.call()), List.of(unknown));
        List<Thrown> leaving = Walk.stream(Stream.of(first), each -> next(each, found.search()))
                .filter(each -> each.sites().isEmpty())
                .toList();
        return !leaving.isEmpty() && leaving.stream().map(Thrown::failure).allMatch(retries::include);
    }

    private Stream<Thrown> next(Thrown thrown, Search search) {
        if (thrown.sites().isEmpty()) {
            return Stream.empty();
        }
        Code method = thrown.sites().getFirst().code();
        List<Site> outer = Trace.rest(thrown.sites());
        List<Class<?>> failure = thrown.failure();
        Optional<TryCatchBlockNode> handler = handlerOf(thrown.sites().getFirst(), failure.getFirst());
        if (handler.isPresent()) {
            return exitsOf(handler.get())
                    .flatMap(exit -> failuresAt(exit, failure).map(each -> thrownAt(exit, outer, each)));
        }
        if (!outer.isEmpty()) {
            return Stream.of(new Thrown(outer, failure));
        }
        return search.steps().stream()
                .filter(step ->
                        step.node() instanceof Body body && body.method().equals(method.node()))
                .map(step -> new Thrown(callsAround(step.from()), failure));
    }

    private static Thrown thrownAt(Site exit, List<Site> outer, List<Class<?>> failure) {
        return new Thrown(Trace.prepend(exit, outer), failure);
    }

    /** The exception of a callback passes the helpers that run it, before it reaches the method that has created it. */
    private List<Site> callsAround(@Nullable Site site) {
        if (site == null) {
            return List.of();
        }
        List<Site> users = List.copyOf(catches.callsThatRun(site).toList().reversed());
        Predicate<Site> isInCreator = user -> user.code().equals(site.code());
        Site last = users.stream().filter(isInCreator).findFirst().orElse(site);
        return Stream.concat(users.stream().filter(isInCreator.negate()), Stream.of(last))
                .toList();
    }

    private Optional<TryCatchBlockNode> handlerOf(Site site, Class<?> exception) {
        return site.code()
                .handlersAround(site.instruction())
                .filter(block -> Catches.typeOf(block, site.code(), reach).isAssignableFrom(exception))
                .findFirst();
    }

    private Stream<Site> exitsOf(TryCatchBlockNode block) {
        Set<AbstractInsnNode> handler =
                Walk.from(List.of(block.handler), each -> isExit(each) ? Stream.empty() : Catches.following(each));
        return handler.stream().filter(this::isExit).flatMap(this::siteOf);
    }

    private boolean isExit(AbstractInsnNode instruction) {
        return instruction.getOpcode() == Opcodes.ATHROW
                || siteOf(instruction).anyMatch(site -> site instanceof Call call && catches.alwaysThrows(call));
    }

    private Stream<Site> siteOf(AbstractInsnNode instruction) {
        return Stream.ofNullable(reach.files().siteOf(instruction));
    }

    private Stream<List<Class<?>>> failuresAt(Site exit, List<Class<?>> caught) {
        if (exit instanceof Call helper) {
            return reach.targets(helper).stream()
                    .flatMap(target -> target.sites().stream())
                    .filter(site -> site.opcode() == Opcodes.ATHROW)
                    .flatMap(site -> reach.sources(site.operand(0)))
                    .map(source -> replacement(source, Stream.of(helper), caught));
        }
        if (Catches.rethrows(exit)) {
            return Stream.of(caught);
        }
        return reach.sources(exit.operand(0)).map(source -> {
            Stream<Call> makers = source instanceof Call factory ? Stream.of(factory) : source.callsOnResult();
            return replacement(source, makers, caught);
        });
    }

    /** @param makers the caught exception counts as the cause if one of these calls takes it. It is the only value without a source */
    private List<Class<?>> replacement(Site source, Stream<Call> makers, List<Class<?>> caught) {
        Class<?> type = DeclaredClasses.of(source, reach);
        boolean hasCause = makers.flatMap(call -> call.passed().stream()).anyMatch(value -> value.insns.isEmpty());
        List<Class<?>> failure = Trace.prepend(type, hasCause ? caught : List.of());
        return failure.stream().distinct().toList();
    }
}
