package io.raftify.replication.analysis;

import io.raftify.asm.ConstantDynamic;
import io.raftify.asm.Handle;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.InvokeDynamicInsnNode;
import io.raftify.asm.tree.LdcInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.Instructions;
import io.raftify.replication.bytecode.LibraryCode;
import io.raftify.replication.bytecode.UnknownReachException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * All code that some methods can run, by rapid type analysis: a virtual call leads to every class known to have an instance. It
 * initializes no class. Not thread-safe.
 */
@NullMarked
public final class CallGraph {

    private static final int MAX_METHODS_OF_A_COMMAND = 2_000;
    private static final int MAX_METHODS_OF_AN_APPLICATION = 200_000;
    private static final String LAMBDAS = "java/lang/invoke/LambdaMetafactory";
    private static final Set<String> BOOTSTRAPS = Set.of(
            LAMBDAS,
            "java/lang/invoke/StringConcatFactory",
            "java/lang/runtime/ObjectMethods",
            "java/lang/runtime/SwitchBootstraps");

    /** Something that leads to code. */
    sealed interface Node {}

    /** A field that the code reads or writes. It leads to the callbacks that the field holds. */
    public record Access(Field field, boolean write) implements Node {}

    /** A call, which leads to the methods that it can select. */
    record Signature(Class<?> owner, String name, String descriptor, boolean virtual) implements Node {

        /** A call that selects this method and none that overrides it. */
        static Signature exactly(Method method) {
            return new Signature(method.getDeclaringClass(), method.getName(), Type.getMethodDescriptor(method), false);
        }
    }

    record Body(Class<?> owner, MethodNode method) implements Node {}

    /** An object, which leads to the methods that libraries can call on it. */
    record Instance(Class<?> type) implements Node {}

    /** A lambda or method reference that was created earlier, by a method that need not be reachable. */
    record Callback(Body creator, AbstractInsnNode instruction) implements Node {}

    private final ClassFiles files;
    private final Consumer<Access> listener;
    private final Predicate<Class<?>> isLibrary;
    private final Consumer<Throwable> unknown;

    /** Whether a library method that may lead anywhere is an error. */
    private final boolean strict;

    private final Set<Class<?>> held = new HashSet<>();
    private final Set<Class<?>> instantiated = new HashSet<>();

    /** Both by the type that a call names. */
    private final Map<Class<?>, Set<Class<?>>> receivers = new HashMap<>();

    private final Map<Class<?>, Set<Signature>> virtualCalls = new LinkedHashMap<>();

    private final Map<Node, Set<Node>> edges = new HashMap<>();
    private final Map<AbstractInsnNode, Node> meanings = new HashMap<>();
    private final Set<Body> found = new HashSet<>();
    private final Deque<Body> unread = new ArrayDeque<>();
    private Predicate<Class<?>> isRead = type -> true;
    private BiPredicate<Class<?>, String> isConfined = LibraryCode::isConfined;
    private int maxMethods;
    private boolean mayUseOrder;

    /**
     * A graph that skips no call: what it cannot follow throws {@link UnknownReachException}.
     *
     * @param listener must {@link #instantiate} the class of every existing object that a field can yield
     */
    public CallGraph(ClassFiles files, Consumer<Access> listener) {
        this(files, listener, LibraryCode::isUnread, CallGraph::fail, true);
    }

    /**
     * Like the other constructor, without reading the code of further libraries.
     *
     * @param confined whether a method of those libraries can reach the application only through its receiver and arguments
     */
    public CallGraph(
            ClassFiles files,
            Consumer<Access> listener,
            Predicate<Class<?>> unread,
            BiPredicate<Class<?>, String> confined) {
        this(files, listener, unread.or(LibraryCode::isUnread), CallGraph::fail, true);
        this.isConfined = confined.or(LibraryCode::isConfined);
    }

    private CallGraph(
            ClassFiles files,
            Consumer<Access> listener,
            Predicate<Class<?>> isLibrary,
            Consumer<Throwable> unknown,
            boolean strict) {
        this.files = files.open();
        this.listener = listener;
        this.isLibrary = isLibrary;
        this.unknown = unknown;
        this.strict = strict;
        this.maxMethods = strict ? MAX_METHODS_OF_A_COMMAND : MAX_METHODS_OF_AN_APPLICATION;
    }

    /**
     * A graph that assumes that libraries call back only the objects that the code creates.
     *
     * @param unknown receives the reason for each instruction that cannot be followed
     */
    static CallGraph ofApplication(
            ClassFiles files, Predicate<Class<?>> application, Consumer<Access> listener, Consumer<Throwable> unknown) {
        return new CallGraph(files, listener, application.negate(), unknown, false);
    }

