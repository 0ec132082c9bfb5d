package io.raftify.compatibility.generated;

import io.raftify.compatibility.generated.GeneratedCase.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Generates rounds of cases.
 *
 * <p>A shortcut for plain values goes wrong where a value is plain except for one detail. So a round has a case for each of the
 * {@link Leaves}, which only plain records, classes, lists and optionals surround. Some further cases mix all types and settings.
 */
public final class Generator {

    private static final int MIXED_CASES = 30;
    private static final Settings DEFAULTS = new Settings(4, "");

    private static final List<Settings> OTHER_SETTINGS = List.of(
            new Settings(2, ""),
            new Settings(3, ""),
            new Settings(4, "\"raftify.proposal.send-transient-fields\", \"true\""));

    private final List<Leaf> leaves = Leaves.all();
    private final List<Leaf> plainLeaves = Leaves.plain();
    private final Dice dice;

    public Generator(long seed) {
        dice = new Dice(seed);
    }

    public List<GeneratedCase> nextRound() {
        List<GeneratedCase> cases = new ArrayList<>();
        for (Leaf leaf : dice.pickAtMost(MIXED_CASES, leaves)) {
            cases.add(generate(cases.size(), leaf, false));
        }
        for (Leaf leaf : leaves) {
            cases.add(generate(cases.size(), leaf, true));
        }
        return cases;
    }

    private GeneratedCase generate(int number, Leaf leaf, boolean plain) {
        Declarations declarations = new Declarations();
        List<UnaryOperator<GeneratedType>> wrappers = wrappers(declarations, plain);
        GeneratedType type = leaf.declareIn(declarations);
        for (int depth = plain ? dice.upTo(2) : 1 + dice.upTo(1); depth > 0; depth--) {
            type = dice.pick(wrappers).apply(type);
        }
        Settings settings = plain || dice.oneIn(2) ? DEFAULTS : dice.pick(OTHER_SETTINGS);
        return new GeneratedCase(number, type, declarations, settings);
    }

    private List<UnaryOperator<GeneratedType>> wrappers(Declarations declarations, boolean plain) {
        Containers containers = new Containers(dice);
        Composites composites = new Composites(
                dice,
                declarations,
                () -> dice.pick(plain || dice.oneIn(2) ? plainLeaves : leaves).declareIn(declarations));
        List<UnaryOperator<GeneratedType>> wrappers = new ArrayList<>(List.of(
                composites::record,
                composites::finalClass,
                composites::genericRecord,
                containers::optional,
                containers::list,
                // A stored map takes a container only within a record or class.
                type -> composites.record(containers.list(type))));
        if (!plain) {
            wrappers.addAll(List.of(
                    composites::mutableClass,
                    composites::sealed,
                    containers::array,
                    containers::set,
                    containers::mapTo,
                    containers::mapFrom,
                    type -> composites.record(containers.set(type)),
                    type -> composites.record(containers.mapTo(type)),
                    type -> composites.finalClass(containers.mapFrom(type))));
        }
        return wrappers;
    }
}
