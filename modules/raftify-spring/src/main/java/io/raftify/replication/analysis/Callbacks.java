package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.InvokeDynamicInsnNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.CallGraph.Access;
import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CallGraph.Instance;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/** Finds the lambdas, method references and anonymous objects that a value can be, or that it can run as a stream does. */
@NullMarked
final class Callbacks {

    /** A callback that was passed on through more lambdas than this is no longer followed. It bounds the work for a recursion. */
    private static final int MAX_NESTING = 5;

    /**
     * A method with what its caller knows about the arguments.
     *
     * @param receiver the known type of {@code this}
     * @param callbacks by the position of the argument
     */
    record Invocation(Code method, Class<?> receiver, Map<Integer, Set<Closure>> callbacks) {

        int nesting() {
            return callbacks.values().stream()
                    .flatMap(Set::stream)
                    .mapToInt(callback -> callback.creator().nesting() + 1)
                    .max()
                    .orElse(0);
        }
    }

    /** @param stage the call that has added the callback to a stream; null if it is in none */
    record Closure(
            Site creation, Invocation creator, @Nullable Call stage) {}

    private static final Pattern STORES =
            Pattern.compile("<init>|(of|add|put|set|offer|push|singleton|entry|completed)\\w*");

    private final Reach reach;

    /** The lambdas that can run far from their creation, by the internal name of their interface. */
    private final MultiValueMap<String, Closure> escaping = new LinkedMultiValueMap<>();

    Callbacks(Reach reach) {
        this.reach = reach;
        reach.calls()
                .filter(call -> isLambda(call) && escapes(call))
                .forEach(lambda -> escaping.add(
                        Type.getReturnType(((InvokeDynamicInsnNode) lambda.instruction()).desc)
                                .getInternalName(),
                        closureOf(lambda)));
    }

    /** A lambda stays in its statement if the JDK takes it, and does not store it. */
    static boolean escapes(Call lambda) {
        return lambda.code()
                .calls()
                .filter(user -> user.owner().startsWith("java/"))
                .filter(user -> user.passed().stream().anyMatch(value -> value.insns.contains(lambda.instruction())))
                .allMatch(user -> STORES.matcher(user.name()).matches());
    }

    private static Closure closureOf(Site lambda) {
        return new Closure(lambda, new Invocation(lambda.code(), Object.class, Map.of()), null);
    }

    /** The lambdas that a call may run if the origin of its receiver is unknown. */
    List<Closure> mayImplement(Call call) {
        return escaping.getOrDefault(call.owner(), List.of()).stream()
                .filter(callback -> implementsCall(callback, call))
                .toList();
    }

    /**
     * The lambdas that a call may pass as arguments of unknown origin.
     *
     * @param known the positions of the arguments whose origin is known
     */
    List<Closure> mayBePassedBy(Call call, Set<Integer> known) {
        Type[] types = Type.getArgumentTypes(call.descriptor());
        int first = call.isStatic() ? 0 : 1;
        return IntStream.range(0, types.length)
                .filter(i -> !known.contains(first + i) && escaping.containsKey(types[i].getInternalName()))
                .filter(i -> !reach.sources(call.passed().get(i)).allMatch(Callbacks::isOfTheJdk))
                .mapToObj(i -> escaping.getOrDefault(types[i].getInternalName(), List.of()))
                .flatMap(List::stream)
                .toList();
    }

    /** Whether the value is a function such as {@code Function.identity()}. */
    private static boolean isOfTheJdk(Site source) {
        return source instanceof Call factory
                && factory.owner().startsWith("java/")
                && factory.arguments().isEmpty();
    }

    static boolean isLambda(Site site) {
        return site.instruction() instanceof InvokeDynamicInsnNode dynamic
                && dynamic.bsm.getOwner().equals("java/lang/invoke/LambdaMetafactory");
    }

    /** The callbacks among the arguments of a call, by their position. */
    Map<Integer, Set<Closure>> passedBy(Call call, Invocation caller) {
        Map<Integer, Set<Closure>> passed = new HashMap<>();
        for (int i = 0; i < call.arguments().size(); i++) {
            Set<Closure> callbacks = in(call.arguments().get(i), caller);
            callbacks.removeIf(callback -> callback.creator().nesting() >= MAX_NESTING);
            if (!callbacks.isEmpty()) {
                passed.put(i, callbacks);
            }
        }
        return passed;
    }

