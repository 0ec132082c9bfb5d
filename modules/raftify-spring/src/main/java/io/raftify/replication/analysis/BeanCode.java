package io.raftify.replication.analysis;

import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.Instructions;
import java.lang.reflect.Field;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Searches the application's beans and their nested classes for the users of a member, also in code that the reach does not run. */
@NullMarked
record BeanCode(Reach reach) {

    /** The methods that may call this method of the class. */
    Stream<Code> callersOf(Class<?> owner, String signature) {
        return methodsWith(owner, instruction -> calls(instruction, owner, signature));
    }

    /** The instructions that read the field. */
    Stream<Site> readsOf(Field field) {
        Predicate<AbstractInsnNode> uses = instruction -> instruction instanceof FieldInsnNode access
                && access.name.equals(field.getName())
                && isRelated(access.owner, field.getDeclaringClass());
        return methodsWith(field.getDeclaringClass(), uses)
                .flatMap(method -> method.sites().stream())
                .filter(site -> uses.test(site.instruction()) && !site.isAssignment());
    }

    private static boolean calls(AbstractInsnNode instruction, Class<?> owner, String signature) {
        return Instructions.targets(instruction)
                .filter(target -> signature.equals(target.getName() + target.getDesc()))
                .anyMatch(target -> isRelated(target.getOwner(), owner));
    }

    /** An instruction can name a member through a subtype or a supertype of its class. */
    private static boolean isRelated(String name, Class<?> owner) {
        return Classes.loadIfPresent(owner, name)
                .anyMatch(named -> named.isAssignableFrom(owner) || owner.isAssignableFrom(named));
    }

    /** @param owner is searched too, because it need not be a bean */
    private Stream<Code> methodsWith(Class<?> owner, Predicate<AbstractInsnNode> wanted) {
        return Stream.concat(Stream.of(owner), reach.application().beanTypes().stream())
                .filter(reach.applicationCode()::contains)
                .flatMap(type -> Stream.of(type.getNestMembers()))
                .distinct()
                .flatMap(type -> Stream.ofNullable(reach.files().find(Type.getInternalName(type), type)))
                .flatMap(file -> file.methods.stream()
                        .filter(method -> Instructions.of(method).anyMatch(wanted))
                        .map(method -> reach.files().code(file, method)));
    }
}
