package io.raftify.replication.analysis;

import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.ClassFileReader;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.Instructions;
import io.raftify.replication.bytecode.UnknownReachException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;

/** The parsed class files that the analyses of one application context share while it starts. Thread-safe. */
@NullMarked
public final class ClassFiles implements AopInfrastructureBean {

    private record Key(@Nullable ClassLoader loader, String name) {}

    private final Map<Key, Optional<ClassNode>> parsed = new ConcurrentHashMap<>();
    private final Map<MethodNode, Code> codes = new ConcurrentHashMap<>();
    private final Map<AbstractInsnNode, Site> sites = new ConcurrentHashMap<>();
    private final Map<Class<?>, Inspection> inspections = new ConcurrentHashMap<>();
    private final Map<Code, List<Program>> programs = new ConcurrentHashMap<>();
    private volatile boolean released;

    /** Frees the memory, at the end of the start. */
    public void release() {
        released = true;
        parsed.clear();
        codes.clear();
        sites.clear();
        inspections.clear();
        programs.clear();
    }

    /** The cache for one analysis: this one during the start, and a temporary one later. */
    ClassFiles open() {
        return released ? new ClassFiles() : this;
    }

    /** The class as the loader of {@code user} finds it; null if it has no file. */
    @Nullable ClassNode find(String internalName, Class<?> user) {
        Key key = new Key(user.getClassLoader(), internalName);
        return parsed.computeIfAbsent(key, unused -> ClassFileReader.withLines(internalName, user))
                .orElse(null);
    }

    /** Throws {@link UnknownReachException} if the class has no readable file. */
    ClassNode of(Class<?> type) {
        String name = Type.getInternalName(type);
        return ClassFileReader.require(name, () -> Optional.ofNullable(find(name, type)));
    }

    /** The method with the sources of its values. All checks share it, so each method is analyzed once. */
    Code code(ClassNode owner, MethodNode method) {
        return codes.computeIfAbsent(method, unused -> new Code(owner, method, sites));
    }

    /** Empty if the method's class has no file. */
    Stream<Code> code(Method method) {
        Class<?> owner = method.getDeclaringClass();
        return Stream.ofNullable(find(Type.getInternalName(owner), owner))
                .flatMap(file ->
                        Instructions.methods(file, Classes.signature(method)).map(each -> code(file, each)));
    }

    /** The instructions and arguments that a value comes from in its own method. */
    Stream<Site> sources(SourceValue value) {
        return value.insns.stream().map(sites::get).filter(Objects::nonNull);
    }

    /** Null for a label, a line number or unreachable code. */
    @Nullable Site siteOf(AbstractInsnNode instruction) {
        return sites.get(instruction);
    }

    /** Keeps the program of an inspected bean for the analysis of the whole application. */
    void add(Program program) {
        program.codes()
                .forEach(code -> programs.computeIfAbsent(code, none -> new CopyOnWriteArrayList<>())
                        .add(program));
    }

    Stream<Program> programsWith(Code method) {
        return programs.getOrDefault(method, List.of()).stream();
    }

    Inspection inspection(Class<?> bean, Supplier<Inspection> inspect) {
        return inspections.computeIfAbsent(bean, unused -> inspect.get());
    }
}
