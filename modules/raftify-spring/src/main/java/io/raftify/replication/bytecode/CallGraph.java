package io.raftify.replication.bytecode;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ConstantDynamic;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;

/**
 * All code that a method can run, by rapid type analysis: a virtual call leads to every class known to have an instance. Unlike
 * {@link Program}, it never skips a call; what it cannot follow throws {@link UnknownReachException}. It initializes no class.
 */
@NullMarked
public final class CallGraph {

    private static final int MAX_METHODS = 2_000;

    private static final String LAMBDAS = "java/lang/invoke/LambdaMetafactory";
    private static final Set<String> BOOTSTRAPS = Set.of(
            LAMBDAS,
            "java/lang/invoke/StringConcatFactory",
            "java/lang/runtime/ObjectMethods",
            "java/lang/runtime/SwitchBootstraps");

    /** A field that the code reads or writes. */
    public record Access(Field field, boolean write) {}

    /** Parsed class files, which several graphs on one thread can share. */
    public static final class ClassFiles {
        private final Map<Class<?>, ClassNode> parsed = new HashMap<>();

        private List<MethodNode> methodsOf(Class<?> type) {
            return parsed.computeIfAbsent(type, ClassFiles::parse).methods;
        }

        private static ClassNode parse(Class<?> type) {
            try {
                return ClassFile.of(type);
            } catch (IOException unreadable) {
                throw new UnknownReachException(type.getName() + " has no readable class file");
            }
        }
    }

    private record Signature(Class<?> owner, String name, String descriptor) {}

    private record Body(Class<?> owner, MethodNode method) {}

    private final ClassFiles files;
    private final Consumer<Access> listener;
    private final Predicate<Class<?>> isLibrary;

    /** Whether a library method that may lead anywhere is an error. */
    private final boolean strict;

    private final Set<Class<?>> held = new LinkedHashSet<>();
    private final Set<Class<?>> instantiated = new LinkedHashSet<>();
    private final Set<Signature> virtualCalls = new LinkedHashSet<>();
    private final Set<Body> found = new HashSet<>();
    private final Deque<Body> unread = new ArrayDeque<>();
    private boolean mayUseOrder;

    /** @param listener must {@link #instantiate} the class of every existing object that a field can yield */
    public CallGraph(ClassFiles files, Consumer<Access> listener) {
        this(files, listener, LibraryCode::isUnread, true);
    }

    private CallGraph(ClassFiles files, Consumer<Access> listener, Predicate<Class<?>> isLibrary, boolean strict) {
        this.files = files;
        this.listener = listener;
        this.isLibrary = isLibrary;
        this.strict = strict;
    }

    /** A graph that assumes that libraries call back only the objects that the code creates. */
    public static CallGraph ofApplication(Predicate<Class<?>> isLibrary, Consumer<Access> listener) {
        return new CallGraph(new ClassFiles(), listener, isLibrary, false);
    }

    /** Like {@link #instantiate}, for an existing object that only the application's code calls. */
    public void hold(Class<?> type) {
        if (held.add(type)) {
            virtualCalls.forEach(call -> dispatchToHeld(call, type));
        }
    }

    private void dispatchToHeld(Signature call, Class<?> type) {
        // Any toString() would lead to those of all beans.
        if (call.owner() != Object.class) {
            dispatch(call, type);
        }
    }

    /** Adds the lambdas that may be behind this hidden class: those of the same class that have its interface. */
    public void holdLambda(Class<?> lambda) {
        Set<String> interfaces =
                Stream.of(lambda.getInterfaces()).map(Type::getDescriptor).collect(Collectors.toSet());
        for (Class<?> owner : lambda.getNestHost().getNestMembers()) {
            if (!lambda.getName().startsWith(owner.getName() + "$$")) {
                continue;
            }
            for (MethodNode method : files.methodsOf(owner)) {
                for (AbstractInsnNode instruction : method.instructions) {
                    if (instruction instanceof InvokeDynamicInsnNode dynamic
                            && interfaces.contains(
                                    Type.getReturnType(dynamic.desc).getDescriptor())) {
                        visit(owner, dynamic);
                    }
                }
            }
        }
    }

