package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftify.replication.encoding.containers.Tracked;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import junit.framework.TestCase;
import junit.framework.TestSuite;
import org.jspecify.annotations.NullMarked;

/**
 * Runs each case of a Guava suite twice. The first run uses plain collections, and shows which ones the case asks for. The second run
 * finds these in the state, is a command, and ends with a rollback.
 */
@NullMarked
final class ContractRunner {

    private record Request(Function<FacadeFields, ?> field, Consumer<FacadeFields> fill) {}

    /** A case that asks for more uses one collection at a time, such as for each sequence of calls of an iterator. */
    private static final int MAX_SUBJECTS = 50;

    private final UndoLog log = new UndoLog();
    private final List<FacadeFields> beans = new ArrayList<>();
    private final List<BeanRoot> roots = new ArrayList<>();
    private final List<Request> requests = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private List<Request> current = List.of();
    private List<Picture> before = List.of();
    private boolean inCommand;
    private int handedOut;
    private int passed;
    private int failedWhenPlain;

    <C extends Collection<String>> C collection(Function<FacadeFields, C> field, String[] elements) {
        List<String> content = Arrays.asList(elements.clone());
        return subject(field, collection -> {
            collection.clear();
            content.forEach(collection::add);
        });
    }

    <M extends Map<String, String>> M map(Function<FacadeFields, M> field, Map.Entry<String, String>[] entries) {
        List<Map.Entry<String, String>> content = Stream.of(entries)
                .<Map.Entry<String, String>>map(AbstractMap.SimpleEntry::new)
                .toList();
        return subject(field, map -> {
            map.clear();
            content.forEach(entry -> map.put(entry.getKey(), entry.getValue()));
        });
    }

    private <T> T subject(Function<FacadeFields, T> field, Consumer<T> fill) {
        if (inCommand) {
            int number = handedOut++;
            if (number > 0 && number % MAX_SUBJECTS == 0) {
                rollBack();
                begin(number);
            }
            // This throws where the case expects that the creation fails.
            fill.accept(field.apply(new FacadeFields()));
            return field.apply(beans.get(number % MAX_SUBJECTS));
        }
        requests.add(new Request(field, bean -> fill.accept(field.apply(bean))));
        T plain = field.apply(new FacadeFields());
        fill.accept(plain);
        return plain;
    }

    void check(String name, TestSuite suite) {
        runAll(suite);
        System.out.println(name + ": " + passed + " cases passed, " + failedWhenPlain + " fail without a facade");
        assertThat(failures.stream().limit(5))
                .as("the first of %d failures", failures.size())
                .isEmpty();
        assertThat(passed).isGreaterThan(50);
        assertThat(failedWhenPlain).as("cases that the plain collection fails").isLessThan(passed / 20);
    }

    private void runAll(TestSuite suite) {
        for (junit.framework.Test test : Collections.list(suite.tests())) {
            if (test instanceof TestSuite nested) {
                runAll(nested);
            } else {
                run((TestCase) test);
            }
        }
    }

    @SuppressWarnings("JdkObsolete")
    private void run(TestCase test) {
        requests.clear();
        if (catchThrowable(test::runBare) != null) {
            failedWhenPlain++;
            return;
        }
        faults.clear();
        begin(0);
        inCommand = true;
        handedOut = 0;
        Throwable failure = catchThrowable(test::runBare);
        inCommand = false;
        rollBack();
        if (failure == null && faults.isEmpty()) {
            passed++;
        } else {
            failures.add(test.getName() + (failure != null ? ": " + failure : " is not rolled back: " + faults));
        }
    }

    private void begin(int firstRequest) {
        current = requests.subList(firstRequest, Math.min(firstRequest + MAX_SUBJECTS, requests.size()));
        prepareState();
        before = pictures();
        log.begin();
        roots.subList(0, current.size()).forEach(log::saveAll);
    }

    private void rollBack() {
        faults.addAll(log.rollBack(false));
        List<Picture> after = pictures();
        Throwable inexact = catchThrowable(() -> {
            for (int i = 0; i < before.size(); i++) {
                after.get(i).assertRestores(before.get(i), any -> false);
            }
        });
        if (inexact != null) {
            faults.add(inexact.toString());
        }
    }

    private void prepareState() {
        while (beans.size() < current.size()) {
            FacadeFields bean = new FacadeFields();
            log.guard(bean, List.of());
            assertThat(bean.unwrapped()).allMatch(Tracked.class::isInstance);
            beans.add(bean);
            roots.add(log.rootOf(bean));
        }
        for (int i = 0; i < current.size(); i++) {
            Request request = current.get(i);
            FacadeFields bean = beans.get(i);
            // A case may ask for content that the collection refuses.
            Throwable unused = catchThrowable(() -> request.fill().accept(bean));
        }
    }

    private List<Picture> pictures() {
        return IntStream.range(0, current.size())
                .mapToObj(i -> Picture.of(current.get(i).field().apply(beans.get(i))))
                .toList();
    }
}
