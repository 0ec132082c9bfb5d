package io.raftify.replication.isolation;

import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.ResolvableType;

/** Creates the {@link Copier} of each place where values leave the state lock, and reports what it cannot copy. Thread-safe. */
public final class Isolation {

    private static final Logger log = LoggerFactory.getLogger(Isolation.class);

    private static final int MAX_LISTED = 5;
    private static final String CONSEQUENCE =
            "Whoever receives such a value can see half of a command, or change the state of one member.";

    private final StateTypes state;
    private final Nodes nodes;
    private final Map<String, String> warnings = new ConcurrentSkipListMap<>();

    /**
     * @param services the application's singletons, which are never copied
     * @param replicatedBeans the objects behind the proxies
     */
    public Isolation(StateTypes state, Collection<?> services, Collection<?> replicatedBeans) {
        this.state = state;
        this.nodes = new Nodes(state, byIdentity(services), byIdentity(replicatedBeans));
    }

    static Set<Object> byIdentity(Collection<?> objects) {
        Set<Object> set = Collections.newSetFromMap(new IdentityHashMap<>());
        set.addAll(objects);
        return set;
    }

    /**
     * Warns at once if the declared type shows that its values cannot be copied.
     *
     * @param source names the values, as in "The result of Owners.find(int)"
     */
    public Copier copier(String source, ResolvableType type) {
        String problem = DeclaredProblems.find(type, nodes);
        if (problem != null) {
            warn(source, problem);
        }
        return copierOf(source, type, value -> true);
    }

    /** Copies only the selected values, and warns only when one of them cannot be copied. */
    Copier copierOf(String source, ResolvableType type, Predicate<Object> selected) {
        Declared declared = Declared.of(type, state);
        Consumer<String> notCopied = reason -> warn(source, reason);
        return declared.immutable()
                ? Copier.NONE
                : new Copier(value -> selected.test(value) ? DeepCopy.of(value, declared, nodes, notCopied) : value);
    }

    /** Creates a reader for the copies of the state of these beans. */
    public PartsReader partsReader(Collection<Class<?>> beanClasses) {
        return new PartsReader(nodes, state, beanClasses);
    }

    /** Whether an object of this type can be given a reference to mutable state. */
    boolean mayHoldMutable(ResolvableType type) {
        Declared declared = Declared.of(type, state);
        return !declared.immutable() && !declared.hasImmutableElements();
    }

    /** Reports, once for each source, that its values may share objects with the state. */
    public void warn(String source, String reason) {
        String message = source + " cannot be copied: " + reason + ".";
        if (warnings.putIfAbsent(source, message) == null) {
            log.warn("{} {}", message, CONSEQUENCE);
        }
    }

    /** Names the values that were not copied; null if there are none. */
    public @Nullable String warning() {
        if (warnings.isEmpty()) {
            return null;
        }
        String first = warnings.values().stream().limit(MAX_LISTED).collect(Collectors.joining(" "));
        return first + (warnings.size() > MAX_LISTED ? " The log names more. " : " ") + CONSEQUENCE;
    }
}
