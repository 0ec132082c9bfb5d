package io.raftify.replication.encoding.exact;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.google.protobuf.ByteString;
import io.raftify.internal.FormatFeature;
import io.raftify.replication.CallSuite;
import io.raftify.replication.JsonCaller;
import io.raftify.replication.LoopbackMember;
import io.raftify.replication.RemoteCommandException;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.TestParts;
import io.raftify.replication.encoding.SupportedValues;
import io.raftify.replication.encoding.SupportedValues.Supported;
import io.raftify.replication.outcome.BusinessExceptions;
import io.raftify.testnode.SingleMemberNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.test.util.AopTestUtils;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Every supported type, and a map with each scalar type as its key, in every position of a generated application. Each value comes
 * back exactly, or is rejected with the name of its type. Only the rejections that this class lists are allowed.
 */
@NullMarked
@Tag("extended")
class ValuePositionsTests {

    /** A bean takes its value from {@code in} and leaves it in {@code out}, so that each position is tested alone. */
    private static final String BEANS = """
            public static class Calls#N {
                public static class Thrown extends RuntimeException { #T value; }
                Object in, out;
                @ReplicatedState int unused;
                @ReplicatedCommand("argument") public void argument(#T value) { out = value; }
                @ReplicatedCommand("result") public #T result() { return (#T) in; }
                @ReplicatedQuery public #T echo(#T value) { return value; }
                @ReplicatedCommand("fail") public void fail() { throw (Thrown) thrown(); }
                public Exception thrown() { Thrown thrown = new Thrown(); thrown.value = (#T) in; return thrown; }
            }
            public static class Heap#N {
                public record Component(#T value) {}
                public static class Owner { #T value; }
                Object in;
                @ReplicatedState #T field #INITIAL;
                @ReplicatedState Component component;
                @ReplicatedState Owner owner = new Owner();
                @ReplicatedCommand("put") public void put() { field = (#T) in; component = new Component(field); owner.value = field; }
                @ReplicatedCommand("clear") public void clear() { component = null; owner = null; field = (new Owner()).value; }
                @ReplicatedQuery public java.util.List<Object> get() { return java.util.Arrays.asList(field, component.value(), owner.value); }
            }
            public static class StoredKey#N {
                Object in;
                @ReplicatedState final StoredMap<#B, Long> map = StoredMap.create();
                @ReplicatedCommand("put") public void put() { map.put((#B) in, 1L); }
                @ReplicatedCommand("clear") public void clear() { map.clear(); }
                @ReplicatedQuery public java.util.List<Object> get() { return java.util.List.of(map.containsKey(in) ? map.firstKey() : "missing"); }
            }
            public static class IndexKey#N {
                public record Row(#B value) {}
                Object in;
                @ReplicatedState final StoredMap<Long, Row> map = StoredMap.create();
                final io.raftify.replication.StoredIndex<Row, Long, Row> index = map.index(Row.class);
                @ReplicatedCommand("put") public void put() { map.put(1L, new Row((#B) in)); }
                @ReplicatedCommand("clear") public void clear() { map.clear(); }
                @ReplicatedQuery public java.util.List<Object> get() { return java.util.List.of(index.get(new Row((#B) in)).findAny().orElseThrow().getValue().value()); }
            }
            public static class StoredValue#N {
                public record Row(#T value) { public Row { #COPY } }
                Object in;
                @ReplicatedState final StoredMap<Long, Row> map = StoredMap.create();
                @ReplicatedCommand("put") public void put() { map.put(1L, new Row((#T) in)); }
                @ReplicatedCommand("clear") public void clear() { map.clear(); }
                @ReplicatedQuery public java.util.List<Object> get() { return java.util.List.of(map.get(1L).value()); }
            }
            """;

    private static final JsonMapper APPLICATION = JsonMapper.builder()
            .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
            .build();
    private static final JsonMapper CLIENT = APPLICATION
            .rebuild()
            .changeDefaultVisibility(visibility -> visibility.withFieldVisibility(Visibility.ANY))
            .addMixIn(SupportedValues.Payment.Card.class, Named.class)
            .addMixIn(SupportedValues.Payment.Free.class, Named.class)
            .addMixIn(SupportedValues.Parcel.class, Named.class)
            .build();

