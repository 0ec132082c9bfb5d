package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.Summary.Failure;
import io.raftify.replication.bytecode.Walk;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A failed future that a method holds and returns later. The method fails only at that return, so each write in between precedes the
 * failure.
 *
 * @param futures the instructions that yield the failed future, or a stage that passes its failure on
 * @param replacements the instructions that yield another result for the same return
 */
@NullMarked
record HeldFailure(Failure failure, Set<AbstractInsnNode> futures, Set<AbstractInsnNode> replacements) {

    /** Empty if the method does not return the future that fails at the site. */
    static Optional<HeldFailure> at(Site site, Failure failure) {
        Set<AbstractInsnNode> futures = Walk.<Site>stream(futuresFailingAt(site), HeldFailure::stagesOf)
                .map(Site::instruction)
                .collect(Collectors.toSet());
        Set<AbstractInsnNode> results = site.code().sites().stream()
                .filter(each -> each.opcode() == Opcodes.ARETURN && isAmong(each.operand(0), futures))
                .flatMap(each -> each.operand(0).insns.stream())
                .collect(Collectors.toSet());
        boolean returned = results.removeAll(futures);
        return returned ? Optional.of(new HeldFailure(failure, futures, results)) : Optional.empty();
    }

    private static Stream<Site> futuresFailingAt(Site site) {
        return site instanceof Call call && call.name().equals("completeExceptionally")
                ? site.code().sites().stream()
                        .filter(each -> call.receiver().insns.contains(each.instruction()))
                : Stream.of(site);
    }

    private static Stream<Site> stagesOf(Site future) {
        return Catches.usesOfFailure(future).filter(Catches::returnsFuture);
    }

    private static boolean isAmong(SourceValue value, Set<AbstractInsnNode> sources) {
        return !Collections.disjoint(value.insns, sources);
    }

    boolean isReturnedBy(Site site) {
        return site.opcode() == Opcodes.ARETURN && isAmong(site.operand(0), futures);
    }

    /** Whether the site adds a stage that runs only after a success. */
    boolean skips(Site site) {
        return site instanceof Call stage
                && futures.contains(stage.instruction())
                && !stage.name().matches("whenComplete\\w*|doOn(Error|Terminate)|doFinally");
    }

    /** Whether the method cannot return the failure after the site, because it throws the failure there or takes another result. */
    boolean endsAt(Site site) {
        boolean waits = site instanceof Call call
                && call.name().matches("join|get|getNow|block")
                && isAmong(call.receiver(), futures);
        return waits || replacements.contains(site.instruction()) || Catches.isReturn(site.instruction());
    }
}
