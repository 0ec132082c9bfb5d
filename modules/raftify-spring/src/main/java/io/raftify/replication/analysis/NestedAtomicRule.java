package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.replication.analysis.Application.Atomicity;
import io.raftify.replication.analysis.CallGraph.Access;
import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CallGraph.Instance;
import io.raftify.replication.analysis.CallGraph.Node;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.Walk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/**
 * Gives advice if a command calls an atomic command whose changes would survive its exception. Only the outermost command is rolled
 * back, so that command must be atomic, and the exception must leave it.
 */
@NullMarked
final class NestedAtomicRule {

    private static final Logger log = LoggerFactory.getLogger(NestedAtomicRule.class);

    private record Command(Signature entry, Atomicity atomicity) {

        Class<?> bean() {
            return entry.owner();
        }

        String describe() {
            return bean().getSimpleName() + "." + entry.name() + Code.parameters(entry.descriptor());
        }
    }

    /**
     * A node that the outer command reaches.
     *
     * @param receiver the known type of {@code this}, which distinguishes beans that inherit the same method
     * @param caught whether a catch lies between the outer command and the node
     * @param from the last instruction on the way that is in the source code; null for the outer command itself
     */
    private record Step(
            Node node,
            Class<?> receiver,
            boolean caught,
            @Nullable Site from) {}

    private final Reach reach;
    private final Findings findings;
    private final Catches catches;
    private final MultiValueMap<Node, Command> atomicByBody = new LinkedMultiValueMap<>();

    /** The nodes that can lead to an atomic command. The search visits no others. */
    private final Set<Node> relevant;

    private NestedAtomicRule(Reach reach, List<Command> commands, Findings findings) {
        this.reach = reach;
        this.findings = findings;
        this.catches = new Catches(reach);
        for (Command command : commands) {
            if (command.atomicity() == Atomicity.DECLARED) {
                bodiesOf(command).forEach(body -> atomicByBody.add(body, command));
            }
        }
        this.relevant = reach.leadingToNodes(atomicByBody.keySet());
    }

    /** Returns one finding for each pair of commands. A failure is only logged, so that it cannot affect the start or the build's id. */
    static List<Finding> check(Reach reach) {
        List<Finding> found = new ArrayList<>();
        try {
            List<Application.Bean> beans = reach.application().replicatedBeans();
            if (beans.stream().anyMatch(bean -> bean.atomicity().containsValue(Atomicity.DECLARED))) {
                List<Command> commands = beans.stream()
                        .flatMap(NestedAtomicRule::commandsOf)
                        .distinct()
                        .toList();
                commands.forEach(new NestedAtomicRule(reach, commands, new Findings(reach, found))::checkCallsOf);
            }
        } catch (RuntimeException | LinkageError failure) {
            log.warn(
                    "The calls of atomic commands were not checked, because their code could not be analyzed. Make sure that each"
                            + " command which calls one is atomic too, and does not catch its exception.",
                    failure);
        }
        return found;
    }

    private static Stream<Command> commandsOf(Application.Bean bean) {
        return bean.atomicity().entrySet().stream()
                .map(each -> new Command(CallGraph.signatureOf(bean.type(), each.getKey()), each.getValue()))
                .sorted(Comparator.comparing(Command::describe));
    }

    private Stream<Body> bodiesOf(Command command) {
        return reach.bodies(command.entry()).filter(body -> body.owner().isAssignableFrom(command.bean()));
    }

    private void checkCallsOf(Command outer) {
        List<Step> roots = bodiesOf(outer)
                .filter(relevant::contains)
                .map(body -> new Step(body, outer.bean(), false, null))
                .toList();
        Map<Command, Site> caught = new LinkedHashMap<>();
        Map<Command, Site> uncaught = new LinkedHashMap<>();
        for (Step step : Walk.<Step>from(roots, this::next)) {
            for (Command inner : atomicCommandsAt(step)) {
                (step.caught() ? caught : uncaught).putIfAbsent(inner, step.from());
            }
        }
        caught.forEach((inner, site) -> advise(Cause.CAUGHT_ATOMIC, site, outer, inner));
        if (outer.atomicity() == Atomicity.NONE) {
            // It would not help to make a command atomic that also catches.
            uncaught.keySet().removeAll(caught.keySet());
            uncaught.forEach((inner, site) -> advise(Cause.NESTED_ATOMIC, site, outer, inner));
        }
    }

    private void advise(Cause cause, Site site, Command outer, Command inner) {
        findings.advise(cause, site, outer.entry(), inner.describe() + " inside " + outer.describe());
    }

    private List<Command> atomicCommandsAt(Step step) {
        if (step.from() == null) {
            return List.of();
        }
        return atomicByBody.getOrDefault(step.node(), List.of()).stream()
                .filter(command -> step.receiver().isAssignableFrom(command.bean()))
                .toList();
    }

    private Stream<Step> next(Step step) {
        if (!atomicCommandsAt(step).isEmpty()) {
            // The inner command has its own check.
            return Stream.empty();
        }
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
                .filter(site -> leadsTo(site, node) && !site.code().isReviewed(Deterministic.Kind.ATOMIC))
                .map(site -> new Step(
                        node,
                        receiverOf(node, site, current),
                        current.caught() || catches.surround(site),
                        isForwarder(site.code()) ? current.from() : site));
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

    private static Class<?> receiverOf(Node node, Site site, Step current) {
        if (node instanceof Signature called && site instanceof Call call) {
            boolean knowsMore =
                    call.code().isThis(call.receiver()) && called.owner().isAssignableFrom(current.receiver());
            return knowsMore ? current.receiver() : called.owner();
        }
        return Object.class;
    }

    private static boolean mayRunOn(Body body, Class<?> receiver) {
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
