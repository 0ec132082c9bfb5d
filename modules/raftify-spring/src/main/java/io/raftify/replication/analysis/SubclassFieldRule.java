package io.raftify.replication.analysis;

import io.raftify.annotation.Derived;
import io.raftify.asm.Type;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;

/** Finds a command that changes a field of its own subclass of a collection. A snapshot and a digest have only the elements of that collection. */
@NullMarked
record SubclassFieldRule(Reach commands, Reach queries, Findings findings) {

    void check(Site site) {
        Field field = commands.field(site);
        if (field != null && isOfStoredCollection(field) && WriteRule.changes(site, field)) {
            findings.add(Cause.SUBCLASS_FIELD, site, WriteRule.nameOf(field));
        }
    }

    private boolean isOfStoredCollection(Field field) {
        Class<?> owner = field.getDeclaringClass();
        return (Collection.class.isAssignableFrom(owner) || Map.class.isAssignableFrom(owner))
                && !Modifier.isStatic(field.getModifiers())
                && !field.isSynthetic()
                && !field.isAnnotationPresent(Derived.class)
                && commands.state().marked().values().stream()
                        .flatMap(List::stream)
                        .anyMatch(value -> owner.isInstance(value) && canLose(value.getClass(), field));
    }

    /**
     * A subclass of {@code AbstractList} or the like holds its elements in its own fields, and is refilled through them. So only a value
     * that it offers besides its elements counts there.
     */
    private boolean canLose(Class<?> type, Field field) {
        boolean hasStorageOfJdk = typesOfJdk(type).anyMatch(level -> !Modifier.isAbstract(level.getModifiers()));
        return !ConvertedValues.hasConverter(type)
                && (hasStorageOfJdk || isReadFromOutside(commands, field) || isReadFromOutside(queries, field));
    }

    private static boolean isReadFromOutside(Reach reach, Field field) {
        Class<?> owner = field.getDeclaringClass();
        String ownCode = Type.getInternalName(owner) + "$";
        return ValueType.of(ResolvableType.forField(field)).isImmutable()
                && reach.sites()
                        .filter(site -> !(site.code().owner().name + "$").startsWith(ownCode))
                        .filter(site -> AccessPath.fieldReadBy(reach, site).equals(Optional.of(field)))
                        .anyMatch(site -> !(site instanceof Call call && isMethodOfJdk(owner, call.name())));
    }

    private static boolean isMethodOfJdk(Class<?> type, String name) {
        return typesOfJdk(type)
                .flatMap(level -> Stream.of(level.getMethods()))
                .anyMatch(method -> method.getName().equals(name));
    }

    private static Stream<Class<?>> typesOfJdk(Class<?> type) {
        return Classes.withSupertypes(type).filter(level -> level.getName().startsWith("java.util."));
    }
}