    /**
     * Adds the callbacks that are created where the field is assigned, or filled by a constructor. A library may hide them, as {@code
     * Comparator.comparing} does, and may be their only caller.
     */
    public void holdCallbacksOf(Field field) {
        Class<?> owner = field.getDeclaringClass();
        for (MethodNode method : files.methodsOf(owner)) {
            FieldStatements.filling(field, method).forEach(instruction -> holdCallback(owner, instruction));
        }
    }

    private void holdCallback(Class<?> from, AbstractInsnNode instruction) {
        if (instruction instanceof InvokeDynamicInsnNode) {
            visit(from, instruction);
        } else if (instruction instanceof TypeInsnNode created && instruction.getOpcode() == Opcodes.NEW) {
            Class<?> type = load(from, created.desc);
            hold(type);
            supertypes(type)
                    .filter(library -> library.isInterface() && isLibrary.test(library))
                    .flatMap(library -> Stream.of(library.getDeclaredMethods()))
                    .filter(method -> Modifier.isAbstract(method.getModifiers()))
                    .forEach(method -> dispatch(signatureOf(method), type));
        }
    }

    /** Adds an instance method as an entry point. */
    public void call(Method method) {
        callVirtual(signatureOf(method));
    }

    private static Signature signatureOf(Method method) {
        return new Signature(method.getDeclaringClass(), method.getName(), Type.getMethodDescriptor(method));
    }

    /** Records that the code can hold an instance of exactly this class, or any constant of this enum. */
    public void instantiate(Class<?> type) {
        if (type.isPrimitive() || type.isArray() || isLibrary.test(type) || !instantiated.add(type)) {
            return;
        }
        virtualCalls.forEach(call -> dispatch(call, type));
        // Library code can call whatever a library type declares.
        supertypes(type)
                .filter(isLibrary)
                .flatMap(library -> Stream.of(library.getDeclaredMethods()))
                .filter(method -> !Modifier.isStatic(method.getModifiers()))
                .forEach(method -> dispatch(signatureOf(method), type));
        if (type.isEnum() && !Modifier.isFinal(type.getModifiers())) {
            if (!type.isSealed()) {
                throw new UnknownReachException("the constants of " + type.getName() + " have unlisted classes");
            }
            Stream.of(type.getPermittedSubclasses()).forEach(this::instantiate);
        }
    }

    /** Reads all methods that have become reachable. */
    public void complete() {
        while (!unread.isEmpty()) {
            Body body = unread.remove();
            if (found.size() > MAX_METHODS) {
                throw new UnknownReachException("it can run more than " + MAX_METHODS + " methods");
            }
            if (Modifier.isNative(body.method().access)) {
                throw new UnknownReachException(body.owner().getName() + "." + body.method().name + " is native");
            }
            body.method().instructions.forEach(instruction -> visit(body.owner(), instruction));
        }
    }

    /** Whether the code that was read may depend on the order of a sorted collection, as iterating does and {@code put} does not. */
    public boolean mayUseOrder() {
        return mayUseOrder;
    }

    private void visit(Class<?> from, AbstractInsnNode instruction) {
        int opcode = instruction.getOpcode();
        if (instruction instanceof MethodInsnNode call) {
            invoke(
                    from,
                    new Signature(load(from, call.owner), call.name, call.desc),
                    opcode == Opcodes.INVOKEVIRTUAL || opcode == Opcodes.INVOKEINTERFACE);
        } else if (instruction instanceof FieldInsnNode field) {
            access(load(from, field.owner), field.name, opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC);
        } else if (instruction instanceof TypeInsnNode type && opcode == Opcodes.NEW) {
            instantiate(load(from, type.desc));
        } else if (instruction instanceof LdcInsnNode constant) {
            visitConstant(from, constant.cst);
        } else if (instruction instanceof InvokeDynamicInsnNode dynamic) {
            if (!BOOTSTRAPS.contains(dynamic.bsm.getOwner())) {
                throw new UnknownReachException(from.getName() + " links calls at run time");
            }
            if (dynamic.bsm.getOwner().equals(LAMBDAS)) {
                instantiate(load(from, Type.getReturnType(dynamic.desc).getInternalName()));
            }
            Stream.of(dynamic.bsmArgs).forEach(argument -> visitConstant(from, argument));
        }
    }

