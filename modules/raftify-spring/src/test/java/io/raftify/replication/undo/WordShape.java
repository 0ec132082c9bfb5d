package io.raftify.replication.undo;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Strings from a small vocabulary, so that lookups often succeed. A few are null, or differ from another only in their case. */
@NullMarked
final class WordShape implements Shape<String> {

    static String numbered(int number) {
        return "w" + number;
    }

    /** Whether a hash table of these keys may be iterated. Other keys can have identity hashes, which differ between the worlds. */
    static boolean hasKnownHashOrder(Turn turn, Shape<?> keys) {
        return turn.isReckless() || (turn.mayDependOnLayout() && keys instanceof WordShape);
    }

    @Override
    public @Nullable String create(Turn turn) {
        return switch (turn.below(40)) {
            case 0 -> null;
            case 1, 2 -> numbered(turn.below(8)).toUpperCase(Locale.ROOT);
            case 3, 4, 5 -> numbered(turn.below(CollectionShape.LARGE));
            default -> numbered(turn.below(8));
        };
    }

    @Override
    public void use(Turn turn, String word) {}

    @Override
    public boolean isKey() {
        return true;
    }
}
