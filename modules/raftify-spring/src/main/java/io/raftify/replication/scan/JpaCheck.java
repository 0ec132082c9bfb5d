package io.raftify.replication.scan;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.analysis.Finding;
import io.raftify.replication.analysis.Reviews;
import io.raftify.replication.bytecode.ClassFileReader;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.support.Declarations;
import io.raftify.replication.types.ValueType;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Checks a model that still relies on JPA. A {@link JpaReliance} is a finding. Other annotations whose behavior is gone, and references
 * between the entities of repositories, only get advice, because such code may well be right.
 */
@NullMarked
final class JpaCheck {

    private static final Logger log = LoggerFactory.getLogger(JpaCheck.class);

    private static final int MAX_NAMES = 50;

    private static final String KEEP_THE_ID =
            "refers to an entity of a repository: it keeps the old object when a save replaces that entity, and a save of its own entity stores a copy. Keep the id instead, and look the entity up.";

    /** In the order of danger. The pattern matches an annotation's simple name, followed by the attributes that differ from their defaults. */
    private enum Loss {
        JPA_REFERENCE(
                "",
                KEEP_THE_ID
                        + " An id has no foreign key, so check in the saving command that the entity exists, and in the deleting command that nothing refers to it. Also check each unique index in the saving command: the start cannot see one that only a migration script declares."),
        REFERENCE(
                "",
                KEEP_THE_ID
                        + " Check in the saving command that the entity exists, and in the deleting command that nothing refers to it."),
        GENERATED(
                "GeneratedValue.*|UuidGenerator.*",
                "has a generated value, but nothing generates it. Assign it in a command, from a replicated counter or CommandContext.uuid(), and remove the annotation."),
        SHARED_ID(
                "MapsId.*",
                "has @MapsId, which is ignored, so the id of its class is never set. Copy that id in a command, and remove the annotation."),
        CALLBACK(
                "(Pre|Post)(Persist|Update|Remove|Load)|EntityListeners.*|(Creation|Update)Timestamp.*|(Created|LastModified)(Date|By)",
                "has a lifecycle callback, which never runs. Call that code in the repository's commands, and remove the annotation."),
        CASCADE(
                "Cascade.*|OnDelete.*|.* (cascade|orphanRemoval).*",
                "has a cascade, which is ignored. If the other entity has a repository, save or delete it in the same command. Remove the attribute."),
        SQL(
                "(OrderBy|Formula|Where|SQL\\w+|SoftDelete|Filter)( .*)?",
                "is sorted, filtered or computed by SQL, which never runs. Do that in Java, and remove the annotation."),
        NOT_NULL(
                ".* (nullable|optional).*",
                "has a not-null constraint, which is not enforced. Check it in the command that saves the entity, and remove the attribute.");

        private final Pattern annotation;
        private final String text;

        Loss(String annotation, String text) {
            this.annotation = Pattern.compile(annotation);
            this.text = text;
        }
    }

    /** For each loss, the members that have it, each with the name of a bean that stores it. */
    private final Map<Loss, Map<String, String>> found = new EnumMap<>(Loss.class);

    /** The classes with an id that beans keep in a map or collection, each with the name of its bean. */
    private final Map<ValueType, String> entities = new LinkedHashMap<>();

    /** Those of them that a save may replace. */
    private final Set<Class<?>> replaced = new HashSet<>();

    private JpaCheck() {}

    /** One finding for each declaration in the state or in a command's argument that gives wrong results without JPA. */
    static List<Finding> findings(Collection<ReplicatedBean> beans) {
        Map<Class<?>, List<JpaReliance>> byEntity = reliances(beans);
        Set<JpaReliance> unreported = new HashSet<>();
        byEntity.values().forEach(unreported::addAll);
        List<Finding> findings = new ArrayList<>();
        for (ReplicatedBean bean : beans) {
            stateOf(bean).forEach((state, type) -> {
                for (Class<?> entity : unreported.isEmpty() ? List.<Class<?>>of() : classesReachedFrom(List.of(type))) {
                    for (JpaReliance reliance : byEntity.getOrDefault(entity, List.of())) {
                        if (!isReviewed(bean.type(), state, entity, reliance.owner()) && unreported.remove(reliance)) {
                            findings.add(finding(bean, state.getName() + " stores", entity, reliance));
                        }
                    }
                }
            });
        }
        Set<String> known = new HashSet<>();
        byEntity.values().forEach(all -> all.forEach(reliance -> known.add(reliance.member())));
        for (ReplicatedBean bean : beans) {
            bean.commands().keySet().forEach(command -> findings.addAll(loggedFields(bean, command, known)));
        }
        return findings;
    }

