package io.raftify.member;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The sources that were registered with {@link io.raftify.seam.InternalNode#addWarning}, or those of {@code addNotice}. Thread-safe. */
@NullMarked
final class Warnings {

    private static final int MAX_MESSAGES_PER_NAME = 5;

    private final Map<String, List<Supplier<@Nullable String>>> sources = new ConcurrentHashMap<>();

    void add(String name, Supplier<@Nullable String> message) {
        sources.computeIfAbsent(name, unused -> new CopyOnWriteArrayList<>()).add(message);
    }

    /** Returns the member's own warnings together with the registered ones that apply now, sorted by name. */
    Map<String, String> with(Map<String, String> own) {
        Map<String, String> all = new TreeMap<>(own);
        sources.forEach((name, suppliers) -> {
            List<String> messages = Stream.concat(
                            Stream.ofNullable(own.get(name)), suppliers.stream().map(Warnings::evaluate))
                    .filter(Objects::nonNull)
                    .distinct()
                    .toList();
            if (!messages.isEmpty()) {
                int omitted = messages.size() - MAX_MESSAGES_PER_NAME;
                all.put(
                        name,
                        messages.stream().limit(MAX_MESSAGES_PER_NAME).collect(Collectors.joining(" "))
                                + (omitted > 0 ? " (" + omitted + " more)" : ""));
            }
        });
        return all;
    }

    /** A failing source must neither hide the other warnings nor fail the health check. */
    private static @Nullable String evaluate(Supplier<@Nullable String> source) {
        try {
            return source.get();
        } catch (RuntimeException failure) {
            return "The check for this warning failed with "
                    + failure.getClass().getName() + ".";
        }
    }
}
