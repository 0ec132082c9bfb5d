package io.raftify.replication.bytecode;

import io.raftify.replication.bytecode.CallGraph.Node;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** Finds the uses of unreplicated fields, through which a command and a request may disturb each other unless a limit separates them. */
@NullMarked
final class SharedUses {

    private static final Pattern THREAD_SAFE = Pattern.compile(String.join(
            "|",
            "java\\.(math|time)\\.",
            "java\\.(util\\.regex\\.Pattern|nio\\.charset\\.Charset|util\\.logging\\.Logger|lang\\.System\\$Logger)$",
            "org\\.slf4j\\.|io\\.micrometer\\.|org\\.apache\\.(commons\\.logging\\.Log|logging\\.log4j\\.Logger)$",
            "io\\.raftify\\.\\w+\\.(CommandContext|ClusterClock|StoredIndex)$"));

    private static final Pattern COUNTS =
            Pattern.compile("java/util/concurrent/atomic/\\w+ (add|increment|getAndAdd|getAndIncrement)");

    private final Reach reach;
    private final Set<Node> external;

    /** Everything that can lead to such a use. */
    private final Set<Node> users;

    /** @param external everything that can lead to I/O or to unknown code */
    SharedUses(Reach reach, Set<Node> external) {
        this.reach = reach;
        this.external = external;
        this.users = reach.leadingTo(reach.sites().filter(this::isSharedUse).toList());
    }

    /** Whether the called method can use an object that requests use too, from a field or as an argument. */
    boolean mayShare(Call call, Node body, Method method) {
        if (users.contains(body)) {
            return true;
        }
        boolean takesMutable = IntStream.range(0, method.getParameterCount())
                .anyMatch(i -> !isThreadSafe(ResolvableType.forMethodParameter(method, i)));
        // A command has its arguments, its new objects and the state to itself.
        return takesMutable
                && reach.leadingTo(List.of(call)).stream()
                        .anyMatch(caller -> users.contains(caller) || external.contains(caller));
    }

    private boolean isSharedUse(Site site) {
        Field field = reach.field(site);
        if (field == null || field.isSynthetic() || reach.state().contains(field)) {
            return false;
        }
        if (!reach.isLongLived(field) && !field.getDeclaringClass().isEnum()) {
            return false;
        }
        boolean followed = field.getType() == ObjectProvider.class
                ? reach.applicationCode()
                        .contains(ResolvableType.forField(field).getGeneric(0).toClass())
                : reach.holdsOnly(field, this::hasOnlyFollowedFields);
        return site.isAssignment()
                || !(followed
                        || isThreadSafe(ResolvableType.forField(field))
                        || holdsConstants(field)
                        || onlyCounts(site));
    }

    /** Whether the field always holds a collection such as {@code List.of("a")}. */
    private boolean holdsConstants(Field field) {
        ResolvableType type = ResolvableType.forField(field);
        return Modifier.isFinal(field.getModifiers())
                && type.hasGenerics()
                && Stream.of(type.getGenerics()).allMatch(this::isThreadSafe)
                && reach.holdsOnly(field, HeldObjects::isShared);
    }

    /** Whether the code adds to an atomic counter, and ignores its value. */
    private static boolean onlyCounts(Site read) {
        Code method = read.code();
        return method.acceptsAllUses(
                read.instruction()::equals,
                (user, operand) -> user instanceof Call call && call.is(COUNTS) && isIgnored(call));
    }

    private static boolean isIgnored(Call result) {
        return result.code().acceptsAllUses(result.instruction()::equals, (user, operand) -> false);
    }

    /** The fields of the application's objects are judged one by one. Those of a lambda or of a library's superclass are not. */
    private boolean hasOnlyFollowedFields(Object value) {
        return !value.getClass().isHidden()
                && Classes.withSupertypes(AopProxyUtils.ultimateTargetClass(value))
                        .allMatch(type -> type.isInterface()
                                || type == Record.class
                                || reach.applicationCode().contains(type));
    }

    /** Whether threads can share an object of the type without a lock. */
    private boolean isThreadSafe(ResolvableType type) {
        Class<?> raw = type.toClass();
        return ClassUtils.isPrimitiveOrWrapper(raw)
                || THREAD_SAFE.matcher(raw.getName()).lookingAt()
                || reach.application().isImmutable(type);
    }
}
