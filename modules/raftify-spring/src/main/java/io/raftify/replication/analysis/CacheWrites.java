package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.analysis.SourceValue;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.BeanUtils;
import org.springframework.core.ResolvableType;

/** Finds the instructions that fill or evict a cache, or a long-lived map of data. A map of counters or of connections is no cache. */
@NullMarked
final class CacheWrites {

    private static final String CACHE_ANNOTATIONS = "Lorg/springframework/cache/annotation/Cach(eEvict|ePut|ing);";
    private static final Pattern CHANGES_CACHE = Pattern.compile(
            "(org/springframework/cache|com/github/benmanes/caffeine/cache|com/google/common/cache|javax/cache|org/ehcache|org/cache2k)"
                    + "/\\S*Cache (put|evict|clear|invalidate|refresh|remove|replace)");
    private static final Pattern CHANGES_MAP = Pattern.compile(
            "(java/util|org/springframework/util|com/google/common/collect)/\\S*(Map|Multimap|Table|Hashtable) "
                    + "(put|add|set|remove|clear|compute|merge|replace)");
    private static final Pattern LEADS_TO_MAP = Pattern.compile("\\S+ (get|getOrDefault|computeIfAbsent|asMap)\\(");
    private static final Pattern SUM = Pattern.compile("java/lang/(Integer|Long|Math) (sum|addExact)");

    private final Reach reach;
    private final Map<Site, String> all = new LinkedHashMap<>();

    CacheWrites(Reach reach) {
        this.reach = reach;
        reach.sites().forEach(site -> cacheAt(site).ifPresent(cache -> all.put(site, cache)));
    }

    /** Each instruction with the name of what it changes. */
    Map<Site, String> all() {
        return all;
    }

    private Optional<String> cacheAt(Site site) {
        Code method = site.code();
        if (site.equals(method.sites().get(0)) && BeanClasses.isAnnotated(method.annotations(), CACHE_ANNOTATIONS)) {
            return Optional.of("a cache of Spring");
        }
        if (!(site instanceof Call call) || call.isStatic() || !isNearABean(method)) {
            return Optional.empty();
        }
        if (call.is(CHANGES_CACHE)) {
            return Optional.of(call.describe());
        }
        if (!call.is(CHANGES_MAP) || onlyRemembersAResult(call)) {
            return Optional.empty();
        }
        return Trace.fields(reach, call.receiver(), lookup -> lookup.is(LEADS_TO_MAP))
                .filter(field -> reach.isLongLived(field) && !reach.isState(field))
                .filter(field -> holdsData(field) && !counts(call, field))
                .map(WriteRule::nameOf)
                .findFirst();
    }

    /** A library has caches of its own. */
    private boolean isNearABean(Code method) {
        return reach.load(method, method.owner().name)
                .filter(reach.applicationCode()::isNearABean)
                .isPresent();
    }

    /** Whether it is a lookup that computes a missing value, such as a template, and does not change that value. */
    private static boolean onlyRemembersAResult(Call call) {
        return call.name().equals("computeIfAbsent")
                && call.instruction().getNext().getOpcode() != Opcodes.POP
                && call.callsOnResult().noneMatch(WriteRule::changesFirstArgument);
    }

    private boolean holdsData(Field field) {
        return isData(ResolvableType.forField(field), new HashSet<>());
    }

    /** Whether the type has only values, collections of the JDK and classes of the application that consist of those. */
    private boolean isData(ResolvableType type, Set<Class<?>> seen) {
        Class<?> raw = type.toClass();
        if (raw.isArray()) {
            return isData(type.getComponentType(), seen);
        }
        if (reach.applicationCode().contains(raw) && !raw.isEnum()) {
            return !seen.add(raw) || (!isCallback(raw) && fieldsOf(raw).allMatch(part -> isData(part, seen)));
        }
        if (isContainer(raw)) {
            return Stream.of(type.getGenerics()).allMatch(part -> isData(part, seen));
        }
        return raw == Object.class
                || (BeanUtils.isSimpleValueType(raw) && !raw.getName().startsWith("java.util.concurrent."))
                || raw.getName().matches("java\\.time\\..*|.*\\.databind\\..*");
    }

    private boolean isCallback(Class<?> type) {
        return type.isInterface() && !reach.state().isValue(type) && !type.isSealed();
    }

    private static boolean isContainer(Class<?> type) {
        return (Collection.class.isAssignableFrom(type) && !BlockingQueue.class.isAssignableFrom(type))
                || Map.class.isAssignableFrom(type)
                || type == Optional.class
                || type.getName().matches(".*(Cache|Multimap|\\.Table)");
    }

    private static Stream<ResolvableType> fieldsOf(Class<?> type) {
        return Stream.of(type.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .map(ResolvableType::forField);
    }

    /** Whether the call adds to a number in the map. */
    private boolean counts(Call call, Field map) {
        Class<?> value = ResolvableType.forField(map).asMap().getGeneric(1).toClass();
        return Number.class.isAssignableFrom(value)
                && call.passed().stream()
                        .flatMap(passed -> new Trace(reach, passed).originsBy(this::operandsOrResults).stream())
                        .anyMatch(CacheWrites::isAddition);
    }

    private List<SourceValue> operandsOrResults(Call call) {
        return call.isLater()
                ? reach.targets(call).stream().flatMap(Code::results).toList()
                : call.arguments();
    }

    private static boolean isAddition(Site site) {
        return site.opcode() == Opcodes.IADD
                || site.opcode() == Opcodes.LADD
                || (site instanceof Call call && call.is(SUM));
    }
}
