package io.raftify.replication.analysis;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AnnotationNode;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.Instructions;
import io.raftify.replication.bytecode.UnknownReachException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AliasFor;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;

/**
 * Tells whether an application has written the attribute {@code atomic} of a command or timer. It reads class files, because reflection
 * cannot tell a stated value from the default.
 *
 * @since 0.1.0
 */
@NullMarked
public final class StatedAtomic {

    private static final String ATTRIBUTE = "atomic";

    private final ClassFiles files;

    public StatedAtomic(ClassFiles files) {
        this.files = files.open();
    }

    /**
     * Looks at the nearest declaration of the command, and at those in interfaces. A class overrides the annotations of its superclasses.
     *
     * @param declarations the command's method and those that it overrides, nearest first
     * @throws UnknownReachException if a class file cannot be read
     */
    public boolean isStated(List<Method> declarations) {
        List<Method> places = declarations.stream()
                .filter(place -> annotationsOf(place).findAny().isPresent())
                .toList();
        return places.stream()
                .filter(place ->
                        place.equals(places.get(0)) || place.getDeclaringClass().isInterface())
                .anyMatch(place -> annotationsOf(place).anyMatch(annotation -> isStated(place, annotation)));
    }

    private static Stream<MergedAnnotation<ReplicatedCommand>> annotationsOf(Method place) {
        return MergedAnnotations.from(place).stream(ReplicatedCommand.class);
    }

    private boolean isStated(Method place, MergedAnnotation<ReplicatedCommand> annotation) {
        List<Class<? extends Annotation>> path = annotation.getMetaTypes();
        Class<?> outermost = path.get(0);
        if (outermost == ReplicatedCommand.class || outermost == ReplicatedTimer.class) {
            return Instructions.methods(files.of(place.getDeclaringClass()), Classes.signature(place))
                    .anyMatch(method -> hasAttribute(method.visibleAnnotations, outermost));
        }
        // An alias always has a value of the application: either its use or its default gives one.
        boolean aliased = path.stream()
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .anyMatch(StatedAtomic::isAlias);
        Class<?> annotated = path.get(path.size() - 2);
        return aliased || hasAttribute(files.of(annotated).visibleAnnotations, ReplicatedCommand.class);
    }

    private static boolean isAlias(Method attribute) {
        AliasFor alias = attribute.getAnnotation(AliasFor.class);
        if (alias == null || alias.annotation() != ReplicatedCommand.class) {
            return false;
        }
        String target = alias.attribute().isEmpty() ? alias.value() : alias.attribute();
        return ATTRIBUTE.equals(target.isEmpty() ? attribute.getName() : target);
    }

    private static boolean hasAttribute(@Nullable List<AnnotationNode> annotations, Class<?> type) {
        return Stream.ofNullable(annotations)
                .flatMap(List::stream)
                .filter(annotation -> annotation.desc.equals(Type.getDescriptor(type)) && annotation.values != null)
                .anyMatch(StatedAtomic::hasAttribute);
    }

    /** The list alternates between the names and the values of the attributes. */
    private static boolean hasAttribute(AnnotationNode annotation) {
        for (int name = 0; name < annotation.values.size(); name += 2) {
            if (ATTRIBUTE.equals(annotation.values.get(name))) {
                return true;
            }
        }
        return false;
    }
}
