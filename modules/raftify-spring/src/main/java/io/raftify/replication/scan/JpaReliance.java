package io.raftify.replication.scan;

import io.raftify.replication.support.Declarations;
import io.raftify.replication.types.ClassModel;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;

/**
 * A declaration of an entity that gives wrong results without JPA. The annotations are known by name, because JPA is no dependency.
 *
 * @param owner the class that declares it
 * @param member for example {@code Order.version}, or the name of the class
 * @param what continues a sentence about the member
 */
@NullMarked
record JpaReliance(Rule rule, Class<?> owner, String member, String what) {

    /** The packages of the annotations that map an entity. */
    static final Pattern MAPPING = Pattern.compile(
            "(jakarta|javax)\\.persistence|org\\.(hibernate\\.annotations|springframework\\.data\\.annotation)");

    private static final String DOMAIN_EVENTS = "org.springframework.data.domain.DomainEvents";

    enum Rule {
        VERSION(
                "@Version",
                "nothing compares or increments it, so a stale copy overwrites a newer one, and an update is lost.",
                "In the command that saves the entity, throw if the stored version differs from the given one, and then increment it. Remove @Version."),
        UNIQUE(
                "unique",
                "nothing enforces it, so a value can repeat.",
                "In the command that saves the entity, throw if another entity has the same value. Remove the constraint."),
        INVERSE_SIDE(
                "mappedBy",
                "nothing fills it from the other side, so objects can be missing from it.",
                "If its objects have a repository, remove the field, and find them there by this entity's id. If they are parts of this entity, add them to the field in the command, and remove mappedBy."),
        TRANSIENT(
                "@Transient",
                "it is stored like any other field, so its value, such as a password, reaches the disk.",
                "Mark it @Derived and not final, and let it start as null, zero or false. That keeps it out of the log and of snapshots. A command then does not receive its value. To store the value, remove @Transient."),
        TRANSIENT_ARGUMENT(
                "@Transient",
                "the log stores every field of an argument, so its value, such as a password, reaches the disk.",
                "Mark it @Derived and not final, and let it start as null, zero or false. A command then does not receive its value. If the command needs it, compute what the state keeps in the caller, such as the hash of a password, and pass that instead. To store the value, remove @Transient."),
        EVENTS(
                "domain events",
                "no repository publishes them, so they vanish.",
                "Let the command pass each event to CommandContext.publish, and remove AbstractAggregateRoot or @DomainEvents from the entity.");

        final String detail;
        final String why;
        final String remedy;

        Rule(String detail, String why, String remedy) {
            this.detail = detail;
            this.why = why;
            this.remedy = remedy;
        }
    }

    /** A field or a getter that has annotations of a mapping. */
    private record Property(
            AnnotatedElement element, Class<?> owner, String name, Class<?> type, List<Annotation> marks) {

        boolean has(String annotation) {
            return marks.stream().anyMatch(mark -> nameOf(mark).equals(annotation));
        }

        boolean isId() {
            return has("Id") || has("EmbeddedId");
        }

        /** On a getter, {@code @Transient} only tells JPA that there is no column. */
        boolean isTransient() {
            return has("Transient") && element instanceof Field;
        }

        String column() {
            return marks.stream()
                    .filter(mark -> nameOf(mark).matches("(Join)?Column"))
                    .map(mark -> text(mark, "name"))
                    .filter(column -> !column.isEmpty())
                    .findFirst()
                    .orElse(name);
        }

        JpaReliance relies(Rule rule, String what) {
            String member = element instanceof Method getter ? getter.getName() + "()" : name;
            return new JpaReliance(rule, owner, owner.getSimpleName() + "." + member, what);
        }
    }