    static void fail(Throwable reason) {
        throw reason instanceof UnknownReachException known ? known : new UnknownReachException(reason.toString());
    }

    /** Calls still lead to the methods of other classes, but those methods lead nowhere. Call this before adding any code. */
    void restrictTo(Predicate<Class<?>> classes) {
        isRead = classes;
    }

    /** Makes {@link #complete} throw {@link UnknownReachException} when more methods than this are reachable. */
    void limitTo(int methods) {
        maxMethods = methods;
    }

    /** Like {@link #instantiate}, for an existing object that only the application's code calls. */
    void hold(Class<?> type) {
        if (!isLibrary.test(type) && held.add(type)) {
            // Any toString() would lead to those of all beans.
            receive(type, named -> named != Object.class);
            if (type.isSealed()) {
                Stream.of(type.getPermittedSubclasses()).forEach(this::hold);
            }
        }
    }

    /** Lets the calls that name one of the accepted supertypes reach the class. */
    void receive(Class<?> type, Predicate<Class<?>> accepted) {
        Classes.hierarchy(type).filter(accepted).forEach(named -> {
            if (receivers.computeIfAbsent(named, none -> new LinkedHashSet<>()).add(type)) {
                virtualCalls.getOrDefault(named, Set.of()).forEach(call -> dispatch(call, call, type));
            }
        });
    }

    /**
     * Adds the lambdas that may be behind this hidden class: those of the same class that have its interface.
     *
     * @param creators the names of the methods to prefer, if one of them creates such a lambda
     */
    void holdLambda(Node holder, Class<?> lambda, Set<String> creators) {
        Set<String> interfaces =
                Stream.of(lambda.getInterfaces()).map(Type::getDescriptor).collect(Collectors.toSet());
        List<Callback> candidates = new ArrayList<>();
        for (Class<?> owner : lambda.getNestHost().getNestMembers()) {
            if (!lambda.getName().startsWith(owner.getName() + "$$")) {
                continue;
            }
            for (MethodNode method : files.of(owner).methods) {
                for (AbstractInsnNode instruction : method.instructions) {
                    if (instruction instanceof InvokeDynamicInsnNode dynamic
                            && interfaces.contains(
                                    Type.getReturnType(dynamic.desc).getDescriptor())) {
                        candidates.add(new Callback(new Body(owner, method), dynamic));
                    }
                }
            }
        }
        List<Callback> preferred = candidates.stream()
                .filter(each -> creators.contains(each.creator().method().name))
                .toList();
        (preferred.isEmpty() ? candidates : preferred).forEach(callback -> holdCallback(holder, callback));
    }

    /**
     * Adds the callbacks that are created where the field is assigned, or filled by a constructor. A library may hide them, as {@code
     * Comparator.comparing} does, and may be their only caller.
     */
    void holdCallbacksOf(Field field) {
        Class<?> owner = field.getDeclaringClass();
        for (MethodNode method : files.of(owner).methods) {
            boolean createsConstants =
                    owner.isEnum() && !Modifier.isStatic(field.getModifiers()) && method.name.equals("<clinit>");
            List<AbstractInsnNode> all = List.of(method.instructions.toArray());
            if (!createsConstants && all.stream().noneMatch(each -> FieldStatements.uses(each, field))) {
                continue;
            }
            for (AbstractInsnNode instruction :
                    createsConstants ? all : FieldStatements.filling(field, files.code(files.of(owner), method))) {
                holdCallback(new Access(field, false), new Callback(new Body(owner, method), instruction));
            }
        }
    }

    private void holdCallback(Node holder, Callback callback) {
        Class<?> from = callback.creator().owner();
        if (callback.instruction() instanceof InvokeDynamicInsnNode) {
            link(holder, callback);
            visit(callback, from, callback.instruction());
        } else if (callback.instruction() instanceof TypeInsnNode created && created.getOpcode() == Opcodes.NEW) {
            Class<?> type = Classes.load(from, created.desc);
            hold(type);
            Classes.hierarchy(type)
                    .filter(library -> library.isInterface() && isLibrary.test(library))
                    .flatMap(library -> Stream.of(library.getDeclaredMethods()))
                    .filter(method -> Modifier.isAbstract(method.getModifiers()))
                    .forEach(method -> dispatch(holder, signatureOf(method.getDeclaringClass(), method), type));
        }
    }

    /** Adds an instance method as an entry point. */
    public void call(Method method) {
        call(signatureOf(method.getDeclaringClass(), method));
    }

