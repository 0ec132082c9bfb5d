package io.raftify.cli;

import io.raftify.engine.BackupArchive;
import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints a failure as a message, and returns its exit code. */
final class ErrorReport {

    private ErrorReport() {}

    static int usage(ParameterException invalid) {
        CommandLine command = invalid.getCommandLine();
        PrintWriter err = Terminal.of(command.getErr());
        err.println(invalid.getMessage());
        if (!UnmatchedArgumentException.printSuggestions(invalid, err)) {
            command.usage(err, CommandLine.Help.Ansi.OFF);
        }
        err.flush();
        return CommandLine.ExitCode.USAGE;
    }

    static int failure(Exception thrown, CommandLine command) {
        PrintWriter err = Terminal.of(command.getErr());
        if (thrown instanceof Failure failure) {
            err.println(failure.getMessage());
            return failure.exitCode();
        }
        if (thrown instanceof BackupArchive.RejectedException) {
            err.println(thrown.getMessage());
            return Failure.REFUSED;
        }
        if (System.getenv("RAFTIFY_DEBUG") != null) {
            thrown.printStackTrace(err);
        } else {
            err.println("'" + command.getCommandSpec().qualifiedName() + "' failed: " + thrown);
            err.println("Check its arguments. For a stack trace, set RAFTIFY_DEBUG=1.");
        }
        // Not REFUSED, which would promise that nothing was done.
        return Failure.NO_ANSWER;
    }
}
