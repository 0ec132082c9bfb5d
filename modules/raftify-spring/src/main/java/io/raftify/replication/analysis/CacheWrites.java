package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.Walk;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/**
 * Finds the instructions of listeners that fill or evict a cache or a long-lived map. A map is no cache if it holds connections, if its
 * {@link MapContent content} does not follow the state, or if only the listeners read it.
 */
@NullMarked
final class CacheWrites {

    static final Pattern EVICTS = Pattern.compile("java/util/\\S+ (remove|retain|clear)");

    private static final List<String> CACHE_ANNOTATIONS = Stream.of("CacheEvict", "CachePut", "Caching")
            .map("org.springframework.cache.annotation."::concat)
            .toList();
    private static final Pattern CHANGES_CACHE = Pattern.compile(
            "(org/springframework/cache|com/github/benmanes/caffeine/cache|com/google/common/cache|javax/cache|org/ehcache|org/cache2k)"
                    + "/\\S*Cache (put|evict|clear|invalidate|refresh|remove|replace)");
    private static final String MAP =
            "(java/util|org/springframework/util|com/google/common/collect)/\\S*(Map|Multimap|Table|Hashtable) ";
    private static final Pattern CHANGES_MAP =
            Pattern.compile(MAP + "(put|add|set|remove|clear|compute|merge|replace)");
    private static final Pattern VIEWS_MAP = Pattern.compile(MAP + Views.OF_WHOLE + "\\(");
    private static final Pattern LEADS_TO_MAP = Pattern.compile("\\S+ (get|getOrDefault|computeIfAbsent|asMap)\\(");
    private static final Pattern CONNECTION = Pattern.compile(
            "java\\.util\\.function\\..*|.*(Future|Emitter|Session|Sinks?(\\$.*)?|Latch|Deferred\\w*|BlockingQueue|Channel|Observer|Subscriber|Runnable)");

    private final Reach reach;
    private final Set<Class<?>> beanTypes;
    private final Map<Site, String> all = new LinkedHashMap<>();

    CacheWrites(Reach listeners) {
        this.reach = listeners;
        this.beanTypes = reach.application().beanTypes();
        Map<Field, List<Call>> byMap = new LinkedHashMap<>();
        for (Site site : reach.sites().toList()) {
            if (changesCacheOfSpring(site)) {
                all.put(site, "a cache of Spring");
            } else if (site instanceof Call call && !call.isStatic() && isNearABean(site.code())) {
                if (call.is(CHANGES_CACHE)) {
                    all.put(site, call.describe());
                }
                mapsChangedBy(call)
                        .forEach(map -> byMap.computeIfAbsent(map, none -> new ArrayList<>())
                                .add(call));
            }
        }
        if (!byMap.isEmpty()) {
            addCaches(byMap);
        }
    }

    private void addCaches(Map<Field, List<Call>> byMap) {
        MultiValueMap<Field, Site> changes = new LinkedMultiValueMap<>();
        byMap.forEach(changes::addAll);
        reach.sites()
                .forEach(site -> WriteRule.rootsChangedAt(reach, site, byMap::containsKey)
                        .forEach(root -> changes.add(root, site)));
        MapContent content = new MapContent(reach);
        byMap.forEach((map, writes) -> {
            if (!holdsConnections(ResolvableType.forField(map), new HashSet<>())
                    && content.followsState(map, changes.getOrDefault(map, List.of()))
                    && !isOnlyForListeners(map)) {
                writes.forEach(write -> all.put(write, WriteRule.nameOf(map)));
            }
        });
    }

    /** Each instruction with the name of what it changes. */
    Map<Site, String> all() {
        return all;
    }

    /** Whether it begins an annotated method, or calls one that has no code, as in a repository of Spring Data. */
    private boolean changesCacheOfSpring(Site site) {
        Code method = site.code();
        if (site.equals(method.sites().get(0)) && isAnnotated(method, method.owner().name, method.signature())) {
            return true;
        }
        return site instanceof Call call
                && call.isVirtual()
                && reach.targets(call).stream().allMatch(target -> target.name().startsWith("lambda$"))
                && isAnnotated(method, call.owner(), call.name() + call.descriptor());
    }

