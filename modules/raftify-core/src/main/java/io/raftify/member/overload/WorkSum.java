package io.raftify.member.overload;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;

/**
 * The work of some entries, by the present estimates of their commands. Its methods run several times for each command, so they create no
 * iterator. Not thread-safe.
 */
@NullMarked
final class WorkSum {

    private static final class Term {

        private final QueueEstimate estimate;
        private int count;

        Term(QueueEstimate estimate) {
            this.estimate = estimate;
        }
    }

    /** One for each estimate that has entries here. */
    private final List<Term> terms = new ArrayList<>();

    void add(QueueEstimate estimate) {
        int index = indexOf(estimate);
        if (index == terms.size()) {
            terms.add(new Term(estimate));
        }
        terms.get(index).count++;
    }

    /** The estimate must have been added. */
    void remove(QueueEstimate estimate) {
        int index = indexOf(estimate);
        if (--terms.get(index).count == 0) {
            terms.remove(index);
        }
    }

    private int indexOf(QueueEstimate estimate) {
        int index = 0;
        while (index < terms.size() && !terms.get(index).estimate.equals(estimate)) {
            index++;
        }
        return index;
    }

    boolean isEmpty() {
        return terms.isEmpty();
    }

    void forEachEstimate(Consumer<WorkEstimate> action) {
        terms.forEach(term -> action.accept(term.estimate.current()));
    }

    /** In nanoseconds. */
    long by(ToDoubleFunction<WorkEstimate> measure) {
        double sum = 0;
        for (int i = 0; i < terms.size(); i++) {
            Term term = terms.get(i);
            sum += term.count * measure.applyAsDouble(term.estimate.current());
        }
        return (long) sum;
    }
}
