package io.raftify.replication.bytecode;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.CallGraph.Access;
import io.raftify.replication.bytecode.CallGraph.Body;
import io.raftify.replication.bytecode.CallGraph.Instance;
import io.raftify.replication.bytecode.CallGraph.Node;
import io.raftify.replication.bytecode.CallGraph.Signature;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The code that all commands, or all queries, of an application can run, with its calls in both directions. */
@NullMarked
final class Reach {

    private final ClassFiles files;
    private final HeldObjects objects;
    private final CallGraph graph;
    private final Collection<Signature> entries;
    private final Map<MethodNode, Code> codes = new HashMap<>();
    private final Map<AbstractInsnNode, Site> analyzed = new HashMap<>();
    private final Map<AbstractInsnNode, Node> nodes = new LinkedHashMap<>();
    private final Map<Node, List<Node>> predecessors = new HashMap<>();
    private final Map<Code, List<Call>> callers = new HashMap<>();
    private final Map<Field, List<Site>> assignments = new HashMap<>();

    /** For each node, the nearest entry point that reaches it without passing a {@code @Deterministic} method. */
    private final Map<Node, Signature> unreviewed;

    /** Takes a completed graph. */
    Reach(ClassFiles files, HeldObjects objects, Collection<Signature> entries) {
        this.files = files;
        this.entries = entries;
        this.objects = objects;
        this.graph = objects.graph();
        this.unreviewed = reachedFrom(entries, node -> !isReviewed(node));
        for (Node node : reachedFrom(entries, any -> true).keySet()) {
            successors(node)
                    .forEach(next -> predecessors
                            .computeIfAbsent(next, none -> new ArrayList<>())
                            .add(node));
            sitesOf(node).forEach(site -> nodes.putIfAbsent(site.instruction(), node));
        }
        sites().filter(site -> entryTo(site) != null).forEach(site -> {
            if (site instanceof Call call) {
                targets(call)
                        .forEach(target -> callers.computeIfAbsent(target, none -> new ArrayList<>())
                                .add(call));
            }
        });
    }

    private boolean isReviewed(Node node) {
        Node method = node instanceof CallGraph.Callback callback ? callback.creator() : node;
        return method instanceof Body body && code(body).isReviewed();
    }

    private Map<Node, Signature> reachedFrom(Collection<Signature> entries, Predicate<Node> passes) {
        Map<Node, Signature> reached = new LinkedHashMap<>();
        entries.forEach(entry -> reached.put(entry, entry));
        Deque<Node> pending = new ArrayDeque<>(entries);
        for (Node node = pending.poll(); node != null; node = pending.poll()) {
            Signature entry = Objects.requireNonNull(reached.get(node));
            for (Node next : successors(node)) {
                if (passes.test(next) && reached.putIfAbsent(next, entry) == null) {
                    pending.add(next);
                }
            }
        }
        return reached;
    }

    private Collection<Node> successors(Node node) {
        return graph.successors(node).stream()
                .filter(next -> !(next instanceof Body body && isUnlikely(node, body)))
                .toList();
    }

    private boolean isUnlikely(Node from, Body body) {
        boolean anyClass = from instanceof Instance || (from instanceof Signature call && call.owner() == Object.class);
        if (anyClass && body.method().name.equals("toString")) {
            // Every object has one, mostly for the log.
            return true;
        }
        // Like a lambda, an anonymous class belongs to the method that creates it.
        return from instanceof Signature
                && files.of(body.owner()).outerClass != null
                && !objects.hasObjectsOf(body.owner())
                && graph.successors(new Instance(body.owner())).contains(body);
    }

    private List<Site> sitesOf(Node node) {
        if (node instanceof CallGraph.Callback callback) {
            Code creator = code(callback.creator());
            return creator.sites().stream()
                    .filter(site -> site.instruction().equals(callback.instruction()))
                    .toList();
        }
        return node instanceof Body body ? code(body).sites() : List.of();
    }

    private Code code(Body body) {
        return codes.computeIfAbsent(body.method(), method -> {
            Code code = new Code(files.of(body.owner()), method, false);
            code.analyze(analyzed);
            return code;
        });
    }

