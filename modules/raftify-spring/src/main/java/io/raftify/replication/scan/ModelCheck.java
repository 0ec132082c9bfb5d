package io.raftify.replication.scan;

import io.raftify.convert.ValueConverter;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.bytecode.Subclasses;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.encoding.exact.InexactValues;
import io.raftify.replication.encoding.exact.Losses;
import io.raftify.replication.state.ApplicationState;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.Constants;
import io.raftify.replication.types.SealedTypes;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Checks the converters, and warns of the classes whose values work only with restrictions. */
final class ModelCheck {

    private static final Logger log = LoggerFactory.getLogger(ModelCheck.class);
    private static final int MAX_SHOWN = 5;
    private static final int MAX_SUBCLASSES = 50;

    private ModelCheck() {}

    static void checkConverters(ConfigurableListableBeanFactory beanFactory) {
        ConvertedValues.checkConverters(
                Objects.requireNonNullElse(beanFactory.getBeanClassLoader(), ModelCheck.class.getClassLoader()),
                Stream.of(beanFactory.getBeanNamesForType(ValueConverter.class, true, false))
                        .<Class<?>>flatMap(name -> Stream.ofNullable(beanFactory.getType(name, false)))
                        .toList());
    }

    static void inspect(
            ApplicationState state, Collection<ReplicatedMethod> commands, Codecs codecs, ResolvedNode member) {
        List<ValueType> roots = new ArrayList<>(state.types());
        for (ReplicatedMethod command :
                codecs.primary() instanceof CborCommandCodec ? commands : List.<ReplicatedMethod>of()) {
            command.argumentTypes().forEach(type -> roots.add(ValueType.of(type)));
            roots.add(ValueType.of(command.resultType()));
        }
        List<Class<?>> classes = ValueType.reach(roots, ValueType::treeTypes)
                .filter(type -> type.kind() == ValueType.Kind.CLASS)
                .<Class<?>>map(ValueType::raw)
                .distinct()
                .toList();
        state.graphs()
                .useComparatorsOf(ValueType.reach(roots, ValueType::treeTypes)
                        .filter(type -> type.kind() == ValueType.Kind.CLASS || type.kind() == ValueType.Kind.RECORD)
                        .<Class<?>>map(ValueType::raw)
                        .distinct()
                        .toList());
        InexactValues inexact = state.graphs().inexact();
        classes.stream()
                .flatMap(type -> Stream.ofNullable(warningFor(type, state)))
                .forEach(inexact::add);
        warnOfSubclasses(roots);
        // In the state, domain events are a finding.
        List<String> aggregates = classes.stream()
                .filter(type -> ClassModel.of(type).instanceFields().stream().anyMatch(ClassModel::holdsDomainEvents))
                .filter(type ->
                        ValueType.reach(state.types(), ValueType::partTypes).noneMatch(stored -> stored.raw() == type))
                .map(Class::getSimpleName)
                .limit(MAX_SHOWN)
                .toList();
        if (!aggregates.isEmpty()) {
            log.warn(
                    "The domain events of {} are not replicated, and no repository publishes them. Let the command that registers them pass them to CommandContext.publish, and clear them.",
                    aggregates);
        }

        member.ifPresent(node -> {
            node.addNotice("inexactValues", inexact::warning);
            node.addNotice("inexactValues", codecs::warning);
            node.addNotice("inexactValues", state.storedMaps().inexact()::warning);
            commands.stream()
                    .map(command -> InexactValues.of(command.beanClass()))
                    .distinct()
                    .forEach(losses -> node.addNotice("inexactValues", losses::warning));
            ValueType.reach(roots, ValueType::treeTypes)
                    .filter(type -> type.kind() == ValueType.Kind.CONVERTED)
                    .map(type -> ConvertedValues.inexact(type.raw()))
                    .distinct()
                    .forEach(losses -> node.addNotice("inexactValues", losses::warning));
            node.addNotice("largeInitialValues", state::beginningWarning);
        });
    }

    /** A concrete class stands only for itself, unless it is reached as a subtype of an open type. */
    private static void warnOfSubclasses(List<ValueType> roots) {
        Stream<ValueType> parts = ValueType.reach(roots, ValueType::treeTypes)
                .filter(type -> type.kind() != ValueType.Kind.SEALED || !SealedTypes.hasOpenLevel(type.raw()))
                .flatMap(type -> type.kind() == ValueType.Kind.SEALED
                        ? type.partTypes().stream()
                                .filter(subtype -> !subtype.raw().isSealed())
                        : type.treeTypes().stream());
        String found = Stream.concat(roots.stream(), parts)
                .filter(type -> type.kind() == ValueType.Kind.CLASS
                        && !Modifier.isFinal(type.raw().getModifiers()))
                .map(ValueType::raw)
                .distinct()
                .flatMap(type -> Subclasses.of(type).stream()
                        .map(subclass -> "\n- " + subclass.getName() + " extends " + type.getSimpleName()))
                .limit(MAX_SUBCLASSES)
                .collect(Collectors.joining());
        if (!found.isEmpty()) {
            log.warn(
                    "These classes extend a concrete class that replicated beans declare in their state, arguments or results:{}\nAn object of such a subclass cannot stand in for the declared class: the call or the snapshot fails. If the application does that, declare an interface or an abstract class that both extend.",
                    found);
        }
    }

    private static @Nullable String warningFor(Class<?> type, ApplicationState state) {
        if (Losses.hasOnlyTransientContent(type) && !state.supports(ValueType.of(type))) {
            return "Calls with such a value are rejected: " + Losses.inTransientFields(type) + ".";
        }
        List<String> constants =
                Constants.areDeclaredFor(type) && !ClassModel.of(type).hasEquals()
                        ? Constants.of(type).mutable()
                        : List.of();
        return constants.isEmpty()
                ? null
                : "The constants " + constants
                        + " are mutable, so an argument or a restart turns them into copies that equal no constant. Make the fields of "
                        + type.getSimpleName() + " final, or give it an equals method.";
    }
}
