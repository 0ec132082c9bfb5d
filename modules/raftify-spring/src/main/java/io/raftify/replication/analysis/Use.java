package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.Walk;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * An instruction that computes with a value.
 *
 * @param position that of the value among the operands, where a receiver is the first
 */
@NullMarked
record Use(Site user, int position) {

    /**
     * The uses of an instruction's result in its method.
     *
     * @param leadsOn the calls on the value whose results are followed instead
     */
    static Stream<Use> inMethod(Site value, Predicate<Call> leadsOn) {
        return follow(value, use -> use.isCallOn(leadsOn) ? List.of(use.user) : List.of());
    }

    /** Like {@link #inMethod}, but a returned value is followed into the callers, if they are all known. */
    static Stream<Use> withCallers(Reach reach, Site value, Predicate<Call> leadsOn) {
        return follow(value, use -> {
            if (use.isReturn() && reach.isOnlyCalledDirectly(use.user)) {
                return reach.callers(use.user.code());
            }
            return use.isCallOn(leadsOn) ? List.of(use.user) : List.of();
        });
    }

    /** Whether the value is the receiver of an accepted call. */
    boolean isCallOn(Predicate<Call> accepted) {
        return position == 0 && user instanceof Call call && !call.isStatic() && accepted.test(call);
    }

    private boolean isReturn() {
        return user.opcode() >= Opcodes.IRETURN && user.opcode() <= Opcodes.ARETURN;
    }

    /** @param next the instructions whose results continue the value; none if the use is a final one */
    private static Stream<Use> follow(Site value, Function<Use, List<? extends Site>> next) {
        return Walk.<Site>stream(Stream.of(value), each -> of(each).flatMap(use -> next.apply(use).stream()))
                .flatMap(Use::of)
                .filter(use -> next.apply(use).isEmpty());
    }

    private static Stream<Use> of(Site value) {
        return value.code().sites().stream()
                .filter(user -> user.opcode() != Opcodes.CHECKCAST)
                .flatMap(user -> {
                    List<SourceValue> operands = user.operands();
                    return IntStream.range(0, operands.size())
                            .filter(i -> operands.get(i).insns.contains(value.instruction()))
                            .mapToObj(i -> new Use(user, i));
                });
    }
}
