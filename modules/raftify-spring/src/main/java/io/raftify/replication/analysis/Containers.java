package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.analysis.SourceValue;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Knows the instructions that hand an object on: a null check, a cast, and the way into and out of an array or a small collection. */
@NullMarked
final class Containers {

    private static final Pattern HANDS_ON = Pattern.compile(String.join(
            "|",
            "java/util/Objects requireNonNull|java/lang/Class cast",
            "com/google/common/base/Preconditions checkNotNull|org/apache/commons/lang3/Validate notNull",
            "java/util/\\S+ (of|ofNullable|copyOf|asList|singleton\\w*)\\("));

    private Containers() {}

    /** The values that the result of the instruction is, holds or is taken from; null for any other instruction. */
    static @Nullable List<SourceValue> handedOn(Site site) {
        if (site instanceof Call call) {
            return call.is(HANDS_ON) && !call.isLater() ? call.passed() : null;
        }
        return switch (site.opcode()) {
            case Opcodes.ANEWARRAY -> storedIn(site).toList();
            case Opcodes.AALOAD -> List.of(site.operand(1));
            default -> null;
        };
    }

    /** What a method stores in its new array, such as that of variable arguments. */
    static Stream<SourceValue> storedIn(Site array) {
        return array.code().sites().stream()
                .filter(store -> store.opcode() == Opcodes.AASTORE)
                .filter(store -> store.operand(2).insns.contains(array.instruction()))
                .map(store -> store.operand(0));
    }
}
