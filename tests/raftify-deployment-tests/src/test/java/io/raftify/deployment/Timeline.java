package io.raftify.deployment;

import io.raftify.deployment.Call.Verb;
import io.raftify.deployment.LedgerCluster.Event;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Shows each second of a test: its commands, the members that could serve, and the events. */
record Timeline(Availability availability, List<Call> calls, List<Event> events) {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    String text() {
        Map<Long, List<Call>> commands = calls.stream()
                .filter(call -> call.verb() != Verb.READ)
                .collect(Collectors.groupingBy(call -> secondOf(call.end())));
        Map<Long, String> happened = events.stream()
                .collect(Collectors.groupingBy(
                        event -> secondOf(event.time()), Collectors.mapping(Event::text, Collectors.joining("; "))));
        Instant origin = Instant.now().minusNanos(System.nanoTime() - availability.from);
        StringBuilder text = new StringBuilder("Second 0 is " + origin + ".\n");
        text.append(row("second", "succeeded", "failed", "running", "current", "events"));
        for (long second = 0; second <= secondOf(availability.to); second++) {
            List<Call> ended = commands.getOrDefault(second, List.of());
            long succeeded = ended.stream().filter(Call::isSuccessfulCommand).count();
            long time = availability.from + second * SECOND;
            text.append(row(
                    second,
                    succeeded,
                    ended.size() - succeeded,
                    String.join(" ", availability.runningAt(time)),
                    String.join(" ", availability.currentAt(time)),
                    availability
                                    .excuseAt(time)
                                    .map(excuse -> "(" + excuse + ") ")
                                    .orElse("")
                            + happened.getOrDefault(second, "")));
        }
        return text.toString();
    }

    /** Describes each time of at least that length in which no command succeeded although the cluster had to serve. */
    List<String> outages(Duration limit) {
        return availability.gapsOfAtLeast(limit).stream()
                .map(gap -> String.format(
                        Locale.ROOT,
                        "No command succeeded for %.1f s from second %d",
                        gap.length().toMillis() / 1e3,
                        secondOf(gap.from())))
                .toList();
    }

    private long secondOf(long time) {
        return Math.floorDiv(time - availability.from, SECOND);
    }

    private static String row(Object... cells) {
        return "%6s %9s %6s  %-8s  %-8s  %s".formatted(cells).stripTrailing() + "\n";
    }
}
