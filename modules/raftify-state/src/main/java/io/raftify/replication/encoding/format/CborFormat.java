package io.raftify.replication.encoding.format;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import io.raftify.replication.encoding.exact.ConstantTags;
import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.encoding.exact.Locales;
import io.raftify.replication.encoding.exact.RecordChecks;
import io.raftify.replication.types.ValueType;
import io.raftify.replication.types.kotlin.ValueClassInits;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.ContextAttributes;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.dataformat.cbor.CBORFactory;
import tools.jackson.dataformat.cbor.CBORMapper;

/**
 * The one form in which values stand in the log and in snapshots. The mapper is the library's own: an application's
 * customizers and annotations speak about its REST interface, and must not change what other members can read.
 */
public final class CborFormat {

    /** Deep enough for any data, shallow enough to fail before the stack does. */
    private static final int MAX_DEPTH = 500;

    /** How deeply {@link #forArguments()} lets records, collections and maps nest. */
    public static final int MAX_ARGUMENT_DEPTH = ArgumentBounds.LEVELS;

    private static final StreamReadConstraints FROM_OUTSIDE = StreamReadConstraints.builder()
            .maxNestingDepth(MAX_DEPTH)
            .maxStringLength(Integer.MAX_VALUE)
            .maxNumberLength(1 << 20)
            .maxNameLength(1 << 20)
            .build();

    /** A command may have made it from what was smaller, and what could be written must be read again. */
    private static final StreamReadConstraints OWN = FROM_OUTSIDE
            .rebuild()
            // Containers within fields are a level deeper when they are read than when they are written.
            .maxNestingDepth(2 * MAX_DEPTH)
            .maxNumberLength(Integer.MAX_VALUE)
            .maxNameLength(Integer.MAX_VALUE)
            .build();

    private final CBORMapper mapper;

    /** Without the modules, because an application may have a converter for {@code JsonNode}. */
    private final SingletonSupplier<CBORMapper> trees;

    private final EncodableTypes types;
    private final SingletonSupplier<CborFormat> stableSets = SingletonSupplier.of(this::withStableSets);

    public CborFormat() {
        this(createMapper(FROM_OUTSIDE, MAX_DEPTH));
    }

    private CborFormat(CBORMapper mapper) {
        this(mapper, false);
    }

    private CborFormat(CBORMapper mapper, boolean ofState) {
        this.mapper = mapper;
        this.trees = SingletonSupplier.of(() -> mapper.rebuild()
                .removeAllModules()
                .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                .build());
        this.types = new EncodableTypes(mapper, ofState);
    }

    /** Writes what {@link #CborFormat()} reads, but for {@linkplain ArgumentBounds what no honest caller sends}. */
    public CborFormat forArguments() {
        // One more, since all arguments are in an array.
        return new CborFormat(createMapper(FROM_OUTSIDE, ArgumentBounds.LEVELS + 1)
                .rebuild()
                .addModule(ArgumentBounds.numbers())
                .addModule(new SimpleModule("raftify-portable-locales")
                        .addKeySerializer(Locale.class, Locales.portableKeyWriter()))
                .build());
    }

    /**
     * The form of values in snapshots, which are read however large they are: they are our own, and have a digest.
     * {@code Conversions} reads those that another type may have written.
     */
    public CborFormat forState() {
        return new CborFormat(
                createMapper(OWN, MAX_DEPTH)
                        .rebuild()
                        .addModule(new SimpleModule("raftify-absent").setDeserializerModifier(new AbsentPrimitives()))
                        .addModule(RecordChecks.module())
                        .defaultAttributes(
                                ContextAttributes.getEmpty().withSharedAttribute(ValueClassInits.class, true))
                        .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                        .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
                        .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                        .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
                        .build(),
                true);
    }

    /** Adds the {@linkplain ArgumentBounds bounds of numbers} to the form of state. */
    public CborFormat withBoundedNumbers() {
        return new CborFormat(
                mapper.rebuild().addModule(ArgumentBounds.numbers()).build(), true);
    }