    /**
     * The log stores every argument, and so the {@code @Transient} fields of an entity that the state does not have.
     *
     * @param known the members that are not reported again; receives the new ones
     */
    private static List<Finding> loggedFields(ReplicatedBean bean, Method command, Set<String> known) {
        List<Finding> findings = new ArrayList<>();
        List<ValueType> arguments = parametersOf(command, bean.type()).toList();
        for (Class<?> entity : classesReachedFrom(arguments)) {
            for (JpaReliance reliance : JpaReliance.inArgument(entity)) {
                if (!isReviewed(bean.type(), command, entity, reliance.owner()) && known.add(reliance.member())) {
                    findings.add(finding(bean, command.getName() + "() takes", entity, reliance));
                }
            }
        }
        return findings;
    }

    private static boolean isReviewed(AnnotatedElement... holders) {
        return Stream.of(holders).anyMatch(holder -> Reviews.cover(holder, Deterministic.Kind.JPA));
    }

    /** @param use the member of the bean that leads to the entity, and a verb */
    private static Finding finding(ReplicatedBean bean, String use, Class<?> entity, JpaReliance reliance) {
        JpaReliance.Rule rule = reliance.rule();
        String user = bean.type().getSimpleName() + "." + use;
        String what = reliance.what() + ", and " + user + " " + entity.getSimpleName();
        return new Finding(
                new Finding.Place(bean.type(), ClassFileReader.sourceFileOf(reliance.owner()), reliance.member(), null),
                new Finding.Problem(Deterministic.Kind.JPA, what, rule.detail, rule.why, rule.remedy));
    }

    private static Map<Class<?>, List<JpaReliance>> reliances(Collection<ReplicatedBean> beans) {
        List<Class<?>> classes = classesReachedFrom(
                beans.stream().flatMap(bean -> stateOf(bean).values().stream()).toList());
        Set<Class<?>> ids = classes.stream().flatMap(JpaReliance::idWrappersOf).collect(Collectors.toSet());
        return classes.stream()
                .collect(Collectors.toMap(entity -> entity, entity -> JpaReliance.in(entity, ids.contains(entity))));
    }

    private static List<Class<?>> classesReachedFrom(List<ValueType> roots) {
        return ValueType.reach(roots, ValueType::partTypes)
                .filter(JpaCheck::hasFields)
                .<Class<?>>map(ValueType::raw)
                .distinct()
                .toList();
    }

    private static Map<Field, ValueType> stateOf(ReplicatedBean bean) {
        Map<Field, ValueType> state = new LinkedHashMap<>();
        ReflectionUtils.doWithFields(
                bean.type(),
                field -> state.put(field, ValueType.of(ResolvableType.forField(field, bean.type()))),
                field -> field.isAnnotationPresent(ReplicatedState.class));
        return state;
    }

    /** Logs the advice, and returns its summary; null if there is none. */
    static @Nullable String advise(Collection<ReplicatedBean> beans) {
        JpaCheck check = new JpaCheck();
        Set<Class<?>> seen = new HashSet<>();
        Set<ValueType> walked = new HashSet<>();
        for (ReplicatedBean bean : beans) {
            Collection<ValueType> roots = stateOf(bean).values();
            roots.forEach(root -> check.addEntities(bean, root));
            ValueType.reach(roots, type -> walked.add(type) ? type.partTypes() : List.of())
                    .filter(JpaCheck::hasFields)
                    .flatMap(type -> Declarations.levels(type.raw()).stream())
                    .filter(seen::add)
                    .forEach(type -> check.checkAnnotations(type, bean.name()));
        }
        check.entities.forEach(check::checkReferences);
        return check.report();
    }

    private void addEntities(ReplicatedBean bean, ValueType field) {
        if (field.kind() != ValueType.Kind.MAP && field.kind() != ValueType.Kind.COLLECTION) {
            return;
        }
        classesIn(field.content()).forEach(type -> {
            List<Method> saves = bean.commands().keySet().stream()
                    .filter(command -> takes(command, bean.type(), type.raw()))
                    .toList();
            boolean mapped = isJpaEntity(type);
            if (mapped
                    || (type.kind() == ValueType.Kind.CLASS && ReflectionUtils.findField(type.raw(), "id") != null)) {
                entities.putIfAbsent(type, bean.name());
                if (saves.isEmpty() ? mapped : !saves.stream().allMatch(JpaCheck::isSafeSave)) {
                    replaced.add(type.raw());
                }
            }
        });
    }

    private static boolean isJpaEntity(ValueType type) {
        return annotationsOf(type.raw()).anyMatch(name -> name.startsWith("Entity"));
    }

    private static boolean takes(Method command, Class<?> bean, Class<?> entity) {
        return parametersOf(command, bean).flatMap(JpaCheck::classesIn).anyMatch(type -> type.raw() == entity);
    }

