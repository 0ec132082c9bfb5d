package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.LdcInsnNode;
import io.raftify.replication.analysis.CallGraph.Signature;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.function.SingletonSupplier;

/** The classes of the events that commands can publish. */
@NullMarked
final class PublishedEvents {

    private static final Pattern PUBLISHES = Pattern.compile("io/raftify/annotation/CommandContext publish\\(");

    private final Reach commands;
    private final Map<Class<?>, Call> publishers = new LinkedHashMap<>();
    private final SingletonSupplier<Set<Class<?>>> created = SingletonSupplier.of(this::createdClasses);

    PublishedEvents(Reach commands) {
        this.commands = commands;
        commands.calls()
                .filter(call -> call.is(PUBLISHES))
                .forEach(call -> eventsOf(call).forEach(event -> publishers.putIfAbsent(event, call)));
    }

    boolean isEmpty() {
        return publishers.isEmpty();
    }

    /** A call that publishes an event of that type, or of a subtype. */
    Optional<Call> publisherOf(Class<?> type) {
        return publishers.entrySet().stream()
                .filter(each -> type.isAssignableFrom(each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** Where the code shows only a supertype, as in {@code events.forEach(context::publish)}, every subtype that commands create counts. */
    private Stream<Class<?>> eventsOf(Call publish) {
        List<Site> sources = commands.sources(publish.passed().get(0)).toList();
        if (sources.isEmpty()) {
            return withCreatedSubtypes(Object.class);
        }
        return sources.stream().flatMap(source -> {
            Class<?> declared = declaredClassOf(source);
            return source.opcode() == Opcodes.NEW ? Stream.of(declared) : withCreatedSubtypes(declared);
        });
    }

    private Class<?> declaredClassOf(Site source) {
        Type type = source.instruction() instanceof LdcInsnNode constant
                ? Type.getType(constant.cst.getClass())
                : DefaultTexts.typeOf(source);
        return type.getSort() == Type.OBJECT
                ? commands.load(source.code(), type.getInternalName()).orElse(Object.class)
                : Object.class;
    }

    private Stream<Class<?>> withCreatedSubtypes(Class<?> declared) {
        return Stream.concat(Stream.of(declared), created.obtain().stream().filter(declared::isAssignableFrom));
    }

    private Set<Class<?>> createdClasses() {
        return commands.calls()
                .filter(call -> call.name().equals("<init>"))
                .flatMap(call -> Stream.ofNullable(commands.signature(call)))
                .<Class<?>>map(Signature::owner)
                .filter(commands.applicationCode()::contains)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }
}
