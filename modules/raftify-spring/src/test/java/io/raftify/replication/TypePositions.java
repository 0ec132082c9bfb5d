package io.raftify.replication;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.StateTable;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.codec.Upcasters;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.format.UnknownFields;
import io.raftify.replication.encoding.schema.WrittenForms;
import io.raftify.replication.outcome.OutcomeReader;
import io.raftify.replication.state.ApplicationState;
import io.raftify.replication.state.LibraryState;
import io.raftify.replication.state.StateImage;
import io.raftify.replication.state.UnfitStateException;
import io.raftify.replication.state.UnwritableStateException;
import io.raftify.replication.types.ValueType;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.replication.wire.CommandOutcome;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.description.annotation.AnnotationDescription;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.dynamic.loading.ClassLoadingStrategy;
import net.bytebuddy.dynamic.scaffold.TypeValidation;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/** The places where an application declares a type whose values another version of it reads. */
@NullMarked
public final class TypePositions {

    /** Of the field or command. */
    public static final String NAME = "subject";

    private static final CborFormat FORMAT = new CborFormat();
    private static final CommandCodec CODEC = new CborCommandCodec(FORMAT);
    private static final AtomicInteger BEANS = new AtomicInteger();

    private TypePositions() {}

    /** One version of the application. */
    public interface Version {

        Data write(Object value) throws Refused;

        @Nullable Object read(Data data) throws Refused;
    }

    /** A snapshot with its tables, an entry or an outcome. */
    public record Data(ByteString bytes, Map<String, List<Map.Entry<byte[], byte[]>>> tables) {}

    public static final class Refused extends Exception {

        private static final long serialVersionUID = 1L;

        public Refused(@Nullable String message) {
            super(message, null, false, false);
        }
    }

    public record Box<T>(T value) {}

    public static final class Cell<T> {

        public @Nullable T value;
    }

    public static final class TransientCell<T> {

        public transient @Nullable T value;
    }

    public enum Position {
        FIELD,
        COMPONENT,
        CLASS_FIELD,
        TRANSIENT_FIELD,
        ELEMENT,
        KEY,
        STORED_KEY,
        STORED_KEY_COMPONENT,
        STORED_VALUE,
        ARGUMENT,
        ARGUMENT_KEY,
        RESULT;

        public boolean allows(ResolvableType type) {
            if (type.toClass().isPrimitive() && this != FIELD && this != ARGUMENT && this != RESULT) {
                return false;
            }
            if (this == ARGUMENT_KEY) {
                return FORMAT.problemWith(generic(Map.class, type, ResolvableType.forClass(Long.class)))
                        .isEmpty();
            }
            try {
                declare(type);
                return true;
            } catch (UnfitStateException notInThisPosition) {
                return false;
            }
        }

        public Version declare(ResolvableType type) {
            ResolvableType number = ResolvableType.forClass(Long.class);
            ResolvableType box = generic(Box.class, type);
            return switch (this) {
                case FIELD -> new State(type, false);
                case COMPONENT -> inBox(new State(box, false));
                case CLASS_FIELD -> inCell(Cell.class, type);
                case TRANSIENT_FIELD -> inCell(TransientCell.class, type);
                case ELEMENT ->
                    new Within(
                            new State(generic(List.class, type), false),
                            value -> new ArrayList<>(List.of(value)),
                            list -> ((List<?>) list).get(0));
                case KEY -> asKey(new State(generic(Map.class, type, number), false));
                case STORED_KEY -> asKey(new State(generic(Map.class, type, number), true));
                case STORED_KEY_COMPONENT -> inBox(asKey(new State(generic(Map.class, box, number), true)));
                case STORED_VALUE ->
                    new Within(
                            new State(generic(Map.class, number, type), true),
                            value -> Map.of(1L, value),
                            map -> ((Map<?, ?>) map).get(1L));
                case ARGUMENT -> new Argument(command(type));
                case ARGUMENT_KEY -> asKey(new Argument(command(generic(Map.class, type, number))));
                case RESULT -> new Result(command(type));
            };
        }
    }

    private static Version inBox(Version version) {
        return new Within(version, Box::new, box -> ((Box<?>) box).value());
    }

    private static Version asKey(Version version) {
        return new Within(
                version,
                key -> new HashMap<>(Map.of(key, 1L)),
                map -> ((Map<?, ?>) map).keySet().iterator().next());
    }