    private static Stream<ValueType> parametersOf(Method command, Class<?> bean) {
        return IntStream.range(0, command.getParameterCount())
                .mapToObj(i -> ValueType.of(ResolvableType.forMethodParameter(command, i, bean)));
    }

    private static boolean isSafeSave(Method command) {
        return Reviews.cover(command, Deterministic.Kind.REFERENCES)
                || Reviews.cover(command.getDeclaringClass(), Deterministic.Kind.REFERENCES);
    }

    /** A part of an aggregate may refer back to its own root, because a save replaces both. */
    private void checkReferences(ValueType root, String bean) {
        ValueType.reach(
                        List.of(root),
                        type -> type.equals(root) || !entities.containsKey(type) ? type.partTypes() : List.of())
                .filter(type -> hasFields(type) && (type.equals(root) || !entities.containsKey(type)))
                .forEach(holder -> holder.parts().forEach(part -> {
                    Field field = part.field();
                    if (field != null
                            && classesIn(part.type())
                                    .anyMatch(target -> replaced.contains(target.raw())
                                            && (holder.equals(root) || !target.equals(root)))) {
                        String name = field.getDeclaringClass().getSimpleName() + "." + field.getName();
                        add(isJpaEntity(root) ? Loss.JPA_REFERENCE : Loss.REFERENCE, name, bean);
                    }
                }));
    }

    /** The type itself, or the classes within a container or sealed type. */
    private static Stream<ValueType> classesIn(ValueType type) {
        return ValueType.reach(List.of(type), each -> hasFields(each) ? List.of() : each.partTypes())
                .filter(JpaCheck::hasFields);
    }

    private static boolean hasFields(ValueType type) {
        return type.kind() == ValueType.Kind.CLASS || type.kind() == ValueType.Kind.RECORD;
    }

    private void checkAnnotations(Class<?> type, String bean) {
        String name = type.getSimpleName();
        check(type, name, bean);
        Stream.of(Declarations.fields(type)).forEach(field -> check(field, name + "." + field.getName(), bean));
        Declarations.methods(type).forEach(method -> check(method, name + "." + method.getName() + "()", bean));
    }

    private void check(AnnotatedElement member, String name, String bean) {
        annotationsOf(member)
                .forEach(annotation -> Stream.of(Loss.values())
                        .filter(loss -> loss.annotation.matcher(annotation).matches())
                        .filter(loss -> !(loss == Loss.NOT_NULL
                                && member instanceof Field field
                                && field.getType().isPrimitive()))
                        .forEach(loss -> add(loss, name, bean)));
    }

    /** For example {@code OneToMany cascade}. They are known by name, because JPA is no dependency. */
    private static Stream<String> annotationsOf(AnnotatedElement member) {
        return Stream.of(member.getDeclaredAnnotations())
                .filter(annotation -> JpaReliance.MAPPING
                        .matcher(annotation.annotationType().getPackageName())
                        .matches())
                .map(annotation -> annotation.annotationType().getSimpleName() + attributesOf(annotation));
    }

    private static String attributesOf(Annotation annotation) {
        StringBuilder names = new StringBuilder();
        AnnotationUtils.getAnnotationAttributes(annotation).forEach((name, value) -> {
            if (!Objects.deepEquals(value, AnnotationUtils.getDefaultValue(annotation, name))) {
                names.append(' ').append(name);
                if (value instanceof Annotation[] nested) {
                    Stream.of(nested).map(JpaCheck::attributesOf).forEach(names::append);
                }
            }
        });
        return names.toString();
    }

    private void add(Loss loss, String member, String bean) {
        found.computeIfAbsent(loss, none -> new TreeMap<>()).putIfAbsent(member, bean);
    }

    private @Nullable String report() {
        List<String> texts = new ArrayList<>();
        found.forEach((loss, members) -> {
            String first = members.keySet().iterator().next();
            String others = members.keySet().stream().limit(MAX_NAMES).skip(1).collect(Collectors.joining(", "))
                    + (members.size() > MAX_NAMES ? ", and " + (members.size() - MAX_NAMES) + " more" : "");
            texts.add(first + " " + loss.text);
            // Linked entities are reached from many repositories, so the entity's own is named.
            String bean = entities.entrySet().stream()
                    .filter(entity -> first.startsWith(entity.getKey().raw().getSimpleName() + "."))
                    .map(Map.Entry::getValue)
                    .findFirst()
                    .orElse(members.get(first));
            log.warn(
                    "Replicated bean '{}': {} {}{}",
                    bean,
                    first,
                    loss.text,
                    others.isEmpty() ? "" : System.lineSeparator() + "      also " + others);
        });
        return texts.isEmpty() ? null : texts.get(0) + " The log of the start names all such members.";
    }
}
