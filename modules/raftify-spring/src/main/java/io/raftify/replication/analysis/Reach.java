package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.CallGraph.Access;
import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CallGraph.Instance;
import io.raftify.replication.analysis.CallGraph.Node;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.Instructions;
import io.raftify.replication.bytecode.Walk;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;
import org.springframework.util.function.SingletonSupplier;

/** The code that all commands, or all queries, of an application can run, with its calls in both directions. */
@NullMarked
final class Reach {

    private final Collaborators source;

    private final HeldObjects objects;
    private final CallGraph graph;
    private final Collection<Signature> entries;
    private final List<Site> sites = new ArrayList<>();
    private final Map<AbstractInsnNode, Node> nodes = new HashMap<>();
    private final MultiValueMap<Node, Node> predecessors = new LinkedMultiValueMap<>();
    private final MultiValueMap<Code, Call> callers = new LinkedMultiValueMap<>();
    private final MultiValueMap<Field, Site> writes = new LinkedMultiValueMap<>();
    private final Map<Field, List<Site>> assignments = new HashMap<>();
    private final Map<ClassNode, Class<?>> owners = new HashMap<>();

    /** All nodes that run, each with its caller. */
    private final Map<Node, Node> all;
    /** The nodes that run without passing a {@code @Deterministic} method that suppresses all findings. */
    private final Set<Node> unreviewed;

    /** For each kind of finding, the nodes that run without passing a method that suppresses it, each with its caller. */
    private final Map<Deterministic.Kind, Map<Node, Node>> reported = new EnumMap<>(Deterministic.Kind.class);

    /** Takes a completed graph. */
    Reach(Collaborators source, HeldObjects objects, Collection<Signature> entries) {
        this.source = source;

        this.entries = entries;
        this.objects = objects;
        this.graph = objects.graph();
        this.unreviewed = reachedWithout(Code::isReviewed).keySet();
        this.all = reachedWithout(none -> false);
        for (Node node : all.keySet()) {
            successors(node).forEach(next -> predecessors.add(next, node));
            for (Site site : sitesOf(node)) {
                if (nodes.putIfAbsent(site.instruction(), node) == null) {
                    sites.add(site);
                }
            }
        }
        calls().filter(call -> unreviewed.contains(nodes.get(call.instruction())))
                .forEach(call -> targets(call).forEach(target -> callers.add(target, call)));
        sites().filter(Site::isAssignment)
                .forEach(site -> fields(Stream.of(site)).forEach(field -> writes.add(field, site)));
    }

    /** Whether the method, its class, or a replicated field that has its class suppresses that kind of finding. */
    boolean isReviewed(Code method, Deterministic.Kind kind) {
        return method.isReviewed(kind) || state().isReviewed(method.owner().name, kind);
    }

    private Map<Node, Node> reachedWithout(Predicate<Code> skipped) {
        return reachedFrom(entries, skipped);
    }

    /** Maps an instruction to the nearest accepted entry point that runs it without passing a skipped method. */
    Function<Site, Optional<Signature>> entriesTo(Predicate<Signature> accepted, Predicate<Code> skipped) {
        SingletonSupplier<Map<Node, Node>> callerOf = SingletonSupplier.of(
                () -> reachedFrom(entries.stream().filter(accepted).toList(), skipped));
        return site -> Optional.ofNullable(rootOf(site, callerOf.obtain()));
    }

    private Map<Node, Node> reachedFrom(Collection<Signature> roots, Predicate<Code> skipped) {
        return Walk.withPredecessors(
                roots,
                node -> successors(node).filter(next -> {
                    Node method = next instanceof CallGraph.Callback callback ? callback.creator() : next;
                    return !(method instanceof Body body && skipped.test(code(body)));
                }));
    }

    Stream<Node> successors(Node node) {
        return graph.successors(node).stream().filter(next -> !(next instanceof Body body && isUnlikely(node, body)));
    }

    private boolean isUnlikely(Node from, Body body) {
        boolean anyClass = from instanceof Instance || (from instanceof Signature call && call.owner() == Object.class);
        if (anyClass && body.method().name.equals("toString")) {
            // Every object has one, mostly for the log.
            return true;
        }
        // Like a lambda, an anonymous class belongs to the method that creates it.
        return from instanceof Signature named
                && !(named.owner() == body.owner() && body.owner().isLocalClass())
                && files().of(body.owner()).outerClass != null
                && !objects.hasObjectsOf(body.owner())
                && graph.successors(new Instance(body.owner())).contains(body);
    }

    List<Site> sitesOf(Node node) {
        if (node instanceof CallGraph.Callback callback) {
            Code creator = code(callback.creator());
            return creator.sites().stream()
                    .filter(site -> site.instruction().equals(callback.instruction()))
                    .toList();
        }
        return node instanceof Body body ? code(body).sites() : List.of();
    }

    /** The class with this internal name, as the method sees it. Empty if it is missing. */
    Optional<Class<?>> load(Code user, String name) {
        return Stream.ofNullable(owners.get(user.owner()))
                .flatMap(owner -> Classes.loadIfPresent(owner, name))
                .findFirst();
    }

    Code code(Body body) {
        ClassNode file = files().of(body.owner());
        owners.putIfAbsent(file, body.owner());
        return files().code(file, body.method());
    }

    /** The methods of its own class that a method calls, and the static initializer if it reads a constant. They need not be reachable. */
    Stream<Code> helpersOf(Code method) {
        Set<String> used = method.calls().map(Call::key).collect(Collectors.toSet());
        boolean readsConstant = method.sites().stream().anyMatch(site -> site.opcode() == Opcodes.GETSTATIC);
        ClassNode owner = method.owner();
        return owner.methods.stream()
                .filter(each -> used.contains(owner.name + " " + each.name + each.desc)
                        || (readsConstant && each.name.equals("<clinit>")))
                .map(each -> files().code(owner, each));
    }

