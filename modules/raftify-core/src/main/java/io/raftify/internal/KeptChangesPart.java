package io.raftify.internal;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The announcement with the commands of a member that may rely on keeping their changes after an exception, one in each line.
 *
 * @since 0.1.0
 */
@NullMarked
public final class KeptChangesPart {

    public static final String NAME = "kept-changes";

    /** Leaves room for the other parts of the announcement. */
    private static final int MAX_CHARACTERS = 100_000;

    private KeptChangesPart() {}

    /** If there are too many commands, the last line counts the others. */
    public static byte[] write(List<String> commands) {
        List<String> lines = new ArrayList<>();
        int characters = 0;
        for (String command : commands) {
            characters += command.length();
            if (characters > MAX_CHARACTERS) {
                lines.add(commands.size() - lines.size() + " more, which are listed once the others state atomic");
                break;
            }
            lines.add(command.replaceAll("\\R", " "));
        }
        return String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
    }

    public static List<String> read(byte @Nullable [] part) {
        return part == null
                ? List.of()
                : new String(part, StandardCharsets.UTF_8).lines().toList();
    }
}