    void call(Signature call) {
        if (!call.virtual()) {
            dispatch(call, call, call.owner());
        } else if (virtualCalls
                .computeIfAbsent(call.owner(), none -> new LinkedHashSet<>())
                .add(call)) {
            receivers.getOrDefault(call.owner(), Set.of()).forEach(type -> dispatch(call, call, type));
        }
    }

    static Signature signatureOf(Class<?> receiver, Method method) {
        return new Signature(receiver, method.getName(), Type.getMethodDescriptor(method), true);
    }

    /** Records that the code can hold an instance of exactly this class, or any constant of this enum. */
    public void instantiate(Class<?> type) {
        if (type.isPrimitive() || type.isArray() || isLibrary.test(type) || !instantiated.add(type)) {
            return;
        }
        receive(type, named -> true);
        // Library code can call whatever a library type declares.
        List<Class<?>> libraries = Classes.hierarchy(type).filter(isLibrary).toList();
        for (MethodNode method : ownLevels(type)
                .flatMap(level -> files.of(level).methods.stream())
                .toList()) {
            if (libraries.stream().anyMatch(each -> Classes.declaresInstanceMethod(each, method.name + method.desc))) {
                dispatch(new Instance(type), new Signature(type, method.name, method.desc, true), type);
            }
        }
        if (type.isEnum() && !Modifier.isFinal(type.getModifiers())) {
            if (type.isSealed()) {
                Stream.of(type.getPermittedSubclasses()).forEach(this::instantiate);
            } else if (strict) {
                throw new UnknownReachException("the constants of " + type.getName() + " have unlisted classes");
            } else {
                files.of(type).innerClasses.stream()
                        .filter(inner -> inner.innerName == null)
                        .map(inner -> Classes.load(type, inner.name))
                        .filter(type::isAssignableFrom)
                        .forEach(this::instantiate);
            }
        }
    }

    /** Reads all methods that have become reachable. */
    public void complete() {
        while (!unread.isEmpty()) {
            Body body = unread.remove();
            if (found.size() > maxMethods) {
                throw new UnknownReachException("it can run more than " + maxMethods + " methods");
            }
            if (Modifier.isNative(body.method().access)) {
                unknown.accept(
                        new UnknownReachException(body.owner().getName() + "." + body.method().name + " is native"));
            }
            for (AbstractInsnNode instruction : body.method().instructions) {
                try {
                    visit(body, body.owner(), instruction);
                } catch (UnknownReachException | LinkageError | TypeNotPresentException reason) {
                    unknown.accept(reason);
                }
            }
        }
    }

    /** Whether the code that was read may depend on the order of a sorted collection, as iterating does and {@code put} does not. */
    public boolean mayUseOrder() {
        return mayUseOrder;
    }

    /** The application's classes of which the code can hold an instance. */
    public Set<Class<?>> instantiated() {
        return Set.copyOf(instantiated);
    }

    int methodCount() {
        return found.size();
    }

    Set<Node> successors(Node node) {
        return edges.getOrDefault(node, Set.of());
    }

    /** The {@link Signature} or {@link Access} of an instruction that was read; null for any other. */
    @Nullable Node meaningOf(AbstractInsnNode instruction) {
        return meanings.get(instruction);
    }

    boolean isInstantiated(Class<?> type) {
        return receivers.getOrDefault(type, Set.of()).stream().anyMatch(instantiated::contains);
    }

    /** The calls on types of the application of which no object is known. */
    List<Signature> callsWithoutReceiver() {
        return virtualCalls.entrySet().stream()
                .filter(calls -> !receivers.containsKey(calls.getKey()) && !isLibrary.test(calls.getKey()))
                .flatMap(calls -> calls.getValue().stream())
                .toList();
    }

    /** Whether a call on a type of the application may reach an object that the field holds. */
    boolean callsApplicationThrough(Field field) {
        return ApplicationCode.classesIn(field).flatMap(this::ownLevels).anyMatch(virtualCalls::containsKey);
    }

    void link(Node from, Node to) {
        if (!strict) {
            edges.computeIfAbsent(from, none -> new LinkedHashSet<>()).add(to);
        }
    }

