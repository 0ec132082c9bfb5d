package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.replication.analysis.CallGraph.Access;
import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CallGraph.Instance;
import io.raftify.replication.analysis.CallGraph.Node;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.Walk;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Follows the calls of one command, for the rules about atomicity. */
@NullMarked
final class CommandPaths {

    /**
     * A node that the outer command reaches.
     *
     * @param receiver the known type of {@code this}, which distinguishes beans that inherit the same method
     * @param caught the types that the catches between the outer command and the node take
     * @param from the last instruction on the way that is in the source code; null for the outer command itself
     */
    record Step(
            Node node,
            Class<?> receiver,
            Set<Class<?>> caught,
            @Nullable Site from) {}

    private final Reach reach;
    private final Catches catches;
    private final Set<Node> relevant;

    /** @param relevant the nodes that can lead to what the rule looks for. The search visits no others */
    CommandPaths(Reach reach, Set<Node> relevant) {
        this.reach = reach;
        this.catches = new Catches(reach);
        this.relevant = relevant;
    }

    /** @param command has the class of its bean as the owner */
    static Stream<Body> bodiesOf(Signature command, Reach reach) {
        return reach.bodies(command).filter(body -> body.owner().isAssignableFrom(command.owner()));
    }

    /** What the command reaches, without going beyond a step that is an end. It skips the methods that suppress findings on atomicity. */
    Set<Step> from(Signature command, Predicate<Step> isEnd) {
        return walk(command, step -> isEnd.test(step) || isReviewed(step));
    }

    /** All that the command reaches, also through the methods that suppress findings. */
    Set<Step> allFrom(Signature command) {
        return walk(command, step -> false);
    }

    /** Like {@link #from}, but also through the methods that suppress findings. */
    Set<Step> allFrom(Signature command, Predicate<Step> isEnd) {
        return walk(command, isEnd);
    }

    private boolean isReviewed(Step step) {
        Node method = step.node() instanceof CallGraph.Callback callback ? callback.creator() : step.node();
        return method instanceof Body body && reach.code(body).isReviewed(Deterministic.Kind.ATOMIC);
    }

    private Set<Step> walk(Signature command, Predicate<Step> isEnd) {
        List<Step> roots = bodiesOf(command, reach)
                .filter(relevant::contains)
                .map(body -> new Step(body, command.owner(), Set.of(), null))
                .toList();
        return Walk.<Step>from(roots, step -> isEnd.test(step) ? Stream.empty() : next(step));
    }

    private Stream<Step> next(Step step) {
        List<Node> successors =
                reach.successors(step.node()).filter(relevant::contains).toList();
        if (step.node() instanceof Body || step.node() instanceof CallGraph.Callback) {
            return successors.stream().flatMap(node -> stepsTo(node, step));
        }
        return successors.stream()
                .filter(node -> !(node instanceof Body body) || mayRunOn(body, step.receiver()))
                .map(node -> new Step(node, step.receiver(), step.caught(), step.from()));
    }

    /** One step for each instruction of the current method that leads to the node. */
    private Stream<Step> stepsTo(Node node, Step current) {
        return reach.sitesOf(current.node()).stream()
                .filter(site -> leadsTo(site, node))
                .map(site -> new Step(
                        node,
                        receiverOf(node, site, current.receiver()),
                        caughtAt(site, current.caught()),
                        isForwarder(site.code()) ? current.from() : site));
    }

    private Set<Class<?>> caughtAt(Site site, Set<Class<?>> byCallers) {
        Set<Class<?>> caught = new HashSet<>(byCallers);
        caught.addAll(catches.around(site));
        if (!byCallers.isEmpty()) {
            caught.addAll(catches.replacedAround(site));
        }
        return caught;
    }

    private boolean leadsTo(Site site, Node node) {
        if (node instanceof Instance instance) {
            // A continuation only resumes the function that creates it.
            return yields(site, instance.type())
                    && !KotlinCode.isContinuation(reach.files().of(instance.type()));
        }
        if (node instanceof Access access) {
            return !site.isAssignment() && access.field().equals(reach.field(site));
        }
        return site instanceof Call call && node.equals(reach.signature(call));
    }

    /** Kotlin keeps a function reference that captures nothing in a static field. */
    private static boolean yields(Site site, Class<?> type) {
        if (site.instruction() instanceof FieldInsnNode field) {
            return site.opcode() == Opcodes.GETSTATIC && field.desc.equals(Type.getDescriptor(type));
        }
        return site.instruction() instanceof TypeInsnNode created
                && site.opcode() == Opcodes.NEW
                && created.desc.equals(Type.getInternalName(type));
    }

    /** @param current the known type of {@code this} at the site */
    static Class<?> receiverOf(Node node, Site site, Class<?> current) {
        if (node instanceof Signature called && site instanceof Call call) {
            boolean knowsMore =
                    call.code().isThis(call.receiver()) && called.owner().isAssignableFrom(current);
            return knowsMore ? current : called.owner();
        }
        return Object.class;
    }

    static boolean mayRunOn(Body body, Class<?> receiver) {
        return receiver.isInterface()
                || body.owner().isInterface()
                || body.owner().isAssignableFrom(receiver)
                || receiver.isAssignableFrom(body.owner());
    }

    /** Whether the compiler has generated the method to call another one. */
    private static boolean isForwarder(Code method) {
        return method.is(Opcodes.ACC_BRIDGE) || method.name().endsWith(KotlinCode.DEFAULTS);
    }
}
