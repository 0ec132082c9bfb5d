package io.raftify.cli;

import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Base class of a subcommand at any depth. Top-level ones are listed in {@link Subcommands}. */
abstract class Subcommand implements Callable<Integer> {

    @Spec
    private @Nullable CommandSpec spec;

    private int exitCode = CommandLine.ExitCode.OK;

    /**
     * Runs the subcommand, or throws a {@link Failure}.
     *
     * @param cli the global options, the member that they name, and the output
     */
    abstract void run(Raftify cli);

    /** Sets the exit code of a run that prints its own findings. */
    final void exitWith(int code) {
        exitCode = code;
    }

    @Override
    public final Integer call() {
        Raftify cli =
                (Raftify) Objects.requireNonNull(spec, "set by picocli").root().userObject();
        run(cli);
        cli.out().flush();
        return exitCode;
    }
}
