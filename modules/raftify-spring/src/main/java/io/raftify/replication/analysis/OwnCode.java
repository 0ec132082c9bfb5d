package io.raftify.replication.analysis;

import io.raftify.annotation.ReplicatedQuery;
import io.raftify.asm.Type;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.Walk;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/**
 * The methods in the beans' own packages and values that the entry points call by their class. Code behind an interface or in another
 * package is left out. In an initializer, only a mistake in these methods is a finding.
 */
@NullMarked
final class OwnCode {

    private final Reach reach;

    /** Most starts have no finding, and never ask. */
    private final SingletonSupplier<Set<Code>> methods = SingletonSupplier.of(this::find);

    OwnCode(Reach reach) {
        this.reach = reach;
    }

    boolean contains(Site site) {
        return methods.obtain().contains(site.code());
    }

    /** Where the order of a value comes from within a bean's packages. Unlike a {@link Trace}, it also follows the calls of the bean's constructors. */
    List<Site> originsOfOrder(Call user, SourceValue value) {
        Function<Site, @Nullable List<SourceValue>> order =
                site -> site instanceof Call call ? HashOrder.handedOn(call) : null;
        return reach.files()
                .programsWith(user.code())
                .flatMap(program -> program.origins(value, order).stream())
                .toList();
    }

    private Set<Code> find() {
        Map<Class<?>, List<Signature>> byBean =
                reach.entries().stream().collect(Collectors.groupingBy(reach.state()::beanOf));
        Set<Code> found = new HashSet<>();
        byBean.forEach((bean, entries) -> {
            Set<String> packages =
                    Classes.withSupertypes(bean).map(Class::getPackageName).collect(Collectors.toSet());
            Predicate<Class<?>> isNear = type ->
                    packages.contains(type.getPackageName()) || reach.state().isValue(type);
            Stream<Code> roots = entries.stream().flatMap(reach::bodies).map(reach::code);
            Walk.stream(roots, method -> method.isReviewed() ? Stream.empty() : runBy(method, bean, isNear))
                    .forEach(found::add);
        });
        return found;
    }

    private boolean isQueryOfAnotherBean(Body body, Class<?> bean) {
        return !body.owner().isAssignableFrom(bean)
                && BeanClasses.isAnnotated(reach.code(body).annotations(), Type.getDescriptor(ReplicatedQuery.class));
    }

    /** The bean's own {@link Program} adds the methods of its inner classes, and of other objects that are given the bean. */
    private Stream<Code> runBy(Code method, Class<?> bean, Predicate<Class<?>> isNear) {
        Stream<Body> called = method.calls()
                .flatMap(call -> Stream.ofNullable(reach.signature(call)))
                .flatMap(named -> reach.bodies(named)
                        .filter(body -> body.owner().isAssignableFrom(named.owner())
                                || body.owner().isAssignableFrom(bean)));
        return Stream.concat(
                called.filter(body -> isNear.test(body.owner()) && !isQueryOfAnotherBean(body, bean))
                        .map(reach::code),
                reach.files()
                        .programsWith(method)
                        .flatMap(program -> program.runBy(method)
                                .filter(each -> program.classes().isInOwnPackage(each.owner().name))));
    }
}
