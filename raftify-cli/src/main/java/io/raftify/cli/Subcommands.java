package io.raftify.cli;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The top-level subcommands. */
final class Subcommands {

    /** Each is a {@link Command}, or a group whose nested {@link Command} classes are all added. */
    private static final List<Class<?>> ALL = List.of(
            Backup.class,
            Backups.class,
            Call.class,
            Compact.class,
            Describe.class,
            Dump.class,
            Enable.class,
            LockCommands.class,
            Keys.class,
            Log.class,
            MembershipCommands.class,
            Migrate.class,
            RecoveryCommands.class,
            Reserve.class,
            Restore.class,
            Resume.class,
            Snapshot.class,
            Timers.class,
            CommandLine.HelpCommand.class,
            GenerateCompletion.class);

    private Subcommands() {}

    static void addTo(CommandLine root) {
        ALL.stream()
                .<Class<?>>flatMap(type -> isCommand(type) ? Stream.of(type) : Stream.of(type.getDeclaredClasses()))
                .filter(Subcommands::isCommand)
                .map(CommandLine::new)
                .sorted(Comparator.comparing(CommandLine::getCommandName))
                .forEach(root::addSubcommand);
        addHelp(root);
    }

    private static void addHelp(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        if (spec.findOption("--help") == null) {
            spec.addOption(OptionSpec.builder("-h", "--help")
                    .usageHelp(true)
                    .description("Shows this help.")
                    .build());
        }
        command.getSubcommands().values().forEach(Subcommands::addHelp);
    }

    private static boolean isCommand(Class<?> type) {
        return type.isAnnotationPresent(Command.class);
    }
}