    Application application() {
        return source.application();
    }

    ApplicationCode applicationCode() {
        return source.code();
    }

    StateFields state() {
        return source.state();
    }

    ClassFiles files() {
        return source.files();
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
        return sites.stream();
    }

    Stream<Call> calls() {
        return sites().filter(Call.class::isInstance).map(Call.class::cast);
    }

    boolean runs(Code method) {
        return !method.sites().isEmpty() && !isOutside(method.sites().get(0));
    }

    /** Whether the instruction ran earlier, such as in a constructor of a bean. */
    boolean isOutside(Site site) {
        return !nodes.containsKey(site.instruction());
    }

    /** The nearest entry point. Null if only methods that suppress this kind of finding lead there. */
    @Nullable Signature entryTo(Site site, Deterministic.Kind kind) {
        Map<Node, Node> callerOf = reported.computeIfAbsent(
                kind,
                unused -> reachedFrom(
                        entries.stream()
                                .filter(entry -> !Reviews.cover(entry.owner(), kind))
                                .toList(),
                        code -> isReviewed(code, kind)));
        return rootOf(site, callerOf);
    }

    /** The replicated bean of the nearest entry point, whatever its methods suppress. */
    Class<?> beanThatRuns(Site site) {
        return state().beanOf(Objects.requireNonNull(rootOf(site, all)));
    }

    private @Nullable Signature rootOf(Site site, Map<Node, Node> callerOf) {
        Node node = nodes.get(site.instruction());
        while (node != null && !node.equals(callerOf.get(node))) {
            node = callerOf.get(node);
        }
        return (Signature) node;
    }

    /** Everything that can lead to one of the sites. */
    Set<Node> leadingTo(Collection<Site> sites) {
        return leadingToNodes(sites.stream()
                .flatMap(site -> Stream.ofNullable(nodes.get(site.instruction())))
                .toList());
    }

    /** The nodes, and everything that can lead to one of them. */
    Set<Node> leadingToNodes(Collection<Node> targets) {
        return Walk.from(targets, node -> predecessors.getOrDefault(node, List.of()).stream());
    }

    @Nullable Signature signature(Call call) {
        return graph.meaningOf(call.instruction()) instanceof Signature signature ? signature : null;
    }

    /** Whether the field outlives a call, because it is static or belongs to an existing object such as a bean. */
    boolean isLongLived(Field field) {
        return Modifier.isStatic(field.getModifiers()) || objects.hasObjectsOf(field.getDeclaringClass());
    }

    /** Whether the field is replicated, or holds the same object as a replicated field. */
    boolean isState(Field field) {
        return state().contains(field) || objects.valuesOf(field).stream().anyMatch(state()::holds);
    }

    boolean holdsOnly(Field field, Predicate<Object> accepted) {
        List<Object> values = objects.valuesOf(field);
        return !values.isEmpty() && values.stream().allMatch(accepted);
    }

    /** The application's field that the instruction reads or writes. */
    @Nullable Field field(Site site) {
        return site.instruction() instanceof FieldInsnNode
                        && graph.meaningOf(site.instruction()) instanceof Access access
                ? access.field()
                : null;
    }

    /** The fields that the instructions read or write. */
    Stream<Field> fields(Stream<Site> among) {
        return among.flatMap(site -> Stream.ofNullable(field(site)));
    }

    /** The sources of the values that the field's own class assigns to it. */
    Stream<Site> assignedValues(Field field) {
        return assignments(field).stream().flatMap(assignment -> sources(assignment.operand(0)));
    }

    /** The values that the field's own class or any reachable code assigns to it. */
    Stream<SourceValue> possibleValues(Field field) {
        return Stream.concat(assignments(field).stream(), writes(field).stream())
                .map(assignment -> assignment.operand(0));
    }

    /** The reachable instructions that assign the field. */
    List<Site> writes(Field field) {
        return writes.getOrDefault(field, List.of());
    }

    boolean reads(Field field) {
        return unreviewed.contains(new Access(field, false));
    }

    Stream<Body> bodies(Signature call) {
        return graph.successors(call).stream().filter(Body.class::isInstance).map(Body.class::cast);
    }

    List<Body> bodies(Call call) {
        return Stream.ofNullable(signature(call)).flatMap(this::bodies).toList();
    }

    List<Code> targets(Call call) {
        return bodies(call).stream().map(this::code).toList();
    }

    /** Whether the call can only run its {@link #targets}. A lambda may implement an interface, and a library may extend its own classes. */
    boolean knowsAllTargets(Call call) {
        Signature named = signature(call);
        return named != null
                && call.kind() != Opcodes.H_INVOKEINTERFACE
                && applicationCode().contains(named.owner())
                && !bodies(call).isEmpty()
                && bodies(call).stream().noneMatch(body -> Modifier.isNative(body.method().access));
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
        return files().sources(value);
    }

    /** The assignments of a field in its own class, whether they are reachable or not. */
    List<Site> assignments(Field field) {
        Class<?> owner = field.getDeclaringClass();
        Predicate<AbstractInsnNode> assigns = instruction -> Instructions.assigns(instruction, field);
        return assignments.computeIfAbsent(
                field,
                unused -> files().of(owner).methods.stream()
                        .filter(method -> Instructions.of(method).anyMatch(assigns))
                        .flatMap(method -> code(new Body(owner, method)).sites().stream())
                        .filter(site -> assigns.test(site.instruction()))
                        .toList());
    }
}
