package io.raftify.replication.types;

import io.raftify.annotation.Formerly;
import io.raftify.convert.ValueConverter;
import io.raftify.replication.bytecode.ClassCode;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.util.ClassUtils;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.function.SingletonSupplier;

/**
 * A registered {@link ValueConverter}. Converters belong to the class path instead of an application context, because a stored map
 * needs them while its bean is constructed, and in a plain unit test. Thread-safe.
 *
 * @since 0.1.0
 */
public final class Converter {

    /** Where a converter is registered, for messages. */
    public static final String REGISTRATION = "in META-INF/spring.factories under " + ValueConverter.class.getName();

    private static final Pattern STORED_NAME = Pattern.compile("@[0-9a-f]{8}");
    private static final Pattern CONFIRMATION = Pattern.compile("([0-9a-f]{8}), now ([0-9a-f]{8})");

    private static final Map<ClassLoader, Map<Class<?>, Converter>> REGISTERED = new ConcurrentReferenceHashMap<>();

    private static final ClassValue<Optional<Converter>> BY_CLASS = new ClassValue<>() {
        @Override
        protected Optional<Converter> computeValue(Class<?> type) {
            return ValueType.isScalar(type) || type.isArray() ? Optional.empty() : find(type);
        }
    };

    private final ValueConverter<Object, Object> code;
    private final ResolvableType target;
    private final String fingerprint;
    private final String storedName;
    private final SingletonSupplier<ValueType> storedForm;

    @SuppressWarnings("unchecked")
    private Converter(ValueConverter<?, ?> code) {
        this.code = (ValueConverter<Object, Object>) code;
        target = ResolvableType.forClass(code.getClass())
                .as(ValueConverter.class)
                .getGeneric(0);
        storedForm = SingletonSupplier.of(() -> ValueType.of(ResolvableType.forClass(code.getClass())
                .as(ValueConverter.class)
                .getGeneric(1)));
        Class<?> raw = target.toClass();

        if (!isPossibleFor(raw)) {
            throw new IllegalStateException(
                    "The converter " + code.getClass().getName() + " is for " + raw.getTypeName()
                            + ", whose values raftify serializes itself. Declare it for a class of the library, or remove it.");
        }
        fingerprint = ClassCode.fingerprint(code.getClass(), raw);
        storedName = "@" + originalFingerprint();
    }

    /** Whether a class may have a converter. */
    public static boolean isPossibleFor(Class<?> raw) {
        boolean builtIn = ValueType.isScalar(raw)
                || raw.isArray()
                || ValueType.SCALARS.stream().anyMatch(raw::isAssignableFrom)
                || Stream.of(Iterable.class, Optional.class, Record.class).anyMatch(raw::equals)
                || (ClassModel.isJdk(raw)
                        && (Collection.class.isAssignableFrom(raw) || Map.class.isAssignableFrom(raw)));
        return !builtIn;
    }

    /** A confirmation names the current code too, so that it does not cover the next edit. */
    private String originalFingerprint() {
        Formerly formerly = code.getClass().getAnnotation(Formerly.class);
        if (formerly == null) {
            return fingerprint;
        }
        Matcher confirmed = CONFIRMATION.matcher(formerly.value());
        if (!confirmed.matches()) {
            throw new IllegalStateException("The @Formerly of the converter " + this
                    + " does not name two fingerprints. Remove it; renaming a converter needs no annotation.");
        }
        if (!confirmed.group(2).equals(fingerprint)) {
            throw new IllegalStateException("The converter " + this + " was edited since its @Formerly was written; "
                    + adviceAfterEdit("@" + confirmed.group(1)) + ".");
        }
        return confirmed.group(1);
    }

    /** The converter for a class or its nearest supertype; null if there is none. */
    public static @Nullable Converter of(Class<?> type) {
        return BY_CLASS.get(type).orElse(null);
    }

    private static Optional<Converter> find(Class<?> type) {
        return Stream.of(
                        type.getClassLoader(),
                        Thread.currentThread().getContextClassLoader(),
                        Converter.class.getClassLoader())
                .filter(Objects::nonNull)
                .flatMap(loader -> Stream.ofNullable(registeredIn(loader).get(type)))
                .findFirst()
                .or(() -> Stream.<Class<?>>concat(
                                Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                        .flatMap(parent -> BY_CLASS.get(parent).stream())
                        .findFirst());
    }

    private static Map<Class<?>, Converter> registeredIn(ClassLoader loader) {
        Map<Class<?>, Converter> known = REGISTERED.get(loader);
        if (known != null) {
            return known;
        }
        Map<Class<?>, Converter> found = new HashMap<>();
        if (ClassUtils.isVisible(ValueConverter.class, loader)) {
            for (ValueConverter<?, ?> code : SpringFactoriesLoader.loadFactories(ValueConverter.class, loader)) {
                Converter converter = new Converter(code);
                Converter other = found.put(converter.target.toClass(), converter);
                if (other != null) {
                    throw new IllegalStateException("Both " + other + " and " + converter + " convert "
                            + converter.target + ". List only one of them " + REGISTRATION + ".");
                }
            }
        }
        REGISTERED.put(loader, found);
        return found;
    }

    /**
     * Checks that the application's converters are those in use.
     *
     * @param beans the classes of the converters that are also beans
     * @throws IllegalStateException if one is invalid or not registered, or has changed within this JVM
     */
    public static void check(ClassLoader application, List<Class<?>> beans) {
        Map<Class<?>, Converter> registered = registeredIn(application);
        registered.forEach((type, converter) -> {
            Converter used = of(type);
            if (used == null
                    || !used.fingerprint.equals(converter.fingerprint)
                    || !used.storedName.equals(converter.storedName)) {
                throw new IllegalStateException("The converter " + converter
                        + " was added or edited after this JVM first used " + type.getName() + ". Restart the JVM.");
            }
        });
        for (Class<?> bean : beans) {
            if (registered.values().stream().noneMatch(each -> bean.isInstance(each.code))) {
                throw new IllegalStateException("The converter " + bean.getName()
                        + " is a bean, but converters are needed before beans exist. List it " + REGISTRATION + ".");
            }
        }
    }

    /** Whether a stored part has the name of some converter's output. No field has such a name. */
    public static boolean isStoredName(String name) {
        return STORED_NAME.matcher(name).matches();
    }

    /** The name of the one part that a converted value is stored as. It identifies the code. */
    public String storedName() {
        return storedName;
    }

    /** The class that it is declared for. */
    public Class<?> target() {
        return target.toClass();
    }

    public ValueConverter<Object, Object> code() {
        return code;
    }

    /** Whether its code can return the value as its own stored form. */
    public boolean returnsTheValue() {
        return ClassCode.returnsItsArgument(code.getClass(), "toStored");
    }

    /** What to do about values that were stored under another name, as a clause. */
    public String adviceAfterEdit(String stored) {
        return "restore its code, or, if stored values still mean the same, mark it @Formerly(\"" + stored.substring(1)
                + ", now " + fingerprint + "\")";
    }

    /** The stored form as the converter declares it. */
    public ValueType storedForm() {
        return storedForm.obtain();
    }

    /** The stored form, with the type arguments that follow from those of the declared type. */
    ResolvableType storedType(ResolvableType declared) {
        return SealedTypes.withArguments(code.getClass(), target.getType(), declared.as(target.toClass()))
                .as(ValueConverter.class)
                .getGeneric(1);
    }

    @Override
    public String toString() {
        return code.getClass().getName();
    }
}