    private static Version inCell(Class<?> cell, ResolvableType type) {
        Field field = field(cell, "value");
        return new Within(
                new State(generic(cell, type), false),
                value -> {
                    Object created = BeanUtils.instantiateClass(cell);
                    ReflectionUtils.setField(field, created, value);
                    return created;
                },
                object -> ReflectionUtils.getField(field, object));
    }

    private record Within(Version outer, UnaryOperator<Object> wrap, Function<Object, @Nullable Object> unwrap)
            implements Version {

        @Override
        public Data write(Object value) throws Refused {
            return outer.write(wrap.apply(value));
        }

        @Override
        public @Nullable Object read(Data data) throws Refused {
            return unwrap.apply(Objects.requireNonNull(outer.read(data)));
        }
    }

    private record Argument(ReplicatedMethod method, Upcasters upcasters) implements Version {

        Argument(ReplicatedMethod method) {
            this(method, Upcasters.of(Map.of(), Map.of(), FORMAT));
        }

        @Override
        public Data write(Object value) throws Refused {
            try {
                byte[] payload = CODEC.encodeCall(method, new Object[] {value});
                CODEC.decodeCall(method, payload);
                CommandEnvelope entry = CommandEnvelope.newBuilder()
                        .setVersion(1)
                        .setPayload(ByteString.copyFrom(payload))
                        .setArgumentsForm(upcasters.form(method))
                        .build();
                return new Data(entry.toByteString(), Map.of());
            } catch (IllegalArgumentException unsupported) {
                throw new Refused(unsupported.getMessage());
            }
        }

        /** An entry of the same type does not tell its form, as in the log of an earlier release, so it is checked too. */
        @Override
        public @Nullable Object read(Data data) throws Refused {
            try (UnknownFields unknown = UnknownFields.collect()) {
                CommandEnvelope entry = CommandEnvelope.parseFrom(data.bytes());
                if (entry.getArgumentsForm() == upcasters.form(method)) {
                    entry = entry.toBuilder().clearArgumentsForm().build();
                }
                Object argument = upcasters.arguments(1, "n1", entry, method, CODEC)[0];
                if (!unknown.isEmpty()) {
                    throw new Refused(NAME + " loses a field");
                }
                return argument;
            } catch (UnsupportedEntryException parked) {
                throw new Refused(parked.getMessage());
            } catch (InvalidProtocolBufferException unexpected) {
                throw new AssertionError(unexpected);
            }
        }
    }

    private record Result(ReplicatedMethod method, OutcomeReader reader) implements Version {

        Result(ReplicatedMethod method) {
            this(method, new OutcomeReader(new Codecs(CODEC, List.of())));
        }

        @Override
        public Data write(Object value) throws Refused {
            try {
                return new Data(
                        CommandOutcome.newBuilder()
                                .setCodec(CODEC.id())
                                .setValue(ByteString.copyFrom(CODEC.encodeResult(method, value)))
                                .setResultForm(new WrittenForms().of(method.resultType()))
                                .build()
                                .toByteString(),
                        Map.of());
            } catch (IllegalArgumentException unsupported) {
                throw new Refused(unsupported.getMessage());
            }
        }

        @Override
        public @Nullable Object read(Data data) throws Refused {
            try {
                return reader.value(method, CommandOutcome.parseFrom(data.bytes()), null);
            } catch (OutcomeUnknownException unreadable) {
                throw new Refused(unreadable.getMessage());
            } catch (Exception unexpected) {
                throw new AssertionError(unexpected);
            }
        }
    }

    public static ReplicatedMethod command(ResolvableType type) {
        return new ReplicatedMethod(
                NAME,
                1,
                null,
                false,
                "bean",
                Box.class,
                Objects.requireNonNull(ReflectionUtils.findMethod(Box.class, "value")),
                List.of(type.getType()),
                type.getType(),
                -1,
                -1);
    }

    /** A bean with one replicated field. */
    private static final class State implements Version {

        private final ApplicationState state = new ApplicationState(FORMAT);
        private final StateImage image = new StateImage(state, List.of(new OfASnapshot()));
        private final Object bean;
        private final Field field;
        private final boolean stored;

