package io.raftify.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The options that name the key of a timer or effect, which can be any text. */
final class TimerKey {

    @Option(
            names = "--key",
            paramLabel = "KEY",
            parameterConsumer = Verbatim.class,
            description = "The key of one timer, effect or dead letter.")
    private @Nullable String text;

    @Option(
            names = "--key-json",
            paramLabel = "JSON",
            description = "The key as it is listed, with quotes and escapes. For a key that a shell cannot pass.")
    private @Nullable String json;

    /** Takes the next argument, even if it looks like an option. */
    static final class Verbatim implements IParameterConsumer {

        @Override
        @SuppressWarnings("JdkObsolete") // Picocli's signature.
        public void consumeParameters(Stack<String> arguments, ArgSpec option, CommandSpec command) {
            if (arguments.isEmpty() || option.getValue() != null) {
                throw new ParameterException(command.commandLine(), "Give --key once, with a value.");
            }
            option.setValue(arguments.pop());
        }
    }

    /** Picocli replaces an argument that starts with {@code @} by the file of that name, unless it is attached to its option. */
    static String[] withoutFileExpansion(String... arguments) {
        List<String> result = new ArrayList<>();
        for (String argument : arguments) {
            int last = result.size() - 1;
            if (argument.startsWith("@")
                    && result.contains("timers")
                    && result.get(last).equals("--key")) {
                result.set(last, "--key=" + argument);
            } else {
                result.add(argument);
            }
        }
        return result.toArray(String[]::new);
    }

    /** Null if neither option was given. */
    @Nullable String value() {
        if (json == null) {
            return text;
        }
        if (text != null) {
            throw new Failure(CommandLine.ExitCode.USAGE, "Give either --key or --key-json, not both.");
        }
        try {
            JsonNode parsed = JsonMapper.shared().readTree(json);
            if (parsed.isString()) {
                return parsed.asString();
            }
        } catch (JacksonException invalid) {
            // Reported below.
        }
        throw new Failure(
                CommandLine.ExitCode.USAGE,
                "--key-json is not a JSON string. Include the double quotes, as in --key-json '\"a\\nb\"'.");
    }
}
