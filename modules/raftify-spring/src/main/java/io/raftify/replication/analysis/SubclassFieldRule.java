package io.raftify.replication.analysis;

import io.raftify.annotation.Derived;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.encoding.exact.ConvertedValues;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Finds a command that changes a field of its own subclass of a collection. A snapshot and a digest have only the elements of that collection. */
@NullMarked
record SubclassFieldRule(Reach commands, Findings findings) {

    void check(Site site) {
        Field field = commands.field(site);
        if (field != null && isOfStoredCollection(field) && changes(site, field)) {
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
                        .anyMatch(value -> owner.isInstance(value) && canLoseFields(value.getClass()));
    }

    /**
     * A subclass of {@code AbstractList} or the like is refilled through its own methods. That is assumed to rebuild a library's
     * collection, but the application's may reorder its elements or count them.
     */
    private boolean canLoseFields(Class<?> type) {
        boolean hasStorageOfJdk = Classes.withSupertypes(type)
                .anyMatch(level ->
                        level.getName().startsWith("java.util.") && !Modifier.isAbstract(level.getModifiers()));
        return !ConvertedValues.hasConverter(type)
                && (hasStorageOfJdk || commands.applicationCode().isNearABean(type));
    }

    private static boolean changes(Site site, Field field) {
        return site.isAssignment()
                ? !WriteRule.isNoChange(site, field)
                : site.callsOnResult().anyMatch(WriteRule::changesFirstArgument);
    }
}