        State(ResolvableType type, boolean stored) {
            this.stored = stored;
            ClassLoader loader = ValueType.reach(List.of(ValueType.of(type)), ValueType::arguments)
                    .map(each -> each.raw().getClassLoader())
                    .filter(URLClassLoader.class::isInstance)
                    .findFirst()
                    .orElse(TypePositions.class.getClassLoader());
            // Only reflection uses the field, so its type may be private to the package of a test.
            Class<?> beanClass = new ByteBuddy()
                    .with(TypeValidation.DISABLED)
                    .subclass(Object.class)
                    .name(TypePositions.class.getName() + "$Bean" + BEANS.incrementAndGet())
                    .defineField(NAME, describe(type), stored ? Modifier.FINAL : 0)
                    .annotateField(AnnotationDescription.Builder.ofType(ReplicatedState.class)
                            .build())
                    .make()
                    .load(
                            loader,
                            loader.equals(TypePositions.class.getClassLoader())
                                    ? ClassLoadingStrategy.UsingLookup.of(MethodHandles.lookup())
                                    : ClassLoadingStrategy.Default.WRAPPER)
                    .getLoaded();
            bean = BeanUtils.instantiateClass(beanClass);
            field = field(beanClass, NAME);
            if (stored) {
                ReflectionUtils.setField(field, bean, StoredMap.create());
            }
            state.begin(List.of(state.check("bean", beanClass, bean, List.of(field), null)));
        }

        @Override
        @SuppressWarnings("unchecked")
        public Data write(Object value) throws Refused {
            StateTables tables = new DurableTables();
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try {
                if (stored) {
                    Map<Object, Object> map = (Map<Object, Object>) get();
                    state.storedMaps().attach(tables);
                    state.storedMaps().begin(false);
                    map.clear();
                    map.putAll((Map<?, ?>) value);
                    state.storedMaps().end();
                } else {
                    ReflectionUtils.setField(field, bean, value);
                }
                image.capture().writeTo(bytes);
            } catch (IOException | IllegalArgumentException | UnwritableStateException unsupported) {
                throw new Refused(unsupported.getMessage());
            }
            Map<String, List<Map.Entry<byte[], byte[]>>> rows = new HashMap<>();
            tables.names().forEach(name -> rows.put(name, tables.table(name).scan(null, false, false, 100)));
            return new Data(ByteString.copyFrom(bytes.toByteArray()), rows);
        }

        @Override
        public @Nullable Object read(Data data) throws Refused {
            StateTables tables = new DurableTables();
            data.tables().forEach((name, rows) -> tables.load(name, rows.iterator()));
            try {
                StateImage.Replacement replacement = image.read(new StoredSnapshot() {
                    @Override
                    public InputStream open() {
                        return new ByteArrayInputStream(data.bytes().toByteArray());
                    }

                    @Override
                    public StateTables tables() {
                        return tables;
                    }
                });
                if (!replacement.unclaimed().isEmpty()) {
                    throw new Refused(NAME + " loses a field");
                }
                if (!replacement.changedComponents().isEmpty()) {
                    throw new Refused(NAME + " changes " + replacement.changedComponents());
                }
                replacement.putInPlace();
            } catch (IOException unfit) {
                throw new Refused(unfit.getMessage());
            }
            return stored ? new HashMap<>((Map<?, ?>) get()) : ReflectionUtils.getField(field, bean);
        }

        private Object get() {
            return Objects.requireNonNull(ReflectionUtils.getField(field, bean));
        }
    }

    /** Only an image with a part of the library refers to tables. */
    private static final class OfASnapshot implements LibraryState {

        @Override
        public String name() {
            return "part";
        }

        @Override
        public void write(DataOutputStream out) {}

        @Override
        public Runnable read(DataInputStream in) {
            return () -> {};
        }
    }

    private static final class DurableTables implements StateTables {

        private final StateTables tables = StateTables.inMemory();

        @Override
        public StateTable table(String name) {
            return tables.table(name);
        }

        @Override
        public Set<String> names() {
            return tables.names();
        }

        @Override
        public void drop(String name) {
            tables.drop(name);
        }

        @Override
        public long load(String name, Iterator<Map.Entry<byte[], byte[]>> rows) {
            return tables.load(name, rows);
        }

        @Override
        public boolean isDurable() {
            return true;
        }
    }

    private static TypeDescription.Generic describe(ResolvableType type) {
        return type.hasGenerics()
                ? TypeDescription.Generic.Builder.parameterizedType(
                                TypeDescription.ForLoadedType.of(type.toClass()),
                                Stream.of(type.getGenerics())
                                        .map(TypePositions::describe)
                                        .toList())
                        .build()
                : TypeDescription.ForLoadedType.of(type.toClass()).asGenericType();
    }

    private static ResolvableType generic(Class<?> type, ResolvableType... parameters) {
        return ResolvableType.forClassWithGenerics(type, parameters);
    }

    private static Field field(Class<?> owner, String name) {
        Field field = Objects.requireNonNull(ReflectionUtils.findField(owner, name));
        field.setAccessible(true);
        return field;
    }
}
