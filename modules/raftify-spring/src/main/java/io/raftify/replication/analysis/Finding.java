package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Code that could give a wrong result. It fails the start by default. */
@NullMarked
public record Finding(Place place, Problem problem) {

    /** Whether a start lists a finding before those of all kinds. */
    public enum Precedence {
        /** The code waits without a limit, which can stop every member. */
        WAIT,
        /** The code hands work to another thread. The findings in that work follow from this one. */
        HAND_OFF,
        /** The kind decides. */
        NONE
    }

    /**
     * A line of code.
     *
     * @param bean the class of a replicated bean that runs it
     * @param line for example {@code Order.java:42}
     * @param entry the command or query that runs the method; null if that goes without saying
     */
    public record Place(
            Class<?> bean,
            String line,
            String method,
            @Nullable String entry) {}

    /**
     * A mistake, wherever it is made.
     *
     * @param what the code does, for example {@code reads the clock (Instant.now())}
     * @param detail the call or field alone, for example {@code Instant.now()}
     * @param why the consequence, as a sentence that continues after a colon
     * @param remedy what to change. Problems with the same remedy have the same cause
     */
    public record Problem(
            Deterministic.Kind kind, String what, String detail, String why, String remedy, Precedence precedence) {

        /** Ends each remedy that turns the work of a command or a worker into an effect. */
        public static final String RULE_FOR_EFFECTS =
                "An effect must finish its work or throw, and never hand it on to a thread or executor: it counts as done when it returns.";

        public Problem(Deterministic.Kind kind, String what, String detail, String why, String remedy) {
            this(kind, what, detail, why, remedy, Precedence.NONE);
        }

        Problem withHint(String hint) {
            return new Problem(kind, what, detail, why, remedy + " " + hint, precedence);
        }
    }

    /** The place, the problem, its consequence and its remedy. */
    public String text() {
        return headline() + ": " + problem.why + (place.entry != null ? " It runs in " + place.entry + ". " : " ")
                + problem.remedy;
    }

    /**
     * What the finding is about. A start reports each subject once, however many beans run the code. It is a line and a cause, and for a
     * nested command also the pair of commands, because each outer command needs its own change.
     */
    public List<String> subject() {
        boolean nested = problem.kind == Deterministic.Kind.ATOMIC || problem.kind == Deterministic.Kind.REPEAT;
        String pair = nested ? problem.detail : "";
        return List.of(place.line, place.method, problem.remedy, pair);
    }

    /** The place and the problem. */
    public String headline() {
        return place.line + ", " + place.method + " " + problem.what;
    }
}