    /** Reads the form that state had at first, with containers within values as what they were. */
    public CborFormat forFormerState() {
        return new CborFormat(forState()
                .mapper
                .rebuild()
                .addModule(new SimpleModule("raftify-state").setDeserializerModifier(new ExactContainers()))
                .build());
    }

    /** Reads what another type wrote without making numbers out of texts, or whole ones out of fractions. */
    public CborFormat withoutCoercions() {
        return new CborFormat(mapper.rebuild()
                .addModule(ValueClassKeys.comparing())
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
                .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .build());
    }

    /** Reads sorted sets and maps in the order in which they were written. */
    public CborFormat inWrittenOrder() {
        return new CborFormat(mapper.rebuild().addModule(WrittenOrder.module()).build());
    }

    /** For {@link StableSets#write}. */
    private CborFormat withStableSets() {
        return new CborFormat(mapper.rebuild()
                .addModule(new SimpleModule("raftify-stable-sets").setSerializerModifier(StableSets.modifier()))
                .build());
    }

    /** Sets a final field only through a constructor, as preview 3 does. */
    public CborFormat withoutFinalFields() {
        return new CborFormat(mapper.rebuild()
                .disable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
                .build());
    }

    /** The form that is only hashed: what is equal is written alike. For sets and maps that is so in any order, in all of them. */
    public CborFormat forEquality() {
        return new CborFormat(mapper.rebuild()
                .addModule(new SimpleModule("raftify-equality")
                        .setDefaultNullKeySerializer(new UnorderedContainers.NullKey())
                        .setSerializerModifier(new UnorderedContainers()))
                .build());
    }

    /** Omits fields that are null or an empty {@code Optional}, so that adding such a field does not change a hash. */
    public CborFormat withoutAbsentFields() {
        return new CborFormat(mapper.rebuild()
                .changeDefaultPropertyInclusion(
                        all -> JsonInclude.Value.construct(JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS))
                .build());
    }

    /** What keeps values of this type from being written and read back unchanged, as a clause; empty if nothing. */
    public Optional<String> problemWith(ResolvableType type) {
        return problemsWith(type, null).stream().findFirst();
    }

    /** All such clauses, for a type that this bean declares. */
    public List<String> problemsWith(ResolvableType type, @Nullable Class<?> bean) {
        return problemsWithin(type, bean).stream().map(TypeProblem::clause).toList();
    }

    /** The same problems, for a caller whose advice depends on where they are. */
    public List<TypeProblem> problemsWithin(ResolvableType type, @Nullable Class<?> bean) {
        return new TypeProblems(types, bean).within(ValueType.of(type));
    }

    public boolean supports(ValueType type) {
        return types.supports(type);
    }

    /** Whether some map within the type has keys that only an object graph can hold. */
    public static boolean hasCompositeKeys(ValueType type) {
        return EncodableTypes.hasCompositeKeys(type);
    }

    public ObjectWriter writer(ResolvableType type) {
        return mapper.writerFor(types.javaType(type));
    }

    public ObjectReader reader(ResolvableType type) {
        return mapper.readerFor(types.javaType(type));
    }

    /** Makes a writer tag the constants that no copy would equal, so that a reader restores their identity. */
    public static ObjectWriter taggingConstants(ObjectWriter writer) {
        return ConstantTags.tagging(writer);
    }

    /** Whether a value of this type can hold a set, so that a {@link #stableWriter} may write other bytes than a plain one. */
    public static boolean mayHoldSets(ValueType type) {
        return StableOrder.mayApplyTo(type);
    }

    /** Writes a set whose order depends on the JVM in an order that all members share. */
    public Function<@Nullable Object, byte[]> stableWriter(ResolvableType type, boolean tagsConstants) {
        ObjectWriter plain = stableSets.obtain().writer(type);
        ObjectWriter writer = tagsConstants ? taggingConstants(plain) : plain;
        return value -> StableSets.write(writer, value);
    }