    /** A method that need not be reachable. */
    Stream<Code> code(Method method) {
        Class<?> owner = method.getDeclaringClass();
        return Stream.ofNullable(files.find(Type.getInternalName(owner), owner))
                .flatMap(file -> file.methods.stream())
                .filter(each ->
                        each.name.equals(method.getName()) && each.desc.equals(Type.getMethodDescriptor(method)))
                .map(each -> code(new Body(owner, each)));
    }

    Collection<Signature> entries() {
        return entries;
    }

    /** Adds a call that a library makes for the instruction. It takes a new {@code Reach} to see it. */
    void addCall(Site site, Signature call) {
        graph.hold(call.owner());
        graph.link(Objects.requireNonNull(nodes.get(site.instruction())), call);
        graph.call(call);
    }

    HeldObjects objects() {
        return objects;
    }

    /** All instructions that can run. */
    Stream<Site> sites() {
        return nodes.keySet().stream().map(analyzed::get);
    }

    /** Whether the instruction ran earlier, such as in a constructor of a bean. */
    boolean isOutside(Site site) {
        return !nodes.containsKey(site.instruction());
    }

    /** Null if only {@code @Deterministic} methods lead there. */
    @Nullable Signature entryTo(Site site) {
        return unreviewed.get(nodes.get(site.instruction()));
    }

    /** Everything that can lead to one of the sites. */
    Set<Node> leadingTo(Collection<Site> sites) {
        Set<Node> found = new HashSet<>();
        Deque<Node> pending = new ArrayDeque<>();
        sites.forEach(site -> Stream.ofNullable(nodes.get(site.instruction())).forEach(pending::add));
        for (Node node = pending.poll(); node != null; node = pending.poll()) {
            if (found.add(node)) {
                pending.addAll(predecessors.getOrDefault(node, List.of()));
            }
        }
        return found;
    }

    @Nullable Signature signature(Call call) {
        return graph.meaningOf(call.instruction()) instanceof Signature signature ? signature : null;
    }

    /** The application's field that the instruction reads or writes. */
    @Nullable Field field(Site site) {
        return site.instruction() instanceof FieldInsnNode
                        && graph.meaningOf(site.instruction()) instanceof Access access
                ? access.field()
                : null;
    }

    boolean reads(Field field) {
        return unreviewed.containsKey(new Access(field, false));
    }

    List<Body> bodies(Call call) {
        return Stream.ofNullable(signature(call))
                .flatMap(signature -> graph.successors(signature).stream())
                .filter(Body.class::isInstance)
                .map(Body.class::cast)
                .toList();
    }

    List<Code> targets(Call call) {
        return bodies(call).stream().map(this::code).toList();
    }

    List<Call> callers(Code code) {
        return callers.getOrDefault(code, List.of());
    }

    /** Whether the method of the instruction is neither an entry point nor called by a library. */
    boolean isOnlyCalledDirectly(Site site) {
        return predecessors.getOrDefault(nodes.get(site.instruction()), List.of()).stream()
                .allMatch(from -> from instanceof Signature && !entries.contains(from));
    }

    /** The instructions and arguments that a value comes from in its own method. */
    Stream<Site> sources(SourceValue value) {
        return value.insns.stream().map(analyzed::get).filter(Objects::nonNull);
    }

    /** The assignments of a field in its own class, whether they are reachable or not. */
    List<Site> assignments(Field field) {
        Class<?> owner = field.getDeclaringClass();
        Predicate<AbstractInsnNode> assigns = instruction -> instruction instanceof FieldInsnNode access
                && (access.getOpcode() == Opcodes.PUTFIELD || access.getOpcode() == Opcodes.PUTSTATIC)
                && access.name.equals(field.getName())
                && access.owner.equals(Type.getInternalName(owner));
        return assignments.computeIfAbsent(
                field,
                unused -> files.of(owner).methods.stream()
                        .filter(method ->
                                Stream.of(method.instructions.toArray()).anyMatch(assigns))
                        .flatMap(method -> code(new Body(owner, method)).sites().stream())
                        .filter(site -> assigns.test(site.instruction()))
                        .toList());
    }
}