    private void visit(Node node, Class<?> from, AbstractInsnNode instruction) {

        Consumer<Node> leadsTo = next -> {
            link(node, next);
            if (!(next instanceof Instance)) {
                meanings.putIfAbsent(instruction, next);
            }
        };
        if (instruction instanceof MethodInsnNode call) {
            visitConstant(from, Instructions.target(call), leadsTo);
        } else if (instruction instanceof FieldInsnNode field) {
            access(Classes.load(from, field.owner), field.name, Instructions.isAssignment(field), leadsTo);
        } else if (instruction instanceof TypeInsnNode type && type.getOpcode() == Opcodes.NEW) {
            create(Classes.load(from, type.desc), leadsTo);
        } else if (instruction instanceof LdcInsnNode constant) {
            visitConstant(from, constant.cst, leadsTo);
        } else if (instruction instanceof InvokeDynamicInsnNode dynamic) {
            if (!BOOTSTRAPS.contains(dynamic.bsm.getOwner())) {
                throw new UnknownReachException(from.getName() + " links calls at run time");
            }
            if (dynamic.bsm.getOwner().equals(LAMBDAS)) {
                create(Classes.load(from, Type.getReturnType(dynamic.desc).getInternalName()), leadsTo);
            }
            Stream.of(dynamic.bsmArgs).forEach(argument -> visitConstant(from, argument, leadsTo));
        }
    }

    private void create(Class<?> type, Consumer<Node> leadsTo) {
        leadsTo.accept(new Instance(type));
        instantiate(type);
    }

    private void visitConstant(Class<?> from, Object constant, Consumer<Node> leadsTo) {
        if (constant instanceof ConstantDynamic && strict) {
            throw new UnknownReachException(from.getName() + " links constants at run time");
        } else if (constant instanceof Type type && type.getSort() == Type.OBJECT) {
            // An enum's class yields its constants, and an interface may be a further one of a lambda.
            Class<?> named = Classes.load(from, type.getInternalName());
            if (named.isEnum() || (strict && named.isInterface())) {
                create(named, leadsTo);
            }
        } else if (constant instanceof Handle handle) {
            Class<?> owner = Classes.load(from, handle.getOwner());
            int tag = handle.getTag();
            if (tag <= Opcodes.H_PUTSTATIC) {
                access(owner, handle.getName(), tag >= Opcodes.H_PUTFIELD, leadsTo);
                return;
            }
            if (tag == Opcodes.H_NEWINVOKESPECIAL) {
                create(owner, leadsTo);
            }
            boolean virtual = tag == Opcodes.H_INVOKEVIRTUAL || tag == Opcodes.H_INVOKEINTERFACE;
            invoke(from, new Signature(owner, handle.getName(), handle.getDesc(), virtual), leadsTo);
        }
    }

    private void access(Class<?> owner, String name, boolean write, Consumer<Node> leadsTo) {
        ownLevels(owner)
                .flatMap(type -> Stream.of(type.getDeclaredFields()))
                .filter(field -> field.getName().equals(name))
                .forEach(field -> {
                    if (!write && KotlinCode.isSingleton(field)) {
                        create(field.getType(), leadsTo);
                    } else {
                        Access access = new Access(field, write);
                        leadsTo.accept(access);
                        listener.accept(access);
                    }
                });
    }

    private void invoke(Class<?> from, Signature call, Consumer<Node> leadsTo) {
        if (strict) {
            mayUseOrder |= OrderedAccess.isPossible(from, call.owner(), call.name(), call.descriptor());
            Stream<Class<?>> levels = Stream.iterate(call.owner(), Objects::nonNull, Class::getSuperclass);
            if (!levels.filter(isLibrary).limit(1).allMatch(library -> isConfined.test(library, call.name()))) {
                throw new UnknownReachException("it calls " + call.owner().getName() + "." + call.name());
            }
        }
        leadsTo.accept(call);
        call(call);
    }

    /** A strict graph takes overridden methods too. */
    private void dispatch(Node from, Signature call, Class<?> receiver) {
        List<Body> declared = ownLevels(receiver)
                .flatMap(type -> Instructions.methods(files.of(type), call.name() + call.descriptor())
                        .map(method -> new Body(type, method)))
                .toList();
        for (Body body : declared) {
            if (!Modifier.isAbstract(body.method().access)
                    && (strict || declared.stream().noneMatch(other -> overrides(other, body)))) {
                link(from, body);
                if (isRead.test(body.owner()) && found.add(body)) {
                    unread.add(body);
                }
            }
        }
    }

    private static boolean overrides(Body lower, Body upper) {
        boolean inherited = (upper.method().access & (Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED)) != 0
                || (!Modifier.isPrivate(upper.method().access)
                        && upper.owner().getPackageName().equals(lower.owner().getPackageName()));
        return inherited
                && lower.owner() != upper.owner()
                && !Modifier.isPrivate(lower.method().access)
                && (upper.owner().isAssignableFrom(lower.owner())
                        || (upper.owner().isInterface() && !lower.owner().isInterface()));
    }

    private Stream<Class<?>> ownLevels(Class<?> type) {
        return Classes.hierarchy(type).filter(level -> !isLibrary.test(level));
    }
}
