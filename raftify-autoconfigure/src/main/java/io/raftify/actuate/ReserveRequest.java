package io.raftify.actuate;

import io.raftify.actuate.RaftDescriptor.CommandDescriptor;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;

/** The arguments of {@link io.raftify.node.RaftNode#openDiskReserve}, as an operator gives them. */
@NullMarked
record ReserveRequest(Set<String> commands, Duration duration) {

    private static final Duration DEFAULT_DURATION = Duration.ofHours(1);

    /** @throws IllegalArgumentException for an unknown command, or a duration without a unit */
    static ReserveRequest parse(@Nullable String commands, @Nullable String duration, List<CommandDescriptor> known) {
        Set<String> names = known.stream().map(CommandDescriptor::name).collect(Collectors.toCollection(TreeSet::new));
        Set<String> chosen = commands == null || commands.isEmpty()
                ? Set.of()
                : Arrays.stream(commands.split(",", -1))
                        .map(name -> names.contains(name) ? name : name.strip())
                        .collect(Collectors.toCollection(TreeSet::new));
        for (String name : chosen) {
            if (!names.contains(name)) {
                throw new IllegalArgumentException(
                        "This member has no command or timer '" + name + "'. Choose from " + names + ".");
            }
        }
        return new ReserveRequest(chosen, duration == null ? DEFAULT_DURATION : parseDuration(duration));
    }

    private static Duration parseDuration(String text) {
        String problem = "The duration must be a whole number with a unit, such as 30m, but is '" + text + "'.";
        if (!text.matches(".*[a-zA-Z]")) {
            throw new IllegalArgumentException(problem);
        }
        try {
            return DurationStyle.detectAndParse(text);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(problem, malformed);
        }
    }
}
