package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.InvokeDynamicInsnNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.Classes;
import java.lang.reflect.Field;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds a write to the state in a comparator or a clock that exists before a command begins. A rollback assumes that those only read.
 * Besides, the comparisons of a tree depend on its shape, which differs after a restore.
 */
@NullMarked
record ComparatorRule(Reach commands) {

    private static final Set<Type> FUNCTIONS =
            Set.of(Type.getType(Comparator.class), Type.getType(InstantSource.class));

    List<Finding> check(Collaborators collaborators) {
        Set<Signature> entries = new LinkedHashSet<>();
        commands.objects().all().forEach(held -> implementedBy(held.getClass()).forEach(entries::add));
        holders().forEach(holder -> createdBy(holder).forEach(entries::add));

        List<Finding> found = new ArrayList<>();
        Reach reach = collaborators.reachOf(entries);
        WriteRule writes = new WriteRule(reach, new Findings(reach, found));
        Cause cause = Cause.COMPARATOR_WRITE;
        reach.sites()
                .forEach(site -> writes.changedState(site).forEach(change -> {
                    Signature entry = reach.entryTo(site, cause.kind());
                    if (entry != null) {
                        found.add(new Finding(Findings.placeOf(beanOf(entry), site, entry), cause.problem(change)));
                    }
                }));
        return found;
    }

    /** The application's classes whose fields the commands can use. */
    private Stream<Class<?>> holders() {
        return Stream.<Stream<Class<?>>>of(
                        commands.objects().all().stream().map(Object::getClass),
                        commands.objects().usedFields().stream().map(Field::getDeclaringClass),
                        commands.state().valueClasses())
                .flatMap(classes -> classes)
                .flatMap(Classes::withSupertypes)
                .distinct()
                .filter(commands.applicationCode()::contains);
    }

    /** The methods of the comparators and clocks that the constructors and the static initializer create. */
    private Stream<Signature> createdBy(Class<?> holder) {
        return Stream.ofNullable(commands.files().find(Type.getInternalName(holder), holder))
                .flatMap(file -> file.methods.stream())
                .filter(method -> method.name.startsWith("<"))
                .flatMap(method -> commands.code(new Body(holder, method)).sites().stream())
                .flatMap(this::createdAt);
    }

    private Stream<Signature> createdAt(Site site) {
        if (site instanceof Call function && isComparatorOrClock(function)) {
            return commands.load(site.code(), function.owner()).stream()
                    .map(owner -> new Signature(owner, function.name(), function.descriptor(), function.isVirtual()));
        }
        if (site.opcode() == Opcodes.NEW && site.instruction() instanceof TypeInsnNode created) {
            return commands.load(site.code(), created.desc).stream().flatMap(ComparatorRule::implementedBy);
        }
        return Stream.empty();
    }

    /** A function that extracts the key of a comparator counts too. */
    private static boolean isComparatorOrClock(Call function) {
        return function.instruction() instanceof InvokeDynamicInsnNode lambda
                && (FUNCTIONS.contains(Type.getReturnType(lambda.desc))
                        || ValueFlows.usersOf(function)
                                .anyMatch(user -> user.owner().equals("java/util/Comparator")));
    }

    private static Stream<Signature> implementedBy(Class<?> type) {
        if (Comparator.class.isAssignableFrom(type)) {
            return Stream.of(new Signature(type, "compare", "(Ljava/lang/Object;Ljava/lang/Object;)I", false));
        }
        return InstantSource.class.isAssignableFrom(type)
                ? Stream.of(new Signature(type, "instant", "()" + Type.getDescriptor(Instant.class), false))
                : Stream.empty();
    }

    /** The replicated bean under which the finding is listed. */
    private Class<?> beanOf(Signature entry) {
        List<Class<?>> beans = commands.application().replicatedBeans().stream()
                .<Class<?>>map(Application.Bean::type)
                .toList();
        return beans.stream()
                .filter(entry.owner()::isAssignableFrom)
                .findFirst()
                .orElse(beans.getFirst());
    }
}
