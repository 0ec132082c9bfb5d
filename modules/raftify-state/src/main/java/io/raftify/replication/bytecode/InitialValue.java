package io.raftify.replication.bytecode;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.replication.kotlin.KotlinTypes;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a field holds if stored data lacks it: its Kotlin default, or what a constructor without parameters sets. It is read from the
 * class files, so it runs no constructor and needs no kotlin-reflect.
 *
 * @since 0.1.0
 */
@NullMarked
public enum InitialValue {
    /** Null, zero or false. */
    NOTHING,
    /** An empty container, or the value of a required parameter that rejects null. */
    NOT_NULL,
    /** Anything else, or unknown. */
    OTHER;

    private static final String CONSTRUCTOR = "<init>";
    private static final String SELF = "load0";
    private static final String ZERO = "zero";

    private static final Pattern EMPTY = Pattern.compile("new dup java/util/\\S+\\.<init>\\(\\)V"
            + "|(java/util|kotlin/collections)/\\w+\\.(of|empty\\w*)\\(\\)\\S+");

    public static InitialValue of(Class<?> type, Field field) {
        String owner = Type.getInternalName(field.getDeclaringClass());
        boolean kotlin = KotlinTypes.isKotlin(field.getDeclaringClass());
        if (!kotlin && type.isRecord()) {
            return NOTHING;
        }
        try {
            InitialValue found = NOTHING;
            boolean read = false;
            Set<MethodNode> methods = runByConstructors(type, kotlin);
            for (MethodNode method : methods) {
                List<String> words = words(method);
                read |= words.contains("get " + owner + "." + field.getName());
                for (int i = 0; i < words.size(); i++) {
                    if (words.get(i).equals("put " + owner + "." + field.getName())) {
                        List<String> value = words.subList(words.subList(0, i).lastIndexOf(SELF) + 1, i);
                        boolean parameter = kotlin
                                && type == field.getDeclaringClass()
                                && method.name.equals(CONSTRUCTOR)
                                && isFirstStoreOfParameter(words, i);
                        InitialValue assigned =
                                parameter ? ofParameter(methods, method, value.get(0)) : classify(value);
                        found = Collections.max(List.of(found, assigned));
                    }
                }
            }
            // The constructor may fill the container.
            return read && found == NOT_NULL ? OTHER : found;
        } catch (UnknownReachException unknown) {
            return OTHER;
        }
    }

    /** The clock or random value, such as {@code Instant.now()}, that a Java constructor without parameters assigns; null if none is found. */
    public static @Nullable String clockOrChance(Class<?> type, Field field) {
        return clocksOrChances(type, field, false).stream()
                .flatMap(Optional::stream)
                .findFirst()
                .orElse(null);
    }

    /** As {@link #clockOrChance}, if the field gets such a value whichever constructor runs. */
    public static @Nullable String clockOrChanceInEveryConstructor(Class<?> type, Field field) {
        List<Optional<String>> found = clocksOrChances(type, field, true);
        return found.isEmpty() || found.contains(Optional.<String>empty())
                ? null
                : found.get(0).orElseThrow();
    }

    /** One element for each assignment. */
    private static List<Optional<String>> clocksOrChances(Class<?> type, Field field, boolean withParameters) {
        String owner = Type.getInternalName(field.getDeclaringClass());
        List<Optional<String>> found = new ArrayList<>();
        try {
            for (MethodNode method : runByConstructors(type, withParameters)) {
                for (List<AbstractInsnNode> statements :
                        InitializerCode.assignments(InitializerCode.instructions(method), owner, field.getName())) {
                    int receiver =
                            statements.stream().map(InitialValue::word).toList().lastIndexOf(SELF);
                    InitializerCode code = new InitializerCode(type, true);
                    code.add(statements.subList(receiver + 1, statements.size()));
                    found.add(Optional.ofNullable(code.nondeterminism()));
                }
            }
        } catch (UnknownReachException unknown) {
            found.add(Optional.empty());
        }
        return found;
    }

    /** The constructors, and the methods of the class and its superclasses that they call. */
    private static Set<MethodNode> runByConstructors(Class<?> type, boolean withParameters) {
        List<ClassNode> levels = Classes.hierarchy(type)
                .takeWhile(level -> !level.getName().startsWith("java."))
                .map(ClassFileReader::withoutLines)
                .toList();
        String constructor = withParameters ? CONSTRUCTOR : CONSTRUCTOR + "()V";
        Stream<MethodNode> roots = levels.stream().limit(1).flatMap(own -> Instructions.methods(own, constructor));
        return Walk.from(roots.toList(), method -> Instructions.calledBy(method, levels));
    }

    /** A later store of the same parameter initializes a property in the class body. */
    private static boolean isFirstStoreOfParameter(List<String> words, int store) {
        String load = words.get(store - 1);
        for (int i = 1; i < store; i++) {
            if (words.get(i).startsWith("put ") && words.get(i - 1).equals(load)) {
                return false;
            }
        }
        return load.matches("load[1-9]\\d*") && words.get(store - 2).equals(SELF);
    }

    /** A synthetic constructor with bit masks after the same parameters stores each default in its parameter. */
    private static InitialValue ofParameter(Set<MethodNode> methods, MethodNode constructor, String load) {
        String descriptor = Pattern.quote(constructor.desc.replace(")V", ""))
                + "I+Lkotlin/jvm/internal/DefaultConstructorMarker;\\)V";
        for (MethodNode method : methods) {
            List<String> words = method.desc.matches(descriptor) ? words(method) : List.of();
            int store = words.indexOf(load.replace("load", "store"));
            if (store >= 0) {
                return classify(words.subList(words.subList(0, store).lastIndexOf("and") + 2, store));
            }
        }
        boolean checked = String.join(" ", words(constructor))
                .contains(load + " other kotlin/jvm/internal/Intrinsics.checkNotNullParameter");
        return checked ? NOT_NULL : NOTHING;
    }

    private static InitialValue classify(List<String> expression) {
        String text = String.join(" ", expression);
        if (text.equals(ZERO)) {
            return NOTHING;
        }
        return EMPTY.matcher(text).matches() ? NOT_NULL : OTHER;
    }

    private static List<String> words(MethodNode method) {
        return InitializerCode.instructions(method).stream()
                .filter(each -> each.getOpcode() != Opcodes.CHECKCAST)
                .map(InitialValue::word)
                .toList();
    }

    private static String word(AbstractInsnNode instruction) {
        int opcode = instruction.getOpcode();
        if (instruction instanceof VarInsnNode variable) {
            return (opcode <= Opcodes.ALOAD ? "load" : "store") + variable.var;
        }
        if (instruction instanceof FieldInsnNode field) {
            return (opcode == Opcodes.PUTFIELD ? "put " : "get ") + field.owner + "." + field.name;
        }
        if (instruction instanceof MethodInsnNode call) {
            return call.owner + "." + call.name + call.desc;
        }
        return switch (opcode) {
            case Opcodes.ACONST_NULL, Opcodes.ICONST_0, Opcodes.LCONST_0, Opcodes.FCONST_0, Opcodes.DCONST_0 -> ZERO;
            case Opcodes.NEW -> "new";
            case Opcodes.DUP -> "dup";
            case Opcodes.IAND -> "and";
            default -> "other";
        };
    }
}