    /**
     * All of them in a class and its supertypes.
     *
     * @param isId whether the class only wraps the id of an entity
     */
    static List<JpaReliance> in(Class<?> entity, boolean isId) {
        List<JpaReliance> found = new ArrayList<>();
        List<Property> properties = propertiesOf(entity);
        Set<String> id = idColumns(properties);
        for (Property property : properties) {
            if (property.has("Version")) {
                found.add(property.relies(Rule.VERSION, "has @Version"));
            }
            if (!isId) {
                uniqueConstraint(property, id).ifPresent(what -> found.add(property.relies(Rule.UNIQUE, what)));
            }
            if (property.marks.stream().anyMatch(mark -> !text(mark, "mappedBy").isEmpty())) {
                found.add(property.relies(Rule.INVERSE_SIDE, "is the inverse side of a relation (mappedBy)"));
            }
            if (property.isTransient()) {
                found.add(property.relies(Rule.TRANSIENT, "has @Transient"));
            }
        }
        for (Class<?> level : Declarations.levels(entity)) {
            marksOf(level).stream()
                    .flatMap(JpaReliance::uniqueColumns)
                    .filter(columns -> !covers(columns, id))
                    .findFirst()
                    .ifPresent(columns ->
                            found.add(new JpaReliance(Rule.UNIQUE, level, level.getSimpleName(), describe(columns))));
        }
        if (hasDomainEvents(entity)) {
            found.add(new JpaReliance(Rule.EVENTS, entity, entity.getSimpleName(), "has domain events"));
        }
        return found;
    }

    /** Those that matter if only the log stores the class. JPA never stored a class without a mapping, such as a form. */
    static List<JpaReliance> inArgument(Class<?> type) {
        List<Property> properties = propertiesOf(type);
        if (marksOf(type).isEmpty() && properties.stream().noneMatch(Property::isId)) {
            return List.of();
        }
        return properties.stream()
                .filter(Property::isTransient)
                .map(property -> property.relies(Rule.TRANSIENT_ARGUMENT, "has @Transient"))
                .toList();
    }

    /** The classes with one field that are the whole id of this entity. */
    static Stream<Class<?>> idWrappersOf(Class<?> entity) {
        return propertiesOf(entity).stream()
                .filter(property -> property.has("EmbeddedId")
                        && ClassModel.of(property.type).stateFields().size() == 1)
                .map(Property::type);
    }

    private static boolean hasDomainEvents(Class<?> entity) {
        return Declarations.levels(entity).stream()
                .flatMap(level -> Declarations.methods(level).stream())
                .anyMatch(method -> method.getDeclaredAnnotations().length > 0
                        && MergedAnnotations.from(method).isPresent(DOMAIN_EVENTS));
    }

    /** Omits what is not stored: static and derived fields, and the getters of derived ones. */
    private static List<Property> propertiesOf(Class<?> entity) {
        List<Property> properties = new ArrayList<>();
        for (Class<?> level : Declarations.levels(entity)) {
            for (Field field : Declarations.fields(level)) {
                if (!Modifier.isStatic(field.getModifiers()) && ClassModel.isState(field)) {
                    properties.add(new Property(field, level, field.getName(), field.getType(), marksOf(field)));
                }
            }
            for (Method method : Declarations.methods(level)) {
                List<Annotation> marks = marksOf(method);
                if (!marks.isEmpty() && !Modifier.isStatic(method.getModifiers())) {
                    Property getter = new Property(method, level, propertyOf(method), method.getReturnType(), marks);
                    // The annotations of a record's component are on its field too.
                    if (!isDerived(entity, getter.name)
                            && properties.stream()
                                    .noneMatch(field -> field.name.equals(getter.name) && field.marks.equals(marks))) {
                        properties.add(getter);
                    }
                }
            }
        }
        properties.removeIf(property -> property.marks.isEmpty());
        return properties;
    }

    private static boolean isDerived(Class<?> entity, String name) {
        return ClassModel.of(entity).instanceFields().stream()
                .anyMatch(field -> field.getName().equals(name) && ClassModel.isDerived(field));
    }

