package io.raftify.replication.bytecode;

import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import java.util.regex.Pattern;

/** The methods and constants of libraries that {@link ConstructorPaths} knows. None of them has an effect or calls the application. */
final class HarmlessCalls {

    private static final String SCALAR_CLASSES =
            "java/lang/(String|Boolean|Character|Byte|Short|Integer|Long|Float|Double)"
                    + "|java/math/BigDecimal|java/util/UUID"
                    + "|java/time/(Instant|Duration|LocalDate|LocalTime|LocalDateTime|OffsetDateTime)";

    private static final Pattern SCALAR_CLASS = Pattern.compile(SCALAR_CLASSES);

    private static final Pattern NULL_CHECK = Pattern.compile("java/util/Objects\\.requireNonNull"
            + "|kotlin/jvm/internal/Intrinsics\\.(checkNotNullParameter|checkParameterIsNotNull)"
            + "|org/springframework/util/Assert\\.notNull");

    private static final Pattern COPY = Pattern.compile("java/util/(List|Set|Map)\\.copyOf");

    private static final Pattern IS_EMPTY = Pattern.compile("java/util/(Collection|List|Set|Map)\\.isEmpty");

    private static final Pattern TEST_BY_VALUE = Pattern.compile("(" + SCALAR_CLASSES + ")\\."
            + "(equals|equalsIgnoreCase|compareTo|length|isEmpty|isBlank|startsWith|endsWith|contains|matches|trim|strip"
            + "|signum|scale|precision|isBefore|isAfter|isNegative|isZero|isNaN|isFinite|isInfinite"
            + "|(boolean|char|byte|short|int|long|float|double)Value)"
            + "|java/util/Objects\\.equals"
            + "|org/springframework/util/Assert\\.(isTrue|state|hasText|hasLength)");

    private static final Pattern FIRST_VALUE = Pattern.compile("(java/util/(List|Set|Map)\\.of"
            + "|java/util/Collections\\.empty(List|Set|Map)|java/util/Optional\\.empty|java/util/UUID\\.randomUUID"
            + "|java/time/(Instant|LocalDate|LocalDateTime|OffsetDateTime)\\.now"
            + "|kotlin/collections/CollectionsKt\\.emptyList)\\(\\).+"
            + "|java/lang/(Boolean|Integer|Long|Double)\\.valueOf\\([ZIJD]\\).+");

    private static final Pattern EMPTY_CONSTRUCTOR =
            Pattern.compile("java/lang/(Object|Record)|java/util/(ArrayList|(Linked)?Hash(Set|Map))");

    private HarmlessCalls() {}

    /** Whether the method only throws if its first argument is null. It returns that argument, or nothing. */
    static boolean checksForNull(MethodInsnNode call) {
        return isAmong(NULL_CHECK, call);
    }

    /** Whether the method returns its first argument unless that is null. */
    static boolean replacesNull(MethodInsnNode call) {
        return call.owner.equals("java/util/Objects") && call.name.equals("requireNonNullElse");
    }

    /** Whether the method returns an immutable collection of its owner's type, with the same content as its argument. */
    static boolean copies(MethodInsnNode call) {
        return isAmong(COPY, call);
    }

    static boolean asksWhetherEmpty(MethodInsnNode call) {
        return isAmong(IS_EMPTY, call);
    }

    static boolean asksForSizeOfList(MethodInsnNode call) {
        return call.owner.equals("java/util/List") && call.name.equals("size");
    }

    /** Whether the method behaves in the same way for equal scalars. */
    static boolean testsByValue(MethodInsnNode call) {
        return isAmong(TEST_BY_VALUE, call);
    }

    /** Whether the method cannot fail, as those do that commonly initialize a field. */
    static boolean givesFirstValue(MethodInsnNode call) {
        return FIRST_VALUE.matcher(call.owner + "." + call.name + call.desc).matches();
    }

    /** Whether this class of the JDK has a constructor without parameters that cannot fail. */
    static boolean hasEmptyConstructor(String internalName) {
        return EMPTY_CONSTRUCTOR.matcher(internalName).matches();
    }

    static boolean isScalar(Class<?> type) {
        return type.isPrimitive()
                || SCALAR_CLASS.matcher(type.getName().replace('.', '/')).matches();
    }

    /** Whether a static field is a constant such as {@code BigDecimal.ZERO}. */
    static boolean isScalarConstant(FieldInsnNode field) {
        return SCALAR_CLASS.matcher(field.owner).matches() && field.desc.equals("L" + field.owner + ";");
    }

    private static boolean isAmong(Pattern methods, MethodInsnNode call) {
        return methods.matcher(call.owner + "." + call.name).matches();
    }
}