    /** Makes the client send the name of a subtype. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    private interface Named {}

    private static final Set<Class<?>> COPYABLE = Set.of(List.class, Set.class, Map.class);

    /** A replicated field of these types must not start as null. */
    private static final Map<Class<?>, String> INITIAL = Map.of(
            Queue.class, "= new java.util.ArrayDeque<>()",
            Deque.class, "= new java.util.ArrayDeque<>()",
            ConcurrentMap.class, "= new java.util.concurrent.ConcurrentHashMap<>()");

    @TestFactory
    Stream<DynamicTest> everyValueComesBackOrIsRejectedByName(@TempDir Path directory) throws IOException {
        List<Supported> types = types();
        URLClassLoader beans = compile(types, directory);
        return IntStream.range(0, types.size())
                .mapToObj(i -> dynamicTest(types.get(i).toString(), () -> {
                    Cells cells = new Cells(types.get(i));
                    cells.run(beans.loadClass("generated.Beans$Calls" + i), cells::calls);
                    for (String position : List.of("Heap", "StoredKey", "IndexKey", "StoredValue")) {
                        cells.run(
                                beans.loadClass("generated.Beans$" + position + i),
                                (context, bean) -> cells.state(position, context, bean));
                    }
                    cells.assertRight();
                }));
    }

    @TestFactory
    @Tag("slow")
    Stream<DynamicTest> everyValueReachesAClientOrIsRejectedByName(@TempDir Path directory) throws IOException {
        List<Supported> types = types();
        URLClassLoader beans = compile(types, directory);
        return IntStream.range(0, types.size())
                .mapToObj(i -> dynamicTest(types.get(i).toString(), () -> {
                    Cells cells = new Cells(types.get(i));
                    Class<?> bean = beans.loadClass("generated.Beans$Calls" + i);
                    cells.run(LoopbackMember.client(bean), bean, cells::callsOfAClient);
                    cells.assertRight();
                }));
    }

    private static List<Supported> types() {
        return Stream.concat(
                        SupportedValues.all().stream(),
                        SupportedValues.scalars().stream().map(ValuePositionsTests::asKeys))
                .toList();
    }

    private static Supported asKeys(Supported scalar) {
        return new Supported(
                ResolvableType.forClassWithGenerics(Map.class, scalar.raw(), Integer.class),
                scalar.values().stream()
                        .<Object>map(key -> new LinkedHashMap<>(Map.of(key, 1)))
                        .toList());
    }

