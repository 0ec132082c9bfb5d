package io.raftify.replication.bytecode;

import io.raftify.replication.bytecode.CallGraph.Signature;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.function.SingletonSupplier;

/**
 * The methods in the beans' own packages and values that commands call by their class. With {@code check=fail}, only a finding in these
 * fails the start. Code behind an interface or in another package is left out, so that applications which had it keep starting.
 */
@NullMarked
final class OwnCode {

    private final Reach reach;
    private final StateFields state;

    /** Most starts have no finding, and never ask. */
    private final SingletonSupplier<Set<Code>> methods = SingletonSupplier.of(this::find);

    OwnCode(Reach reach, StateFields state) {
        this.reach = reach;
        this.state = state;
    }

    boolean contains(Site site) {
        return methods.obtain().contains(site.code());
    }

    private Set<Code> find() {
        Set<Code> found = new HashSet<>();
        reach.entries().stream().collect(Collectors.groupingBy(state::beanOf)).forEach((bean, entries) -> {
            Set<String> packages =
                    BeanClasses.withSupertypes(bean).map(Class::getPackageName).collect(Collectors.toSet());
            Predicate<Class<?>> isNear = type -> packages.contains(type.getPackageName()) || state.isValue(type);
            found.addAll(Walk.<Code>from(
                    entries.stream().flatMap(reach::bodies).map(reach::code).toList(),
                    method -> method.isReviewed()
                            ? Stream.empty()
                            : method.calls().flatMap(call -> runBy(call, bean, isNear))));
        });
        return found;
    }

    private Stream<Code> runBy(Call call, Class<?> bean, Predicate<Class<?>> isNear) {
        Signature named = reach.signature(call);
        if (named == null) {
            return Stream.empty();
        }
        Class<?> owner = named.owner();
        if (call.name().equals("<init>") && isNear.test(owner) && isCallback(owner, bean)) {
            return Stream.concat(
                    reach.targets(call).stream(),
                    Stream.of(owner.getDeclaredMethods()).flatMap(reach::code));
        }
        return reach.bodies(named)
                .filter(body -> isNear.test(body.owner())
                        && (body.owner().isAssignableFrom(owner) || body.owner().isAssignableFrom(bean)))
                .map(reach::code);
    }

    /** The methods of a bean's inner class run with the method that creates its object. */
    private static boolean isCallback(Class<?> type, Class<?> bean) {
        Class<?> outer = type.getEnclosingClass();
        return outer != null
                && outer.isAssignableFrom(bean)
                && (type.isAnonymousClass() || !Modifier.isStatic(type.getModifiers()));
    }
}