    private boolean isAnnotated(Code user, String owner, String signature) {
        return reach.load(user, owner).stream()
                .filter(type -> reach.applicationCode().contains(type) && beanTypes.contains(type))
                .flatMap(type -> Classes.declared(type, signature))
                .filter(method -> (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0)
                .map(method -> new BeanMethod(method.getDeclaringClass(), method))
                .flatMap(method -> CACHE_ANNOTATIONS.stream().map(method::annotationOrThatOfClass))
                .anyMatch(MergedAnnotation::isPresent);
    }

    /** A library has caches of its own. */
    private boolean isNearABean(Code method) {
        return reach.load(method, method.owner().name)
                .filter(reach.applicationCode()::isNearABean)
                .isPresent();
    }

    private Stream<Field> mapsChangedBy(Call call) {
        Stream<SourceValue> maps = Stream.empty();
        if (call.is(CHANGES_MAP)) {
            maps = Stream.of(call.receiver());
        } else if (call.is(EVICTS)) {
            maps = reach.sources(call.receiver())
                    .filter(source -> source instanceof Call view && view.is(VIEWS_MAP))
                    .map(Site::receiver);
        }
        return maps.flatMap(map -> Trace.fields(reach, map, lookup -> lookup.is(LEADS_TO_MAP)))
                .filter(field -> reach.isLongLived(field) && !reach.isState(field))
                .distinct();
    }

    /** Whether the type has an object through which a listener notifies somebody, also inside a class of the application. */
    private boolean holdsConnections(ResolvableType type, Set<Type> seen) {
        Class<?> raw = type.toClass();
        if (!seen.add(type.getType())) {
            return false;
        }
        if (!reach.applicationCode().contains(raw)) {
            return CONNECTION.matcher(raw.getName()).matches()
                    || Stream.of(type.getGenerics()).anyMatch(part -> holdsConnections(part, seen));
        }
        if (raw.isInterface()) {
            return !raw.isSealed() && Stream.of(raw.getMethods()).anyMatch(CacheWrites::isCallback);
        }
        return Stream.of(raw.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .anyMatch(field -> holdsConnections(ResolvableType.forField(field), seen));
    }

    /** An interface of data has only getters and setters. */
    private static boolean isCallback(Method method) {
        return Modifier.isAbstract(method.getModifiers())
                && (method.getReturnType() == void.class
                        ? !method.getName().startsWith("set")
                        : method.getDeclaringClass().isAnnotationPresent(FunctionalInterface.class));
    }

    /** Whether the listeners read the map, and its content reaches no other method. Subscribers and a throttle are kept like that. */
    private boolean isOnlyForListeners(Field map) {
        BeanCode beans = new BeanCode(reach);
        List<Code> readers =
                beans.readsOf(map).filter(CacheWrites::isRead).map(Site::code).toList();
        return !readers.isEmpty()
                && Walk.<Code>stream(readers.stream(), method -> receiversOf(method, beans))
                        .allMatch(method -> method.is(Opcodes.ACC_BRIDGE) || isOfListeners(method));
    }

    /** The methods that get the result of this one, or that run it as their lambda. */
    private Stream<Code> receiversOf(Code method, BeanCode beans) {
        if (method.signature().endsWith(")V") && !method.is(Opcodes.ACC_SYNTHETIC)) {
            return Stream.empty();
        }
        return reach.load(method, method.owner().name).stream()
                .flatMap(owner -> beans.callersOf(owner, method.signature()));
    }

    /** No code shows the callers of a controller's method. */
    private boolean isOfListeners(Code method) {
        return reach.runs(method) && !BeanClasses.isAnnotated(method.annotations(), ".*Mapping;");
    }

    /** Whether the map is passed on, or leads to a result that the method uses for more than a change. */
    private static boolean isRead(Site map) {
        return Use.inMethod(map, CacheWrites::changesOrLeadsOn).findAny().isPresent();
    }

    private static boolean changesOrLeadsOn(Call call) {
        return call.is(LEADS_TO_MAP)
                || call.is(VIEWS_MAP)
                || call.is(CHANGES_MAP)
                || WriteRule.changesFirstArgument(call);
    }
}