    private static URLClassLoader compile(List<Supported> types, Path directory) throws IOException {
        StringBuilder source = new StringBuilder(
                "package generated; import io.raftify.annotation.*; import io.raftify.replication.StoredMap; public class Beans {");
        for (int i = 0; i < types.size(); i++) {
            Class<?> raw = types.get(i).raw();
            String type = types.get(i).type().toString().replace('$', '.');
            source.append(BEANS.replace("#N", String.valueOf(i))
                    .replace("#T", type)
                    .replace("#INITIAL", INITIAL.getOrDefault(raw, ""))
                    .replace(
                            "#B",
                            raw.isPrimitive()
                                    ? ClassUtils.resolvePrimitiveIfNecessary(raw)
                                            .getName()
                                    : type)
                    .replace("#COPY", COPYABLE.contains(raw) ? "value = " + raw.getName() + ".copyOf(value);" : ""));
        }
        Path file = Files.writeString(directory.resolve("Beans.java"), source.append('}'));
        String classPath = System.getProperty("java.class.path");
        String[] options = {
            "-proc:none", "-parameters", "-nowarn", "-cp", classPath, "-d", directory.toString(), file.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options))
                .isZero();
        return new URLClassLoader(new URL[] {directory.toUri().toURL()}, ValuePositionsTests.class.getClassLoader());
    }

    private interface Scenario {
        void run(ApplicationContext context, Object bean);
    }

    private interface Trip {
        List<@Nullable Object> copiesOf(Object value) throws Exception;
    }

    /** The cells of one type. */
    private static final class Cells {

        private final Supported type;
        private final List<String> wrong = new ArrayList<>();

        Cells(Supported type) {
            this.type = type;
        }

        void assertRight() {
            // Surefire cuts a message off at an unpaired surrogate.
            wrong.replaceAll(cell -> cell.replaceAll("\\p{Cs}", "?"));
            assertThat(wrong).as("%s", type).isEmpty();
        }

        void run(Class<?> bean, Scenario scenario) {
            run(context(bean), bean, scenario);
        }

        void run(ApplicationContextRunner runner, Class<?> bean, Scenario scenario) {
            runner.withClassLoader(bean.getClassLoader()).run(context -> {
                Throwable failure = context.getStartupFailure();
                if (failure == null) {
                    if (hasCompositeKeys()) {
                        CallSuite.member(context)
                                .getBean(SingleMemberNode.class)
                                .setFormatLevel(FormatFeature.EXACT_OBJECTS.level());
                    }
                    scenario.run(context, context.getBean(bean));
                } else if (!mayFailToStart(bean.getSimpleName()) || !namesTheType(failure)) {
                    wrong.add(bean.getSimpleName() + " does not start: " + messages(failure));
                }
            });
        }

        private boolean hasCompositeKeys() {
            return type.raw() == Map.class
                    && type.type().getGeneric(0).toString().matches(".*(Optional|OffsetTime).*");
        }

        private boolean mayFailToStart(String position) {
            Class<?> raw = type.raw();
            if (hasCompositeKeys()) {
                return !position.matches("(Calls|Heap).*");
            }
            if (position.matches("(Stored|Index)Key.*")) {
                return !type.toString()
                        .matches("(?i)string|char(acter)?|boolean|byte|short|int(eger)?|long|float|double|big.*"
                                + "|uuid|instant|local(date|time).*|offset.*|zoneddatetime|zoneoffset|duration|year.*|monthday"
                                + "|level|dayofweek|money|fare");
            }
            return position.startsWith("StoredValue")
                    && !COPYABLE.contains(raw)
                    && ((raw.isArray() && raw != byte[].class)
                            || raw == SupportedValues.Account.class
                            || raw == SupportedValues.Parcel.class
                            || type.type().getGenerics().length > 0);
        }

        private void argumentAndResult(Object bean, Object target) {
            check("argument", value -> {
                ReflectionTestUtils.invokeMethod(bean, "argument", value);
                return one(ReflectionTestUtils.getField(target, "out"));
            });
            check("result", value -> {
                ReflectionTestUtils.setField(target, "in", value);
                return one(ReflectionTestUtils.invokeMethod(bean, "result"));
            });
        }

        void callsOfAClient(ApplicationContext client, Object bean) {
            Object target = AopTestUtils.getUltimateTargetObject(
                    CallSuite.member(client).getBean(ClassUtils.getUserClass(bean)));
            argumentAndResult(bean, target);
            check("query", value -> one(ReflectionTestUtils.invokeMethod(bean, "echo", value)));
            check("exception field", value -> {
                ReflectionTestUtils.setField(target, "in", value);
                Throwable thrown = catchThrowable(() -> ReflectionTestUtils.invokeMethod(bean, "fail"));
                if (thrown instanceof RemoteCommandException notRebuilt) {
                    throw notRebuilt;
                }
                return one(ReflectionTestUtils.getField(thrown, "value"));
            });
        }

        void calls(ApplicationContext context, Object bean) {
            Object target = AopTestUtils.getUltimateTargetObject(bean);
            JsonCaller json = new JsonCaller(context, APPLICATION);
            argumentAndResult(bean, target);
            check("exception field", value -> {
                ReflectionTestUtils.setField(target, "in", value);
                Exception thrown = Objects.requireNonNull(ReflectionTestUtils.invokeMethod(target, "thrown"));
                ReplicatedMethod method = Objects.requireNonNull(
                                TestParts.catalog(context.getBean(ReplicatedBeans.class))
                                        .command("result"))
                        .method();
                Exception rebuilt = BusinessExceptions.rebuild(method, BusinessExceptions.write(thrown));
                if (rebuilt instanceof RemoteCommandException) {
                    throw rebuilt;
                }
                return one(ReflectionTestUtils.getField(rebuilt, "value"));
            });
            check("JSON argument", value -> {
                json.command("argument", "[" + asClientSends(value) + "]", "");
                return one(ReflectionTestUtils.getField(target, "out"));
            });
            check("JSON result", value -> {
                ReflectionTestUtils.setField(target, "in", value);
                String sent =
                        ByteString.copyFromUtf8(json.command("result", "", "")).toStringUtf8();
                json.command("argument", "[" + sent + "]", "");
                return one(ReflectionTestUtils.getField(target, "out"));
            });
        }

        private static String asClientSends(Object value) {
            Object part = partOf(value);
            if (part instanceof Locale locale) {
                if (mayBeRejected("Heap", locale)) {
                    throw new IllegalArgumentException("A client has no language tag for this Locale");
                }
                String text = locale.equals(Locale.ROOT) ? "" : locale.toLanguageTag();
                return CLIENT.writeValueAsString(value instanceof Map<?, ?> ? Map.of(text, 1) : text);
            }
            return CLIENT.writeValueAsString(value);
        }

        void state(String position, ApplicationContext context, Object bean) {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            Object target = AopTestUtils.getUltimateTargetObject(bean);
            check(position, value -> {
                ReflectionTestUtils.setField(target, "in", value);
                ReflectionTestUtils.invokeMethod(bean, "put");
                List<@Nullable Object> copies = new ArrayList<>(get(bean));
                byte[] snapshot = node.writeSnapshot();
                ReflectionTestUtils.invokeMethod(bean, "clear");
                node.restore(snapshot);
                copies.addAll(get(bean));
                if (position.equals("StoredKey")) {
                    ReflectionTestUtils.invokeMethod(bean, "clear");
                }
                return copies;
            });
        }

        private static List<@Nullable Object> get(Object bean) {
            return Objects.requireNonNull(ReflectionTestUtils.invokeMethod(bean, "get"));
        }

        private void check(String position, Trip trip) {
            for (Object value : type.values()) {
                if (position.equals("StoredValue") && value.toString().matches(".*(, |=)null.*")) {
                    continue; // copyOf rejects null elements.
                }
                String cell = position + " of " + StringUtils.truncate(value.toString());
                try {
                    for (Object copy : trip.copiesOf(value)) {
                        if (!isSame(position, value, copy)) {
                            wrong.add(cell + " came back as " + StringUtils.truncate(String.valueOf(copy)));
                        }
                    }
                } catch (Exception rejected) {
                    boolean named = position.equals("exception field") || namesTheType(rejected);
                    boolean needsTree = hasCompositeKeys() && position.matches("exception field|JSON.*");
                    if (!named || !(needsTree || mayBeRejected(position, value))) {
                        wrong.add(cell + " was rejected: " + messages(rejected));
                    }
                }
            }
        }

        /** A stored map compares decimal keys as a {@code TreeMap} does, and does not keep their scale. */
        private static boolean isSame(String position, Object value, @Nullable Object copy) {
            return (position.equals("StoredKey") && value instanceof BigDecimal key && copy instanceof BigDecimal found)
                    ? key.compareTo(found) == 0
                    : SupportedValues.same(value, copy);
        }

        private static boolean mayBeRejected(String position, Object value) {
            Object part = partOf(value);
            boolean textKey = value instanceof Map<?, ?> && !position.equals("Heap");
            if (part instanceof Locale locale) {
                return !Locale.forLanguageTag(locale.toLanguageTag()).equals(locale)
                        || (textKey && locale.toString().isEmpty() && !locale.equals(Locale.ROOT));
            }
            if (part instanceof BigInteger number) {
                return position.matches("JSON.*|StoredKey") && number.bitLength() > 3_000;
            }
            if (textKey && position.startsWith("JSON") && part.toString().matches("(?s).*\\p{Cs}.*")) {
                return true; // Jackson 3.3 rejects an unpaired surrogate in a JSON name.
            }
            if (part instanceof String text) {
                return position.equals("StoredKey") && text.length() > 1_000;
            }
            return textKey
                    && ((part instanceof YearMonth month && month.getYear() > 9_999)
                            || (part instanceof Float number
                                    && (float) Double.parseDouble(number.toString()) != number));
        }

        private static Object partOf(Object value) {
            return value instanceof Map<?, ?> map && map.size() == 1
                    ? map.keySet().iterator().next()
                    : value;
        }

        /** A message may name the type, or the place where the application declares it. */
        private boolean namesTheType(Throwable failure) {
            Class<?> named = type.raw() == Map.class ? type.type().getGeneric(0).toClass() : type.raw();
            String messages = messages(failure);
            return messages.contains(named.getSimpleName())
                    || messages.matches("(?s).*('value'|'map'|The key was not stored).*");
        }

        private static List<@Nullable Object> one(@Nullable Object value) {
            List<@Nullable Object> list = new ArrayList<>();
            list.add(value);
            return list;
        }

        private static String messages(Throwable failure) {
            return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                    .map(each -> StringUtils.truncate(String.valueOf(each.getMessage()), 500))
                    .toList()
                    .toString();
        }
    }
}
