package io.raftify.replication.analysis;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The results of all rules that depend on what commands write, and on how they fail.
 *
 * @param keptChanges see {@link ApplicationAnalysis#keptChanges()}
 */
@NullMarked
record AtomicRules(List<Finding> findings, Map<Method, String> keptChanges, InnerCommands innerCommands) {

    private static final Logger log = LoggerFactory.getLogger(AtomicRules.class);

    /**
     * A failure is only logged, so that it cannot affect the start or the build's id.
     *
     * @param complete whether the analysis has read all code that commands can run
     * @param unread the result after a failure
     */
    static AtomicRules check(Reach reach, boolean complete, AtomicRules unread) {
        try {
            return check(reach, complete);
        } catch (RuntimeException | LinkageError failure) {
            log.warn(
                    "The calls of atomic commands were not checked, because their code could not be analyzed. A command that catches the"
                            + " exception of another command will fail with that exception. Check first instead of catching it.",
                    failure);
            return unread;
        }
    }

    /** The result for code that was not analyzed, which may keep any change. */
    static AtomicRules unread(Application application) {
        Map<Method, String> kept = new LinkedHashMap<>();
        for (Application.Bean bean : application.replicatedBeans()) {
            for (Method command : bean.commands()) {
                if (bean.atomicity().get(command) == Application.Atomicity.DEFAULT
                        && !command.getDeclaringClass().getName().equals(StateWrites.JOURNAL)) {
                    kept.put(command, "its code could not be analyzed");
                }
            }
        }
        return new AtomicRules(List.of(), kept, InnerCommands.UNREAD);
    }

    private static AtomicRules check(Reach reach, boolean complete) {
        List<Command> commands = Command.allIn(reach);
        StateWrites writes = new StateWrites(reach);
        Summaries summaries = new Summaries(
                reach, writes, commands.stream().map(Command::entry).toList());
        List<Finding> found = new ArrayList<>();
        Findings findings = new Findings(reach, found);
        NestedAtomicRule nested = new NestedAtomicRule(reach, commands, writes, summaries);
        commands.forEach(command -> nested.check(command, findings));
        return new AtomicRules(
                found,
                new KeptChanges(reach, summaries, nested).among(commands),
                InnerCommands.of(reach, commands, nested, complete));
    }
}