    private void visitConstant(Class<?> from, Object constant) {
        if (constant instanceof ConstantDynamic) {
            throw new UnknownReachException(from.getName() + " links constants at run time");
        } else if (constant instanceof Type type && type.getSort() == Type.OBJECT) {
            // An enum's class yields its constants, and an interface may be a further one of a lambda.
            Class<?> named = load(from, type.getInternalName());
            if (named.isEnum() || named.isInterface()) {
                instantiate(named);
            }
        } else if (constant instanceof Handle handle) {
            Class<?> owner = load(from, handle.getOwner());
            int tag = handle.getTag();
            if (tag <= Opcodes.H_PUTSTATIC) {
                access(owner, handle.getName(), tag >= Opcodes.H_PUTFIELD);
                return;
            }
            if (tag == Opcodes.H_NEWINVOKESPECIAL) {
                instantiate(owner);
            }
            invoke(
                    from,
                    new Signature(owner, handle.getName(), handle.getDesc()),
                    tag == Opcodes.H_INVOKEVIRTUAL || tag == Opcodes.H_INVOKEINTERFACE);
        }
    }

    private void access(Class<?> owner, String name, boolean write) {
        supertypes(owner)
                .filter(isLibrary.negate())
                .flatMap(type -> Stream.of(type.getDeclaredFields()))
                .filter(field -> field.getName().equals(name))
                .forEach(field -> {
                    if (!write && KotlinCode.isSingleton(field)) {
                        instantiate(field.getType());
                    } else {
                        listener.accept(new Access(field, write));
                    }
                });
    }

    private void invoke(Class<?> from, Signature call, boolean virtual) {
        mayUseOrder |= OrderedAccess.isPossible(from, call.owner(), call.name(), call.descriptor());
        Class<?> library = call.owner();
        while (library != null && !LibraryCode.isUnread(library)) {
            library = library.getSuperclass();
        }
        if (strict && library != null && !LibraryCode.isConfined(library, call.name())) {
            throw new UnknownReachException("it calls " + call.owner().getName() + "." + call.name());
        }
        if (virtual) {
            callVirtual(call);
        } else {
            dispatch(call, call.owner());
        }
    }

    private void callVirtual(Signature call) {
        if (virtualCalls.add(call)) {
            instantiated.forEach(type -> dispatch(call, type));
            held.forEach(type -> dispatchToHeld(call, type));
        }
    }

    /** Takes overridden methods too, which is simpler than the JVM's rules for selecting one. */
    private void dispatch(Signature call, Class<?> receiver) {
        if (!call.owner().isAssignableFrom(receiver)) {
            return;
        }
        supertypes(receiver).filter(isLibrary.negate()).forEach(type -> {
            for (MethodNode method : files.methodsOf(type)) {
                if (method.name.equals(call.name())
                        && method.desc.equals(call.descriptor())
                        && found.add(new Body(type, method))) {
                    unread.add(new Body(type, method));
                }
            }
        });
    }

    private static Stream<Class<?>> supertypes(@Nullable Class<?> type) {
        return type == null
                ? Stream.empty()
                : Stream.concat(
                        Stream.concat(Stream.of(type), supertypes(type.getSuperclass())),
                        Stream.of(type.getInterfaces()).flatMap(CallGraph::supertypes));
    }

    private static Class<?> load(Class<?> from, String internalName) {
        try {
            return Class.forName(internalName.replace('/', '.'), false, from.getClassLoader());
        } catch (ClassNotFoundException absent) {
            throw new UnknownReachException(from.getName() + " refers to the missing class " + absent.getMessage());
        }
    }
}
