package io.raftify.replication;

import static io.raftify.replication.CheckedApp.assertRefused;
import static io.raftify.replication.CheckedApp.assertStarts;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A command relies on two references to one collection of an entity: by its identity, or through a stored view. */
@NullMarked
@Tag("extended")
class CollectionAliasTests {

    private final Path directory;

    CollectionAliasTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner board(String code) throws IOException {
        return new CheckedApp(directory, """
                static class Card { int points; }
                static class Columns {
                    List<Card> todo = new ArrayList<>();
                    List<Card> done = new ArrayList<>();
                    List<List<Card>> all = List.of(todo, done);
                }
                static <T> List<T> except(List<T> all, T one) { return all.stream().filter(each -> each != one).toList(); }
                static boolean same(Object a, Object b) { return a == b; }
                static boolean equal(Object a, Object b) { return a == b || (a != null && a.equals(b)); }
                public static class Board {
                    @ReplicatedState Columns columns = new Columns();
                    @ReplicatedCommand("run") public void run() { columns.todo.add(new Card()); %s }
                }
                """.formatted(code)).context("Board");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "var result = except(columns.all, columns.done).size();",
                "var result = same(columns.all.getFirst(), columns.todo);",
                "int n = 0; for (var each : columns.all) if (each != columns.done && !each.equals(List.of())) n++; var result = n;",
                "Map<List<Card>, Integer> limits = new IdentityHashMap<>(); limits.put(columns.todo, 5); var result = limits.get(columns.all.getFirst());",
                "Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>()); seen.add(columns.todo); var result = seen.contains(columns.all.getFirst());"
            })
    void identityOfACollectionIsRefused(String code) throws IOException {
        assertRefused(board(code), "compares two collections of the state by identity");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "var result = except(columns.todo, columns.todo.getFirst()).size();",
                "var result = equal(columns.todo, columns.done);",
                "var result = columns.todo == columns.done || columns.todo.equals(columns.done);",
                "Map<Card, List<Card>> homes = new IdentityHashMap<>(); homes.put(columns.todo.getFirst(), columns.todo); var result = homes.size();",
                "Map<List<Card>, Integer> limits = new HashMap<>(); limits.put(columns.done, 5); var result = limits.size();"
            })
    void identityOfAnEntityAndEqualityAreAccepted(String code) throws IOException {
        assertStarts(board(code));
    }

    private ApplicationContextRunner plans(String code) throws IOException {
        return new CheckedApp(directory, """
                record Subscription(List<Integer> features) { Subscription { features = Collections.unmodifiableList(features); } }
                static class Contract { List<Integer> features; void setFeatures(List<Integer> next) { features = next; } }
                static class Plan {
                    List<Integer> features = new ArrayList<>();
                    final List<Integer> fixed = new ArrayList<>(List.of(1));
                    List<Integer> getFeatures() { return Collections.unmodifiableList(features); }
                    void reset() { features = new ArrayList<>(); }
                }
                public static class Plans {
                    @ReplicatedState final Map<Integer, Plan> plans = new TreeMap<>();
                    @ReplicatedState final Map<Integer, Subscription> subscriptions = new TreeMap<>();
                    @ReplicatedState Contract contract = new Contract();
                    @ReplicatedCommand("add") public void add(int id) { plans.computeIfAbsent(id, _ -> new Plan()).features.add(id); }
                    @ReplicatedCommand("reset") public void reset(int id) { plans.get(id).reset(); }
                    @ReplicatedCommand("run") public void run(int id, List<Integer> given) { Plan plan = plans.get(id); %s }
                }
                """.formatted(code)).context("Plans");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "subscriptions.put(id, new Subscription(plan.features));",
                "subscriptions.put(id, new Subscription(plan.getFeatures()));",
                "contract.setFeatures(plan.getFeatures());",
                "contract.setFeatures(Collections.unmodifiableList(plan.features));"
            })
    void storedViewOfAChangingCollectionIsRefused(String code) throws IOException {
        assertRefused(plans(code), "stores a view", "Plan.features");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "contract.setFeatures(com.google.common.collect.Lists.transform(given, each -> each + 1));",
                "contract.setFeatures(com.google.common.collect.Lists.transform(List.of(1), each -> each + 1));",
                "contract.setFeatures(com.google.common.collect.Lists.reverse(new ArrayList<>(given)));"
            })
    void storedViewThatNoSnapshotCanHoldIsRefused(String code) throws IOException {
        assertRefused(plans(code), "stores a view", "Contract.features");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "contract.setFeatures(new ArrayList<>(com.google.common.collect.Lists.transform(given, each -> each + 1)));",
                "contract.setFeatures(com.google.common.collect.ImmutableList.copyOf(given).reverse());",
                "subscriptions.put(id, new Subscription(new ArrayList<>(plan.features)));",
                "subscriptions.put(id, new Subscription(given));",
                "subscriptions.put(id, new Subscription(plan.fixed));",
                "subscriptions.put(id + 1, new Subscription(subscriptions.get(id).features()));",
                "subscriptions.put(id, new Subscription(plan.features)); plan.reset();",
                "contract.setFeatures(List.copyOf(plan.getFeatures()));"
            })
    void viewOfACollectionThatNothingChangesLaterIsAccepted(String code) throws IOException {
        assertStarts(plans(code));
    }
}
