package io.raftify.replication.analysis;

import io.raftify.asm.tree.analysis.SourceValue;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Finds a write to an unmodifiable map. The JDK's view leaves its entries unprotected in {@code entrySet().toArray(generator)}, and a
 * rollback relies on the view.
 */
@NullMarked
record EntryWriteRule(Reach reach, Findings findings) {

    private static final Pattern SETS_VALUE = Pattern.compile("java/util/Map\\$Entry setValue\\(");
    private static final Pattern FILLS_GENERATED_ARRAY =
            Pattern.compile("java/util/\\w+ toArray\\(Ljava/util/function/IntFunction;");
    private static final Pattern CREATES_VIEW = Pattern.compile("java/util/Collections unmodifiable\\w*Map\\(");
    private static final Pattern GETS_ELEMENT = Pattern.compile("java/util/\\S+ \\w+\\(.*\\)Ljava/lang/Object;");

    void check(Site site) {
        if (site instanceof Call write
                && write.is(SETS_VALUE)
                && arraysWith(write.receiver()).stream().anyMatch(array -> mayBeOfAView(array.receiver()))) {
            findings.add(Cause.UNMODIFIABLE_WRITE, site, "setValue on an element of entrySet().toArray(generator)");
        }
    }

    private List<Call> arraysWith(SourceValue entry) {
        List<Call> arrays = new ArrayList<>();
        Ownership.walk(reach, new Trace(reach, entry), reach.state()::contains, step -> {
            if (step.site() instanceof Call call && call.is(FILLS_GENERATED_ARRAY)) {
                arrays.add(call);
            }
            return true;
        });
        return arrays;
    }

    /** The trace ends at a map that comes out of a collection. Any view that the commands create may be that map. */
    private boolean mayBeOfAView(SourceValue entries) {
        return new Trace(reach, entries)
                .origins(call -> call.name().matches("entrySet|sequencedEntrySet")).stream()
                        .anyMatch(origin -> origin instanceof Call call
                                && (call.is(CREATES_VIEW) || (call.is(GETS_ELEMENT) && anyCommandCreatesAView())));
    }

    private boolean anyCommandCreatesAView() {
        return reach.calls().anyMatch(call -> call.is(CREATES_VIEW));
    }
}
