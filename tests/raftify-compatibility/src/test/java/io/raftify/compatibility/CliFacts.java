package io.raftify.compatibility;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.cli.Raftify;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.test.util.ReflectionTestUtils;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Commands, flags and positional parameters of the command line. */
final class CliFacts {

    private CliFacts() {}

    static void collect(Set<String> facts) {
        command("cli raftify", commandLine().getCommandSpec(), facts);
    }

    static CommandLine commandLine() {
        return requireNonNull(ReflectionTestUtils.invokeMethod(Raftify.class, "commandLine"));
    }

    /** Returns the output of a CLI command, which must succeed. */
    static String run(String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int exit = commandLine().setOut(writer).setErr(writer).execute(arguments);
        assertThat(exit).as("%s", output).isZero();
        return output.toString();
    }

    private static void command(String subject, CommandSpec command, Set<String> facts) {
        facts.add(subject + " requires "
                + command.args().stream().filter(ArgSpec::required).count() + " arguments");
        for (OptionSpec option : command.options()) {
            if (!option.inherited()) {
                for (String name : option.names()) {
                    argument(subject + " " + name, option, facts);
                }
            }
        }
        command.positionalParameters().forEach(each -> argument(subject + " parameter " + each.index(), each, facts));
        command.subcommands().forEach((name, each) -> command(subject + " " + name, each.getCommandSpec(), facts));
    }

    private static void argument(String subject, ArgSpec argument, Set<String> facts) {
        facts.add(subject + " takes " + argument.arity() + " " + argument.type().getSimpleName());
        if (argument.scopeType() == CommandLine.ScopeType.INHERIT) {
            facts.add(subject + " applies to subcommands");
        }
        // Not interpolated, so that the environment of the build has no effect.
        Object defaultValue = ReflectionTestUtils.getField(argument, "defaultValue");
        if (defaultValue != null) {
            facts.add(subject + " defaults to " + defaultValue);
        }
        if (argument.type().isEnum()) {
            Stream.of(argument.type().getEnumConstants()).forEach(value -> facts.add(subject + " accepts " + value));
        }
    }
}
