package io.raftify.replication.analysis;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Runs the rules over the code of commands and queries. */
@NullMarked
final class Rules {

    private final Reach commands;
    private final Attempts attempts;
    private final List<Finding> found = new ArrayList<>();
    private final Findings inCommands;
    private final InputRule inputs;
    private final DerivedRule derived;

    Rules(Reach commands, Settings settings, Attempts attempts) {
        this.commands = commands;
        this.attempts = attempts;
        this.inCommands = new Findings(commands, found);
        this.inputs = new InputRule(commands, settings, inCommands);
        this.derived = new DerivedRule(commands, inCommands);
    }

    Findings inCommands() {
        return inCommands;
    }

    InputRule inputs() {
        return inputs;
    }

    DerivedRule derived() {
        return derived;
    }

    /** Runs the rules for what commands read and change, and returns their findings. */
    List<Finding> checkCommands(Reach queries) {
        found.clear();
        attempts.forEach(commands.sites(), () -> inputs::check);
        attempts.forEach(commands.sites(), () -> {
            DefaultTexts texts = new DefaultTexts(commands);
            WriteRule writes = new WriteRule(commands, inCommands);
            HarmlessWrites harmless = new HarmlessWrites(commands, queries);
            return site -> writes.checkInCommand(site, texts, harmless);
        });
        attempts.forEach(commands.calls(), () -> new SinkRule(commands, inCommands)::check);
        attempts.forEach(commands.calls(), () -> new DequeLoopRule(commands, inCommands)::check);
        attempts.forEach(commands.calls(), () -> new EnumHashRule(commands, inCommands)::check);
        attempts.forEach(commands.calls(), () -> new RemovedEntryRule(commands, inCommands)::check);
        return List.copyOf(found);
    }

    /** Runs the rules that also concern queries, and returns their findings. */
    List<Finding> checkWith(Reach queries) {
        found.clear();
        Findings inQueries = new Findings(queries, found);
        WriteRule writes = new WriteRule(queries, inQueries);
        attempts.forEach(queries.sites(), () -> site -> writes.checkInQuery(site, commands));
        attempts.forEach(commands.sites(), () -> new SubclassFieldRule(commands, inCommands)::check);
        attempts.forEach(commands.calls(), () -> new StoredMapRule(inCommands)::check);
        attempts.forEach(commands.sites(), () -> new SharedEntityRule(commands, queries, inCommands)::check);
        attempts.forEach(
                commands.sites(), () -> new FacadeRule(commands, new StateWrites(commands), inCommands)::check);
        attempts.forEach(commands.sites(), () -> new EntryWriteRule(commands, inCommands)::check);
        attempts.forEach(commands.calls(), () -> new DefaultTypingRule(commands, inCommands)::check);
        AliasRule aliases = new AliasRule(commands.state().marked());
        checkEither(commands, inCommands, aliases);
        checkEither(queries, inQueries, aliases);
        return List.copyOf(found);
    }

    /** Runs the rules that are the same for commands and for queries. */
    private void checkEither(Reach reach, Findings findings, AliasRule aliases) {
        attempts.forEach(reach.sites(), () -> new ConstantRule(reach, findings)::check);
        attempts.forEach(reach.sites(), () -> new ValueIdentityRule(reach, new StateWrites(reach), findings)::check);
        attempts.forEach(reach.sites(), () -> new MisplacedMarks(reach, findings)::check);
        attempts.forEach(reach.sites(), () -> site -> aliases.check(reach, site, findings));
        attempts.forEach(reach.sites(), () -> site -> derived.check(reach, site, findings));
    }
}