    Set<Closure> in(SourceValue value, Invocation current) {
        Set<Closure> found = new LinkedHashSet<>();
        collect(value, current, null, new HashSet<>(), found);
        return found;
    }

    /** The callbacks whose own method the call runs, as {@code action.run()} does. */
    List<Closure> invokedBy(Call call, Invocation current) {
        if (!call.isVirtual()) {
            return List.of();
        }
        Set<Closure> candidates = in(call.receiver(), current);
        // The receiver may be an element of a field, such as a map of handlers.
        reach.sources(call.receiver())
                .filter(source ->
                        source instanceof Call lookup && lookup.owner().startsWith("java/util/"))
                .flatMap(lookup -> reach.fields(reach.sources(lookup.receiver())))
                .flatMap(this::heldBy)
                .forEach(candidates::add);
        return candidates.stream()
                .filter(callback -> callback.stage() == null && implementsCall(callback, call))
                .toList();
    }

    /** The methods of an anonymous object that a call runs, or else those that a library can run. */
    Stream<Body> methodsOf(Closure object, @Nullable Call call) {
        Class<?> type = anonymousClassOf(object.creation());
        if (type == null) {
            return Stream.empty();
        }
        return call != null
                ? reach.bodies(call).stream().filter(body -> body.owner() == type)
                : reach.successors(new Instance(type))
                        .filter(Body.class::isInstance)
                        .map(Body.class::cast);
    }

    private boolean implementsCall(Closure callback, Call call) {
        return callback.creation().instruction() instanceof InvokeDynamicInsnNode lambda
                ? lambda.name.equals(call.name())
                : methodsOf(callback, call).findAny().isPresent();
    }

    private void collect(
            SourceValue value, Invocation current, @Nullable Call stage, Set<Call> stages, Set<Closure> found) {
        for (Site source : reach.sources(value).toList()) {
            Field field = reach.field(source);
            if (isLambda(source) || anonymousClassOf(source) != null) {
                found.add(new Closure(source, current, stage));
            } else if (source.instruction() instanceof VarInsnNode argument) {
                current.callbacks().getOrDefault(argument.var, Set.of()).stream()
                        .map(passed -> inStage(passed, stage))
                        .forEach(found::add);
            } else if (field != null && !isContainer(field.getType())) {
                heldBy(field).map(held -> inStage(held, stage)).forEach(found::add);
            } else if (source instanceof Call call && Catches.isLazy(call) && stages.add(call)) {
                call.arguments().forEach(operand -> collect(operand, current, call, stages, found));
                for (Code helper : reach.targets(call)) {
                    Invocation returning = new Invocation(helper, Object.class, Map.of());
                    helper.results().forEach(result -> collect(result, returning, stage, stages, found));
                }
            }
        }
    }

    private static Closure inStage(Closure callback, @Nullable Call stage) {
        return callback.stage() == null ? new Closure(callback.creation(), callback.creator(), stage) : callback;
    }

    private static boolean isContainer(Class<?> type) {
        return Iterable.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
    }

    private Stream<Closure> heldBy(Field field) {
        return reach.successors(new Access(field, false))
                .filter(CallGraph.Callback.class::isInstance)
                .flatMap(node -> reach.sitesOf(node).stream())
                .filter(Callbacks::isLambda)
                .map(Callbacks::closureOf);
    }

    /** Kotlin keeps a function reference that captures nothing in a static field. */
    private @Nullable Class<?> anonymousClassOf(Site source) {
        String name = "";
        if (source.opcode() == Opcodes.NEW && source.instruction() instanceof TypeInsnNode created) {
            name = created.desc;
        } else if (source.opcode() == Opcodes.GETSTATIC && source.instruction() instanceof FieldInsnNode field) {
            name = Type.getType(field.desc).getInternalName().equals(field.owner) ? field.owner : "";
        }
        if (!name.contains("$")) {
            return null;
        }
        return reach.load(source.code(), name)
                .filter(type -> reach.applicationCode().contains(type) && !isContainer(type))
                .filter(type -> reach.files().of(type).outerClass != null && !type.isLocalClass())
                .filter(type -> !KotlinCode.isContinuation(reach.files().of(type)))
                .orElse(null);
    }
}
