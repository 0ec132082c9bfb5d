package io.raftify.cli;

import io.raftify.storage.table.ProgressLog;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** Shows and changes a cluster on the word of any of its members. */
@Command(
        name = "raftify",
        mixinStandardHelpOptions = true,
        versionProvider = VersionText.class,
        description = {
            "Shows and changes a cluster through the actuator of any member.",
            "'describe', 'dump', 'verify', 'migrate' and 'restore' work on files, and need no member."
        },
        footer = {
            "",
            "An address is a URL, HOST:PORT or a local port. A timeout can also be written as 90s or 5m.",
            "RAFTIFY_DEBUG=1 prints the stack trace of an unexpected error.",
            "For completion in bash and zsh, run: source <(raftify generate-completion)"
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:Done.",
            "1:Refused, and nothing was done; or something is damaged.",
            "2:The command line is wrong.",
            "3:Not all of it is done yet; the same again goes on.",
            "4:No answer, no permission, a server error or an unreadable path."
        })
public final class Raftify {

    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--at",
            scope = ScopeType.INHERIT,
            paramLabel = "URL",
            defaultValue = "${env:RAFTIFY_AT:-http://localhost:8080}",
            description = "Where a member's actuator is. Default: RAFTIFY_AT, or http://localhost:8080")
    private URI at = URI.create("http://localhost:8080");

    @Option(
            names = "--user",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME:PASSWORD",
            description = "For basic authentication. Better in the environment, as RAFTIFY_USER.")
    private @Nullable String user;

    @Option(
            names = "--token",
            scope = ScopeType.INHERIT,
            description = "For bearer authentication. Better in the environment, as RAFTIFY_TOKEN.")
    private @Nullable String token;

    @Option(
            names = "--ca",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Certificates to trust instead of the machine's, as PEM.")
    private @Nullable Path authority;

    @Option(names = "--json", scope = ScopeType.INHERIT, description = "Prints JSON, for programs.")
    private boolean json;

    @Option(
            names = "--timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "SECONDS",
            defaultValue = "600",
            converter = ArgumentTypes.Seconds.class,
            description = "How long to go on with a change, or to wait for data of a backup. Default: ${DEFAULT-VALUE}")
    private long timeout = 600;

    private Charset charset = StandardCharsets.UTF_8;

    /** Null unless this is the process's main command. Unlike {@code System.out}, it reports write errors. */
    private @Nullable OutputStream standardOutput;

    private Raftify() {}

    public static void main(String[] arguments) {
        // What reads data directories can log, and nothing here takes that.
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        CommandLine line = commandLine();
        line.<Raftify>getCommand().charset = Charset.defaultCharset();
        line.<Raftify>getCommand().standardOutput = new FileOutputStream(FileDescriptor.out);
        System.exit(line.execute(arguments));
    }

    static CommandLine commandLine() {
        return commandLine(ProgressLog.INTERVAL);
    }

    static CommandLine commandLine(Duration progressInterval) {
        CommandLine line = new CommandLine(new Raftify()) {
            /** Picocli prints a stack trace for an unreadable {@code @file}. */
            @Override
            public ParseResult parseArgs(String... arguments) {
                try {
                    return super.parseArgs(TimerKey.withoutFileExpansion(arguments));
                } catch (InitializationException unreadable) {
                    throw new ParameterException(this, unreadable.getMessage(), unreadable);
                }
            }
        };
        Subcommands.addTo(line);
        ArgumentTypes.register(line);
        line.setParameterExceptionHandler((invalid, arguments) -> ErrorReport.usage(invalid));
        line.setExecutionExceptionHandler((thrown, command, parsed) -> ErrorReport.failure(thrown, command));
        line.setExecutionStrategy(parsed -> ProgressLog.redirect(
                progress -> line.<Raftify>getCommand().err().println(progress),
                progressInterval,
                () -> new CommandLine.RunLast().execute(parsed)));
        return line;
    }

    Duration timeout() {
        return Duration.ofSeconds(timeout);
    }

    Member member() {
        String authorization = authorization();
        return new Member(
                at(), authorization != null ? authorization : Credentials.header(null, userInfo()), authority);
    }

    /** The member for a request whose answer goes to {@link #print}. Scripts get the JSON that the application writes. */
    Member memberForOutput() {
        return json ? member().withApplicationJson() : member();
    }

    /** {@link URI#getUserInfo} is null if the host has an underscore. */
    private @Nullable String userInfo() {
        int end = at.getAuthority().lastIndexOf('@');
        return end < 0 ? null : at.getAuthority().substring(0, end);
    }

    /** The URL of the actuator, without credentials. */
    URI at() {
        String option = "--at (or RAFTIFY_AT)";
        String address = ArgumentTypes.requireAddress(option, at);
        if (!String.valueOf(at.getScheme()).matches("(?i)https?")) {
            throw new Failure(
                    CommandLine.ExitCode.USAGE, option + " must use http or https, not " + at.getScheme() + ".");
        }

        return URI.create(at.getScheme() + "://" + address + at.getRawPath());
    }

    @Nullable Path authority() {
        return authority;
    }

    @Nullable String authorization() {
        String bearer = token != null ? token : System.getenv("RAFTIFY_TOKEN");
        String basic = user != null ? user : System.getenv("RAFTIFY_USER");
        return Credentials.header(bearer, basic);
    }

    private CommandLine line() {
        return Objects.requireNonNull(spec, "given by picocli").commandLine();
    }

    PrintWriter out() {
        return Terminal.of(line().getOut(), charset);
    }

    /** The output for programs: UTF-8 on every platform, and not escaped for a terminal. */
    Writer data() {
        return standardOutput == null
                ? line().getOut()
                : new OutputStreamWriter(standardOutput, StandardCharsets.UTF_8);
    }

    PrintWriter err() {
        return Terminal.of(line().getErr(), charset);
    }

    void print(JsonNode answer, Runnable text) {
        if (json) {
            out().println(answer.toPrettyString());
        } else {
            text.run();
        }
        out().flush();
    }

    static String text(JsonNode of, String field) {
        return of.hasNonNull(field) ? of.path(field).asString() : "-";
    }

    /** Who belongs to the cluster, by what is on a disk. */
    static String members(JsonNode of) {
        List<String> names = new ArrayList<>();
        of.path("members").path("voters").forEach(voter -> names.add(voter.asString()));
        of.path("members").path("learners").forEach(learner -> names.add(learner.asString() + " (learner)"));
        return String.join(", ", names);
    }
}