    private static String propertyOf(Method getter) {
        String name = getter.getName().replaceFirst("^(get|is)(?=[A-Z])", "");
        return Character.toLowerCase(name.charAt(0)) + name.substring(1);
    }

    private static Set<String> idColumns(List<Property> properties) {
        return properties.stream()
                .filter(Property::isId)
                .flatMap(id -> id.has("EmbeddedId")
                        ? ClassModel.of(id.type).stateFields().stream()
                                .map(part -> new Property(part, id.type, part.getName(), part.getType(), marksOf(part)))
                        : Stream.of(id))
                .map(id -> normalized(id.column()))
                .collect(Collectors.toSet());
    }

    /** Empty if the property has none, or only one that its id or its type implies. */
    private static Optional<String> uniqueConstraint(Property property, Set<String> id) {
        boolean isWholeId = property.isId()
                ? id.size() == 1
                : covers(List.of(property.column()), id)
                        || property.marks.stream()
                                .anyMatch(mark -> nameOf(mark).equals("MapsId")
                                        && text(mark, "value").isEmpty());
        if (isWholeId) {
            return Optional.empty();
        }
        // In the table of a set or map, the owner and one element occur together only once anyway.
        boolean distinct = Set.class.isAssignableFrom(property.type) || Map.class.isAssignableFrom(property.type);
        return property.marks.stream()
                .flatMap(JpaReliance::uniqueColumns)
                .filter(columns -> !distinct || columns.size() < 2)
                .findFirst()
                .map(JpaReliance::describe);
    }

    /** The columns of each unique constraint within an annotation. They are empty if it is on one column. */
    private static Stream<List<String>> uniqueColumns(Annotation mark) {
        Map<String, Object> attributes = AnnotationUtils.getAnnotationAttributes(mark);
        if (nameOf(mark).equals("TableGenerator")) {
            return Stream.empty();
        }
        if (nameOf(mark).equals("UniqueConstraint") && attributes.get("columnNames") instanceof String[] columns) {
            return Stream.of(List.of(columns));
        }
        if (nameOf(mark).equals("NaturalId") || Boolean.TRUE.equals(attributes.get("unique"))) {
            return Stream.of(Stream.of(text(mark, "columnList").split(",", -1))
                    .map(column -> column.strip().replaceFirst("\\s.*", ""))
                    .filter(column -> !column.isEmpty())
                    .toList());
        }
        return attributes.values().stream()
                .flatMap(value -> value instanceof Annotation[] several ? Stream.of(several) : Stream.of(value))
                .flatMap(value -> value instanceof Annotation nested ? uniqueColumns(nested) : Stream.empty());
    }

    /** Columns that include the id are unique anyway. */
    private static boolean covers(List<String> columns, Set<String> id) {
        return !id.isEmpty()
                && columns.stream().map(JpaReliance::normalized).toList().containsAll(id);
    }

    /** A naming strategy can make {@code order_id} of {@code orderId}. */
    private static String normalized(String column) {
        return column.replaceAll("[_\"`]", "").toLowerCase(Locale.ROOT);
    }

    private static String describe(List<String> columns) {
        return "has a unique constraint" + (columns.isEmpty() ? "" : " on " + String.join(", ", columns));
    }

    /** Includes those within composed and repeated annotations. */
    private static List<Annotation> marksOf(AnnotatedElement element) {
        return element.getDeclaredAnnotations().length == 0
                ? List.of()
                : MergedAnnotations.from(element).stream()
                        .filter(mark ->
                                MAPPING.matcher(mark.getType().getPackageName()).matches())
                        .map(MergedAnnotation::synthesize)
                        .toList();
    }

    private static String nameOf(Annotation mark) {
        return mark.annotationType().getSimpleName();
    }

    private static String text(Annotation mark, String attribute) {
        return AnnotationUtils.getAnnotationAttributes(mark).get(attribute) instanceof String text ? text : "";
    }
}
