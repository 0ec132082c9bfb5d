package io.raftify.replication.analysis;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Runs the rules over the code of commands and queries. */
@NullMarked
final class Rules {

    private final Reach commands;
    private final List<Finding> found = new ArrayList<>();
    private final Findings inCommands;
    private final InputRule inputs;
    private final DerivedRule derived;

    Rules(Reach commands, Settings settings) {
        this.commands = commands;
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
        commands.sites().forEach(inputs::check);
        DefaultTexts texts = new DefaultTexts(commands);
        WriteRule writes = new WriteRule(commands, inCommands);
        HarmlessWrites harmless = new HarmlessWrites(commands, queries);
        commands.sites().forEach(site -> writes.checkInCommand(site, texts, harmless));
        commands.calls().forEach(new SinkRule(commands, inCommands)::check);
        commands.calls().forEach(new DequeLoopRule(commands, inCommands)::check);
        commands.calls().forEach(new EnumHashRule(commands, inCommands)::check);
        commands.calls().forEach(new RemovedEntryRule(commands, inCommands)::check);
        return List.copyOf(found);
    }

    /** Runs the rules that also concern queries, and returns their findings. */
    List<Finding> checkWith(Reach queries) {
        found.clear();
        Findings inQueries = new Findings(queries, found);
        WriteRule writes = new WriteRule(queries, inQueries);
        queries.sites().forEach(site -> writes.checkInQuery(site, commands));
        commands.sites().forEach(new ConstantRule(commands, inCommands)::check);
        queries.sites().forEach(new ConstantRule(queries, inQueries)::check);
        commands.sites().forEach(new ValueIdentityRule(commands, new StateWrites(commands), inCommands)::check);
        queries.sites().forEach(new ValueIdentityRule(queries, new StateWrites(queries), inQueries)::check);
        commands.sites().forEach(new MisplacedMarks(commands, inCommands)::check);
        queries.sites().forEach(new MisplacedMarks(queries, inQueries)::check);
        commands.sites().forEach(new SubclassFieldRule(commands, inCommands)::check);
        commands.calls().forEach(new StoredMapRule(inCommands)::check);
        commands.sites().forEach(new SharedEntityRule(commands, queries, inCommands)::check);
        AliasRule aliases = new AliasRule(commands.state().marked());
        commands.sites().forEach(site -> aliases.check(commands, site, inCommands));
        queries.sites().forEach(site -> aliases.check(queries, site, inQueries));
        commands.sites().forEach(site -> derived.check(commands, site, inCommands));
        queries.sites().forEach(site -> derived.check(queries, site, inQueries));
        return List.copyOf(found);
    }
}
