package io.raftify.replication.analysis;

import io.raftify.annotation.ReplicatedState;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AnnotationNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.FieldNode;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.bytecode.Classes;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The class files that are looked into: those of the bean's own classes, which are its class and what that inherits from, of
 * their packages, and of the classes that are given the bean; as far as they are the user's.
 */
final class BeanClasses {

    private static final String STATE = Type.getDescriptor(ReplicatedState.class);

    private final Class<?> bean;
    private final ApplicationCode application;
    private final ClassFiles files;
    private final @Nullable Class<?> ownForm;
    private final Map<String, Class<?>> own = new LinkedHashMap<>();
    private final Set<String> packages;
    private final Set<String> admitted = new HashSet<>();

    private final Map<String, Mark> marks = new HashMap<>();

    private final Set<String> withoutFile = new LinkedHashSet<>();
    private final Map<String, Class<?>> supertypes = new HashMap<>();

    BeanClasses(ClassFiles files, Class<?> bean, Class<?> ownForm) {
        this.bean = bean;
        this.files = files;
        this.application = new ApplicationCode(List.of(bean));
        this.ownForm = ownForm.isAssignableFrom(bean) ? ownForm : null;
        Classes.withSupertypes(bean).forEach(each -> {
            String name = Type.getInternalName(each);
            supertypes.put(name, each);
            if (each != ownForm && !application.isFramework(name)) {
                own.put(name, each);
                for (Method method : each.getDeclaredMethods()) {
                    if (!method.getName().endsWith(KotlinCode.SUSPEND_BODY)) {
                        Mark.of(method).ifPresent(mark -> marks.putIfAbsent(Classes.signature(method), mark));
                    }
                }
            }
        });
        this.packages = own.keySet().stream().map(BeanClasses::packageOf).collect(Collectors.toSet());
    }

    /** Looks into a class of another package too, unless it belongs to a library. */
    void admit(String name) {
        Classes.loadIfPresent(bean, name)
                .flatMap(Classes::withSupertypes)
                .filter(application::contains)
                .map(Type::getInternalName)
                .forEach(admitted::add);
    }

    boolean isLibrary(String name) {
        return application.isLibrary(name);
    }

    boolean isInOwnPackage(String name) {
        return packages.contains(packageOf(name));
    }

    private static String packageOf(String name) {
        return name.substring(0, name.lastIndexOf('/') + 1);
    }

    // Class files.

    /** Null if the class is not one to be looked into, or has no file, as one that was made at run time. */
    @Nullable ClassNode find(@Nullable String name) {
        return name != null && (isInOwnPackage(name) || admitted.contains(name)) ? read(name) : null;
    }

    private @Nullable ClassNode read(String name) {
        ClassNode node = files.find(name, bean);
        if (node == null && Classes.loadIfPresent(bean, name).findAny().isPresent()) {
            withoutFile.add(name.replace('/', '.'));
        }
        return node;
    }

    /** Why some of the classes that were looked for so far are not inspected; null if all are. */
    @Nullable String unread() {
        return withoutFile.isEmpty() ? null : "there is no class file for " + String.join(", ", withoutFile);
    }

    /** The bean's class first. */
    List<ClassNode> own() {
        return own.keySet().stream()
                .map(each -> Optional.ofNullable(find(each))
                        .orElseThrow(() -> new IllegalStateException(each.replace('/', '.') + " has no class file")))
                .toList();
    }

    /** The field that an instruction means, which may be declared above the class that it names. */
    @Nullable FieldNode field(FieldInsnNode instruction) {
        for (ClassNode level = find(instruction.owner); level != null; level = find(level.superName)) {
            for (FieldNode each : level.fields) {
                if (each.name.equals(instruction.name)) {
                    return each;
                }
            }
        }
        return null;
    }

    static boolean isState(FieldNode field) {
        return isAnnotated(field.visibleAnnotations, STATE);
    }

    /** @param descriptor a regular expression */
    static boolean isAnnotated(@Nullable List<AnnotationNode> annotations, String descriptor) {
        return annotations != null && annotations.stream().anyMatch(each -> each.desc.matches(descriptor));
    }

    // The bean.

    Class<?> bean() {
        return bean;
    }

    /** Whether 'this' is the bean in the methods of that class. */
    boolean isOwn(String name) {
        return own.containsKey(name);
    }

    boolean isOwn(Code code) {
        return isOwn(code.owner().name);
    }

    String describe(Code code) {
        return code.describe(isOwn(code));
    }

    /** The bean's class or its supertype with this internal name; null for any other, and for {@code Object}. */
    @Nullable Class<?> supertype(String name) {
        return supertypes.get(name);
    }

    /** What a method of the bean is declared to be; null if it is neither command nor query. */
    @Nullable Mark mark(Code code) {
        return isOwn(code) && !code.is(Opcodes.ACC_BRIDGE) ? marks.get(code.signature()) : null;
    }

    /** Whether the bean can be had as a value of that type, and commands or queries called by it. */
    boolean hasMarks(String type) {
        return Stream.ofNullable(supertype(type))
                .flatMap(Classes::withSupertypes)
                .flatMap(each -> Stream.of(each.getDeclaredMethods()))
                .anyMatch(each -> marks.containsKey(Classes.signature(each)));
    }

    /** The method as Java knows it; null for constructors. */
    @Nullable Method method(Code code) {
        Class<?> owner = own.get(code.owner().name);
        return owner == null
                ? null
                : Classes.declared(owner, code.signature()).findAny().orElse(null);
    }

    /** Whether the method is one by which the bean writes or restores its own state. */
    boolean isOfOwnForm(Code code) {
        return ownForm != null
                && Stream.of(ownForm.getMethods())
                        .anyMatch(each -> Classes.signature(each).equals(code.signature()));
    }
}
