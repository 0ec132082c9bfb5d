package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.Instructions;
import java.lang.reflect.Field;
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

/**
 * Finds the instructions of listeners that fill or evict a cache or a long-lived map. A map is no cache if it holds counters or
 * connections, or if only the listeners read it.
 */
@NullMarked
final class CacheWrites {

    private static final String CACHE_ANNOTATIONS = "Lorg/springframework/cache/annotation/Cach(eEvict|ePut|ing);";
    private static final Pattern CHANGES_CACHE = Pattern.compile(
            "(org/springframework/cache|com/github/benmanes/caffeine/cache|com/google/common/cache|javax/cache|org/ehcache|org/cache2k)"
                    + "/\\S*Cache (put|evict|clear|invalidate|refresh|remove|replace)");
    private static final String MAP =
            "(java/util|org/springframework/util|com/google/common/collect)/\\S*(Map|Multimap|Table|Hashtable) ";
    private static final Pattern CHANGES_MAP =
            Pattern.compile(MAP + "(put|add|set|remove|clear|compute|merge|replace)");
    private static final Pattern VIEWS_MAP = Pattern.compile(MAP + Views.OF_WHOLE + "\\(");
    private static final Pattern EVICTS = Pattern.compile("java/util/\\S+ (remove|retain|clear)");
    private static final Pattern LEADS_TO_MAP = Pattern.compile("\\S+ (get|getOrDefault|computeIfAbsent|asMap)\\(");
    private static final Pattern SUM = Pattern.compile("java/lang/\\w+ (sum|addExact)|java/math/\\w+ add");
    private static final Pattern CONNECTION = Pattern.compile(
            "java\\.util\\.function\\..*|.*(Future|Emitter|Session|Sinks?(\\$.*)?|Latch|Deferred\\w*|BlockingQueue|Channel|Observer|Subscriber|Runnable)");
    private static final Pattern COUNTER =
            Pattern.compile("java\\.util\\.concurrent\\.atomic\\.(?!AtomicReference).*|io\\.micrometer\\..*");

    private final Reach reach;
    private final Map<Site, String> all = new LinkedHashMap<>();

    CacheWrites(Reach listeners) {
        this.reach = listeners;
        Map<Field, List<Call>> byMap = new LinkedHashMap<>();
        for (Site site : reach.sites().toList()) {
            Code method = site.code();
            if (site.equals(method.sites().get(0))
                    && BeanClasses.isAnnotated(method.annotations(), CACHE_ANNOTATIONS)) {
                all.put(site, "a cache of Spring");
            } else if (site instanceof Call call && !call.isStatic() && isNearABean(method)) {
                if (call.is(CHANGES_CACHE)) {
                    all.put(site, call.describe());
                }
                mapsChangedBy(call)
                        .forEach(map -> byMap.computeIfAbsent(map, none -> new ArrayList<>())
                                .add(call));
            }
        }
        byMap.forEach((map, writes) -> {
            if (!holdsConnections(ResolvableType.forField(map), new HashSet<>())
                    && !counts(map, writes)
                    && !isOnlyForListeners(map)) {
                writes.forEach(write -> all.put(write, WriteRule.nameOf(map)));
            }
        });
    }

    /** Each instruction with the name of what it changes. */
    Map<Site, String> all() {
        return all;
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
        return Stream.of(raw.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .anyMatch(field -> holdsConnections(ResolvableType.forField(field), seen));
    }

    /** Whether the values are counters, or numbers to which a listener adds. */
    private boolean counts(Field map, List<Call> writes) {
        Class<?> value = ResolvableType.forField(map).asMap().getGeneric(1).toClass();
        if (COUNTER.matcher(value.getName()).matches()) {
            return true;
        }
        return Number.class.isAssignableFrom(value)
                && writes.stream()
                        .flatMap(write -> write.passed().stream())
                        .flatMap(passed -> new Trace(reach, passed).originsBy(this::operandsOrResults).stream())
                        .anyMatch(CacheWrites::isAddition);
    }

    private List<SourceValue> operandsOrResults(Call call) {
        return call.isLater()
                ? reach.targets(call).stream().flatMap(Code::results).toList()
                : call.arguments();
    }

    private static boolean isAddition(Site site) {
        return (site.opcode() >= Opcodes.IADD && site.opcode() <= Opcodes.DADD)
                || (site instanceof Call call && call.is(SUM));
    }

    /** Whether the listeners read the map, and no other method of its class does. Subscribers and a throttle are kept like that. */
    private boolean isOnlyForListeners(Field map) {
        ClassNode owner = reach.files().of(map.getDeclaringClass());
        List<Code> readers = owner.methods.stream()
                .filter(method -> Instructions.of(method).anyMatch(each -> FieldStatements.uses(each, map)))
                .map(method -> reach.files().code(owner, method))
                .filter(method -> method.sites().stream().anyMatch(site -> readsContent(site, map)))
                .toList();
        return !readers.isEmpty() && readers.stream().allMatch(reach::runs);
    }

    private static boolean readsContent(Site site, Field map) {
        return FieldStatements.uses(site.instruction(), map) && !site.isAssignment() && isRead(site);
    }

    /** Whether the value is passed on, or leads to a result that the method uses for more than a change. */
    private static boolean isRead(Site value) {
        return !value.code().acceptsAllUses(value.instruction()::equals, (user, position) -> {
            if (position != 0) {
                return false;
            }
            return user instanceof Call call
                    ? !call.isStatic() && isOnlyAChange(call)
                    : user.opcode() == Opcodes.CHECKCAST;
        });
    }

    private static boolean isOnlyAChange(Call call) {
        boolean leadsOn = call.is(LEADS_TO_MAP) || call.is(VIEWS_MAP);
        return (leadsOn || call.is(CHANGES_MAP) || WriteRule.changesFirstArgument(call)) && !isRead(call);
    }
}