    /** Reads many small values with less memory than a {@link #reader}. It reads a value twice if that value fails. */
    public Function<byte[], Object> repeatedReader(ResolvableType type) {
        return new RepeatedReader(reader(type))::read;
    }

    /**
     * To be asked before bytes are read that somebody else may have made.
     *
     * @throws IllegalArgumentException if they have what no value has and what would cost very much to read; what is
     *     malformed in another way is left to the reader
     */
    public static void check(byte[] bytes) {
        CborTags.check(bytes);
    }

    /** What was written as a tree; nothing in it is rounded or shortened. */
    public JsonNode readTree(byte[] bytes) {
        check(bytes);
        return treeReader().readTree(bytes);
    }

    /** Reads trees, without rounding and without {@link #check}. */
    public ObjectReader treeReader() {
        return trees.obtain().reader();
    }

    public byte[] writeTree(JsonNode tree) {
        return trees.obtain().writeValueAsBytes(tree);
    }

    public CBORMapper mapper() {
        return mapper;
    }

    /** @param depth how many records and containers are written within each other */
    private static CBORMapper createMapper(StreamReadConstraints constraints, int depth) {
        CBORFactory factory = new StatelessCborFactory(CBORFactory.builder()
                // The default is one queue, which all callers would stand in.
                .recyclerPool(JsonRecyclerPools.threadLocalPool())
                .streamReadConstraints(constraints)
                .streamWriteConstraints(
                        StreamWriteConstraints.builder().maxNestingDepth(depth).build())
                .addDecorator((any, generator) -> new AnyTextGenerator(generator)));
        SimpleModule module = new SimpleModule("raftify")
                // Keeps the order in which the proposer wrote the elements, so that every member iterates alike.
                .addAbstractTypeMapping(Set.class, LinkedHashSet.class)
                .setSerializerModifier(new ExactClasses())
                .setDeserializerModifier(new WrittenTimes());
        return CBORMapper.builder(factory)
                .addModule(ObjectReaders.module())
                .addModule(module)
                .addModule(Constructors.module())
                .addModule(TimeWriters.module())
                .addModule(Locales.storedForms())
                .addModule(SealedValues.module())
                .addModule(KotlinValues.module())
                .addModule(ValueClassKeys.module())
                .addModule(ConvertedValues.module())
                .annotationIntrospector(new FieldsOnlyIntrospector())
                .addHandler(new UnknownFields.Handler())
                .changeDefaultVisibility(visibility -> visibility
                        .withVisibility(PropertyAccessor.ALL, Visibility.NONE)
                        .withVisibility(PropertyAccessor.FIELD, Visibility.ANY)
                        .withVisibility(PropertyAccessor.CREATOR, Visibility.ANY))
                // Old bytes must stay readable after a field was added or removed.
                .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                // Arguments follow each other in one array: each is followed by "trailing" tokens.
                .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .disable(SerializationFeature.FLUSH_AFTER_WRITE_VALUE)
                // By declared types alone, in both directions.
                .enable(MapperFeature.USE_STATIC_TYPING)
                // Entities commonly initialize a final collection.
                .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
                // An enum's toString is for people and changes; its name is its identity.
                .disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING, EnumFeature.READ_ENUMS_USING_TO_STRING)
                // A date keeps the zone it was given in, on members in whichever zone.
                .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .build();
    }

    private static final class ExactClasses extends ValueSerializerModifier {

        @Override
        @SuppressWarnings("unchecked")
        public ValueSerializer<?> modifySerializer(
                SerializationConfig config, BeanDescription.Supplier description, ValueSerializer<?> serializer) {
            return serializer instanceof BeanSerializerBase
                    ? new ExactClassSerializer(description.getBeanClass(), (ValueSerializer<Object>) serializer)
                    : serializer;
        }
    }
}
