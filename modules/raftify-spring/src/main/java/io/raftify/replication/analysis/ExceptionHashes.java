package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.function.SingletonSupplier;

/** Tells whether the {@code hashCode()} of an exception can run. Lombok generates one that adds the identity, but commands only throw it. */
@NullMarked
final class ExceptionHashes {

    /** A collection can hash its elements later. */
    private static final Pattern MAY_HASH = Pattern.compile(
            "\\S+ hash\\w*\\(|(java/util|kotlin/collections)/\\S+ (add|put|offer|push|of\\(|singleton|contains|get\\(|merge|compute|\\w+Of\\()");

    private final Reach reach;
    private final SingletonSupplier<Boolean> anyIsHashed;

    ExceptionHashes(Reach reach) {
        this.reach = reach;
        this.anyIsHashed = SingletonSupplier.of(() -> reach.calls().anyMatch(this::mayHashException));
    }

    /** Whether the instruction is in the {@code hashCode()} of an exception that no command can hash. */
    boolean neverRuns(Site site) {
        Code method = site.code();
        return isHashCodeOfException(method) && !reach.state().isOfABeanOrValue(method) && !anyIsHashed.obtain();
    }

    private boolean isHashCodeOfException(Code method) {
        return method.signature().equals("hashCode()I") && isException(method, method.owner().name);
    }

    private boolean mayHashException(Call call) {
        return call.is(MAY_HASH)
                && !isHashCodeOfException(call.code())
                && call.arguments().stream().anyMatch(value -> isException(call, value));
    }

    /** No instruction is the source of an exception that a handler has taken. */
    private boolean isException(Call user, SourceValue value) {
        if (value.insns.isEmpty()) {
            return !user.isLater();
        }
        return new Trace(reach, value)
                .origins(call -> false).stream()
                        .anyMatch(origin -> origin.opcode() == Opcodes.NEW
                                && isException(origin.code(), ((TypeInsnNode) origin.instruction()).desc));
    }

    private boolean isException(Code user, String type) {
        return reach.load(user, type).filter(Throwable.class::isAssignableFrom).isPresent();
    }
}
