package io.raftify.cli;

import static io.raftify.cli.Raftify.text;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** The subcommands for the locks of {@code raftify-coordination}. */
final class LockCommands {

    private static final String ENDPOINT = "raftlocks";

    private LockCommands() {}

    @Command(name = "locks", description = "Lists the held locks. The application needs raftify-coordination.")
    static final class Locks extends Subcommand {

        @Option(names = "--prefix", paramLabel = "TEXT", description = "Lists only names that start with this text.")
        private String prefix = "";

        @Override
        void run(Raftify cli) {
            JsonNode held = cli.memberForOutput()
                    .endpoint(ENDPOINT)
                    .get("?prefix=" + URLEncoder.encode(prefix, StandardCharsets.UTF_8));
            cli.print(held, () -> {
                Table table = new Table("NAME", "TYPE", "MEMBER", "TOKEN", "ACQUIRED", "WAITERS");
                for (JsonNode lock : held.path("locks")) {
                    table.row(
                            text(lock, "name"),
                            text(lock, "type"),
                            text(lock, "member"),
                            text(lock, "token"),
                            text(lock, "acquiredAt"),
                            text(lock, "waiters"));
                }
                table.print(cli.out());
                int omitted = held.path("total").asInt(0) - held.path("locks").size();
                if (omitted > 0) {
                    cli.out().println(omitted + " more are not shown. Narrow the list with --prefix.");
                }
            });
        }
    }

    @Command(name = "unlock", description = "Releases a lock at once, even if its holder is still working.")
    static final class Unlock extends Subcommand {

        @Parameters(index = "0", paramLabel = "NAME", description = "The name of the lock.")
        private String name = "";

        @Parameters(
                index = "1",
                paramLabel = "TOKEN",
                description = "The holder's token, as listed by 'raftify locks'.")
        private String token = "";

        @Override
        void run(Raftify cli) {
            JsonNode answer =
                    cli.memberForOutput().endpoint(ENDPOINT).post("release", Map.of("name", name, "token", token));
            cli.print(answer, () -> cli.out().println("Released lock '" + name + "'."));
        }
    }
}
