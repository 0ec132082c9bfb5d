package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.Walk;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;
import org.springframework.util.function.SingletonSupplier;

/** The classes of the events that some code can publish. */
@NullMarked
final class PublishedEvents {

    private static final Pattern PUBLISHES = Pattern.compile("io/raftify/annotation/CommandContext publish\\(");

    private final Reach reach;
    private final Map<Class<?>, Site> publishers = new LinkedHashMap<>();
    private final SingletonSupplier<List<Class<?>>> known;

    /** @param known the classes that a value can have if the code shows only a supertype, as in {@code events.forEach(context::publish)} */
    PublishedEvents(Reach reach, Supplier<Stream<Class<?>>> known) {
        this.reach = reach;
        this.known = SingletonSupplier.of(() -> known.get().distinct().toList());
    }

    static PublishedEvents ofCommands(Reach commands) {
        PublishedEvents events = new PublishedEvents(
                commands, () -> Stream.concat(createdBy(commands.calls(), commands), receivedBy(commands)));
        commands.calls()
                .filter(call -> call.is(PUBLISHES))
                .forEach(call -> events.add(call, call.passed().get(0)));
        return events;
    }

    boolean isEmpty() {
        return publishers.isEmpty();
    }

    /** An instruction that publishes an event of that type, or of a subtype. */
    Optional<Site> publisherOf(Class<?> type) {
        return publishers.entrySet().stream()
                .filter(each -> type.isAssignableFrom(each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** @param event the last operand of the publisher */
    void add(Site publisher, SourceValue event) {
        List<Site> sources = reach.sources(event).toList();
        if (sources.isEmpty()) {
            addSubtypes(publisher, Object.class);
        }
        for (Site source : sources) {
            Class<?> declared = DeclaredClasses.of(source, reach);
            if (source.opcode() == Opcodes.NEW) {
                publishers.putIfAbsent(declared, publisher);
            } else if (source.opcode() != Opcodes.ACONST_NULL) {
                Optional<Class<?>> cast = DeclaredClasses.castBefore(publisher, reach);
                addSubtypes(publisher, cast.filter(declared::isAssignableFrom).orElse(declared));
            }
        }
    }

    void addSubtypes(Site publisher, Class<?> declared) {
        Stream.concat(Stream.of(declared), known.obtain().stream().filter(declared::isAssignableFrom))
                .forEach(event -> publishers.putIfAbsent(event, publisher));
    }

    static Stream<Class<?>> createdBy(Stream<Call> calls, Reach reach) {
        return calls.filter(call -> call.name().equals("<init>"))
                .flatMap(call -> Stream.ofNullable(reach.signature(call)))
                .<Class<?>>map(Signature::owner)
                .filter(reach.applicationCode()::contains);
    }

    /** A caller can pass any subtype of a sealed parameter, also in a collection. */
    private static Stream<Class<?>> receivedBy(Reach commands) {
        Stream<Class<?>> sealed = Command.allIn(commands).stream()
                .flatMap(command -> Stream.of(command.method().getGenericParameterTypes()))
                .map(ResolvableType::forType)
                .flatMap(type -> Stream.concat(Stream.of(type), Stream.of(type.getGenerics())))
                .<Class<?>>map(ResolvableType::toClass)
                .filter(type -> type.isSealed() && commands.applicationCode().contains(type));
        return Walk.stream(sealed, type -> type.isSealed() ? Stream.of(type.getPermittedSubclasses()) : Stream.empty());
    }
}
