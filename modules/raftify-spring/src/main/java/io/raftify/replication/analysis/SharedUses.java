package io.raftify.replication.analysis;

import io.raftify.replication.analysis.CallGraph.Node;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.bytecode.Classes;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashSet;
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

    private static final Pattern CREATES_IMMUTABLE = Pattern.compile(
            "java/util/((List|Set|Map) (of|copyOf)|Collections (empty|singleton)|stream/Stream toList)");

    private final Reach reach;
    private final Counters counters;

    /** Everything that can lead to code or to an object that cannot be checked. */
    private final Set<Node> unchecked;

    /** Everything that can lead to such a use. */
    private final Set<Node> users;

    /** @param external everything that can lead to I/O or to unknown code */
    SharedUses(Reach reach, Set<Node> external) {
        this.reach = reach;
        List<Site> uses = reach.sites().filter(this::isSharedUse).toList();
        this.counters =
                new Counters(reach, uses.stream().filter(Counters::onlyCounts).toList());
        this.unchecked = new HashSet<>(external);
        unchecked.addAll(
                reach.leadingTo(reach.sites().filter(this::usesUncheckedBean).toList()));
        this.users = reach.leadingTo(
                uses.stream().filter(use -> !Counters.onlyCounts(use)).toList());
    }

    /** Whether the called method can use an object that requests use too, from a field or as an argument. */
    boolean mayShare(Call call, Node body, Method method) {
        if (users.contains(body) || counters.areGuarded(Set.of(body), method)) {
            return true;
        }
        boolean takesMutable = IntStream.range(0, method.getParameterCount())
                .anyMatch(i -> !isThreadSafe(ResolvableType.forMethodParameter(method, i)));
        if (!takesMutable) {
            return false;
        }
        // A command has its arguments, its new objects and the state to itself.
        Set<Node> callers = reach.leadingTo(List.of(call));
        return callers.stream().anyMatch(caller -> users.contains(caller) || unchecked.contains(caller))
                || counters.areGuarded(callers, method);
    }

    /** Whether the field belongs or leads to a bean whose content is unknown, such as one that does not exist yet. */
    private boolean usesUncheckedBean(Site site) {
        Field field = reach.field(site);
        if (field == null || reach.state().contains(field)) {
            return false;
        }
        return beansOf(field.getDeclaringClass()).anyMatch(Class.class::isInstance)
                || ApplicationCode.classesIn(field)
                        .filter(reach.applicationCode()::contains)
                        .flatMap(this::beansOf)
                        .anyMatch(bean -> bean instanceof Class<?> || !hasOnlyFollowedFields(bean));
    }

    private Stream<Object> beansOf(Class<?> type) {
        return reach.application().beansOf(type).stream();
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
                || !(followed || isThreadSafe(ResolvableType.forField(field)) || holdsConstants(field));
    }

    /** Whether the field always holds a collection such as {@code List.of("a")}. */
    private boolean holdsConstants(Field field) {
        ResolvableType type = ResolvableType.forField(field);
        return Modifier.isFinal(field.getModifiers())
                && type.hasGenerics()
                && Stream.of(type.getGenerics()).allMatch(this::isThreadSafe)
                && (reach.holdsOnly(field, HeldObjects::isShared) || isCreatedImmutable(field));
    }

    /** Reads the code, because reading a static field could initialize its class. */
    private boolean isCreatedImmutable(Field field) {
        List<Site> values = reach.assignedValues(field).toList();
        return !values.isEmpty()
                && values.stream().allMatch(value -> value instanceof Call call && call.is(CREATES_IMMUTABLE));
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
