package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.Classes;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.BeanUtils;

/** Finds {@code ==} on a number, a text, a record or another value of the state. A snapshot does not keep their identity. */
@NullMarked
record ValueIdentityRule(Reach reach, StateWrites writes, Findings findings) {

    /** Each of their values has one instance. */
    private static final Set<Class<?>> CANONICAL = Set.of(Boolean.class, Byte.class, Charset.class);

    private static final Pattern COMPARES_CONTENT =
            Pattern.compile("\\S+ (equals\\w*|contentEquals|areEqual|compare\\w*)\\(");

    void check(Site site) {
        if (site.opcode() != Opcodes.IF_ACMPEQ && site.opcode() != Opcodes.IF_ACMPNE) {
            return;
        }
        List<SourceValue> operands = site.operands();
        operands.stream()
                .flatMap(operand -> DeclaredTypes.of(reach, operand))
                .filter(ValueIdentityRule::isValue)
                .findFirst()
                .filter(_ -> operands.stream().noneMatch(this::isNullOrConstant)
                        && !isShortcut(site.code(), operands)
                        && !onlySavesACopy(site.code())
                        && !asksWhetherChanged(operands.getFirst(), operands.getLast())
                        && !asksWhetherChanged(operands.getLast(), operands.getFirst())
                        && operands.stream().anyMatch(writes::mayBeState))
                .ifPresent(type -> findings.add(Cause.VALUE_IDENTITY, site, type.getSimpleName()));
    }

    private static boolean isValue(Class<?> type) {
        return type.isRecord()
                || (BeanUtils.isSimpleValueType(type)
                        && Classes.hasEquals(type)
                        && !Enum.class.isAssignableFrom(type)
                        && !CANONICAL.contains(type));
    }

    /** {@link ConstantRule} judges the constants of the application's classes. */
    private boolean isNullOrConstant(SourceValue operand) {
        return reach.sources(operand)
                .allMatch(source -> source.opcode() == Opcodes.ACONST_NULL
                        || (source.opcode() == Opcodes.GETSTATIC
                                && reach.fields(Stream.of(source))
                                        .anyMatch(field -> reach.state().users().containsKey(field.getType()))));
    }

    /** Whether the method compares the content of an operand too, or is that comparison. */
    private boolean isShortcut(Code method, List<SourceValue> operands) {
        if (method.name().matches("equals|compareTo") && operands.stream().anyMatch(method::isThis)) {
            return true;
        }
        Set<Object> compared = operands.stream().flatMap(this::originsOf).collect(Collectors.toSet());
        return method.calls()
                .filter(call -> call.is(COMPARES_CONTENT))
                .flatMap(call -> call.arguments().stream())
                .flatMap(this::originsOf)
                .anyMatch(compared::contains);
    }

    /** Lombok's {@code @With} returns either the record itself, or a new one. It calls no other method of the record. */
    private boolean onlySavesACopy(Code method) {
        return method.name().startsWith("with")
                && method.owner().recordComponents != null
                && method.results()
                        .flatMap(reach::sources)
                        .allMatch(result -> result.opcode() == Opcodes.NEW
                                || method.isThis(new SourceValue(1, result.instruction())))
                && method.calls()
                                .filter(call -> call.owner().equals(method.owner().name))
                                .count()
                        == 1;
    }

    /** Two reads of one field, or two calls of one method, count as the same origin. */
    private Stream<Object> originsOf(SourceValue value) {
        return reach.sources(value).map(source -> switch (source) {
            case Call call -> call.key();
            case Site _ when source.instruction() instanceof FieldInsnNode field -> field.owner + " " + field.name;
            default -> source.instruction();
        });
    }

    /** As in {@code order.apply(event) != order}, where the method returns a new record or the one that it was given. */
    private boolean asksWhetherChanged(SourceValue result, SourceValue original) {
        Set<Object> given = originsOf(original).collect(Collectors.toSet());
        return DeclaredTypes.of(reach, result).anyMatch(Class::isRecord)
                && reach.sources(result)
                        .allMatch(source -> source instanceof Call call
                                && !reach.targets(call).isEmpty()
                                && call.arguments().stream()
                                        .flatMap(this::originsOf)
                                        .anyMatch(given::contains));
    }
}
