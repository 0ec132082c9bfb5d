package io.raftify.replication;

import static io.raftify.replication.CheckedApp.assertStarts;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A view reaches the state through other methods, objects or collections. */
@Tag("extended")
@NullMarked
class IndirectViewTests {

    private final Path directory;

    IndirectViewTests(@TempDir Path directory) {
        this.directory = directory;
    }

    /** Has one command for each body, so that one start checks them all. */
    private ApplicationContextRunner club(String annotation, String... bodies) throws IOException {
        String commands = IntStream.range(0, bodies.length)
                .mapToObj(i -> """
                        %s @ReplicatedCommand("%s") public Round %2$s(List<String> given) {
                            TreeMap<String, Long> local = new TreeMap<>();
                            given.forEach(name -> local.put(name, 1L));
                            Round result = null;
                            %s
                            return result;
                        }
                        """.formatted(annotation, nameOf(i), bodies[i]))
                .collect(Collectors.joining());
        String source = """
                public static class Team {
                    Set<String> names;
                    final Map<String, Set<String>> roles = new TreeMap<>();
                    Team() {}
                    Team(Set<String> names) { this.names = names; }
                    void setNames(Set<String> names) { this.names = names; }
                    Map<String, Set<String>> roles() { return roles; }
                    int size() { return names.size(); }
                }
                public static class Builder {
                    Set<String> names;
                    static Builder create() { return new Builder(); }
                    Builder names(Set<String> names) { this.names = names; return this; }
                    Team build() { return new Team(names); }
                }
                public record Round(Set<String> names) {}
                public record Copy(Set<String> names) { public Copy { names = new TreeSet<>(names); } }
                public record Page(List<String> names) {}
                public static class Club {
                    static final List<String> DEFAULTS = List.of("a", "b");
                    @ReplicatedState Team team = new Team();
                    @ReplicatedState Set<String> names = new TreeSet<>();
                    @ReplicatedState TreeSet<String> sorted = new TreeSet<>();
                    @ReplicatedState List<String> top = DEFAULTS.subList(0, 1);
                    @ReplicatedState Optional<Set<String>> chosen = Optional.empty();
                    @ReplicatedState Map<String, Set<String>> groups = new TreeMap<>();
                    @ReplicatedState final Map<String, Long> fees = new TreeMap<>();
                    @ReplicatedState final List<Round> rounds = new ArrayList<>();
                    @ReplicatedState final List<Copy> copies = new ArrayList<>();
                    @ReplicatedState final List<Page> pages = new ArrayList<>();
                    @ReplicatedState Map<Set<String>, Long> votes = new LinkedHashMap<>();
                    @ReplicatedState Set<Set<String>> parties = new LinkedHashSet<>();
                    @ReplicatedState final Map<String, Map<Set<String>, Long>> polls = new TreeMap<>();
                    @ReplicatedState final Set<String> guests = new TreeSet<>();
                    static <T> T same(T value) { return value; }
                    %s
                }
                """.formatted(commands);
        return app(source).context("Club");
    }

    private CheckedApp app(String source) throws IOException {
        return new CheckedApp(
                directory,
                source.replace("Collectors.", "java.util.stream.Collectors.")
                        .replaceAll("\\b(Sets|Maps|Lists|Collections2)\\.", "com.google.common.collect.$0"));
    }

    private static String nameOf(int command) {
        return "open" + command + "Club";
    }

    private void assertEachIsRefused(String cause, String... bodies) throws IOException {
        String findings = findings(club("", bodies));
        assertThat(IntStream.range(0, bodies.length)
                        .filter(i -> !findings.contains(nameOf(i)))
                        .mapToObj(i -> bodies[i]))
                .as("the commands without a finding")
                .isEmpty();
        assertThat(findings).contains(cause);
    }

    @Test
    void aViewOfALocalCollectionFailsTheStart() throws IOException {
        assertEachIsRefused(
                "view of another collection",
                "team = new Team(local.keySet());",
                "team = new Team(local.navigableKeySet().headSet(\"m\"));",
                "team.setNames(local.keySet());",
                "team = Builder.create().names(local.keySet()).build();",
                "rounds.add(new Round(local.keySet()));",
                "pages.add(new Page(given.reversed()));",
                "pages.add(new Page(Arrays.asList(\"a\", \"b\").subList(0, 1)));",
                "rounds.add(new Round(Map.of(\"a\", 1).keySet()));",
                "rounds.addAll(List.of(local).stream().map(Map::keySet).map(Round::new).toList());",
                "names = new Round(local.keySet()).names();",
                "sorted = (TreeSet<String>) new TreeSet<>(given).tailSet(\"m\");",
                "names = given.stream().collect(Collectors.toMap(name -> name, name -> 1, (a, b) -> a, TreeMap::new)).keySet();",
                "names = given.stream().collect(Collectors.collectingAndThen(Collectors.toMap(name -> name, name -> 1), Map::keySet));",
                "groups = given.stream().collect(Collectors.toMap(name -> name, name -> local.headMap(name).keySet()));",
                "groups = given.stream().collect(Collectors.groupingBy(name -> name, Collectors.collectingAndThen(Collectors.toCollection(TreeSet<String>::new), all -> all.tailSet(\"m\"))));",
                "groups.put(\"all\", local.keySet());",
                "groups.computeIfAbsent(\"all\", key -> local.keySet());",
                "groups.putAll(Map.of(\"all\", local.keySet()));",
                "team.roles().put(\"all\", local.keySet());",
                "team.roles().putAll(Map.of(\"all\", local.keySet()));",
                "Map<String, Set<String>> all = new TreeMap<>(); given.forEach(name -> all.put(name, local.keySet())); groups = new TreeMap<>(all);",
                "chosen = Optional.of(local.keySet());");
    }

    @Test
    void aViewOfTheStateFailsTheStart() throws IOException {
        assertEachIsRefused(
                "view of a field of the state",
                "team = new Team(fees.keySet());",
                "groups.put(\"all\", fees.keySet());",
                "rounds.add(new Round(Collections.unmodifiableSet(fees.keySet())));");
    }

    @Test
    void aViewAsAKeyOrInASetFailsTheStart() throws IOException {
        assertEachIsRefused(
                "stores a view of",
                "votes.put(Collections.unmodifiableSet(guests), 1L);",
                "votes.merge(fees.keySet(), 1L, Long::sum);",
                "votes.computeIfAbsent(sorted.headSet(\"m\"), key -> 1L);",
                "votes.putAll(Map.of(local.keySet(), 1L));",
                "polls.computeIfAbsent(\"a\", key -> new LinkedHashMap<>()).put(local.keySet(), 1L);",
                "Map<Set<String>, Long> all = new LinkedHashMap<>(); all.put(local.keySet(), 1L); votes = all;",
                "Map<Set<String>, Long> all = new LinkedHashMap<>(); all.put(local.keySet(), 1L); votes.putAll(all);",
                "Map<Set<String>, Long> all = new LinkedHashMap<>(); all.put(local.keySet(), 1L); parties.addAll(all.keySet());",
                "votes = given.stream().collect(Collectors.toMap(name -> local.headMap(name).keySet(), name -> 1L, Long::sum, LinkedHashMap::new));",
                "votes = given.stream().collect(Collectors.groupingBy(name -> local.headMap(name).keySet(), LinkedHashMap::new, Collectors.counting()));",
                "parties.add(Collections.unmodifiableSet(guests));",
                "parties = Set.of(local.keySet());");
    }

    @Test
    void aViewMayLookUpAKey() throws IOException {
        assertStarts(
                club(
                        "",
                        "votes.put(new TreeSet<>(fees.keySet()), votes.getOrDefault(fees.keySet(), 0L) + 1);",
                        "votes.replace(fees.keySet(), 1L); votes.computeIfPresent(fees.keySet(), (key, old) -> old + 1);",
                        "votes.remove(fees.keySet()); parties.remove(fees.keySet());",
                        "Map<Set<String>, Set<String>> all = new LinkedHashMap<>(); all.put(local.keySet(), new TreeSet<>(given)); names = all.get(local.keySet()); parties.addAll(all.values());"));
    }

    @Test
    void aLibrarysViewOfTheStateFailsTheStart() throws IOException {
        assertEachIsRefused(
                "view of a field of the state",
                "names = Sets.union(guests, local.keySet());",
                "names = Sets.difference(local.keySet(), guests);",
                "team = new Team(Sets.intersection(local.keySet(), fees.keySet()));",
                "groups.put(\"all\", Sets.symmetricDifference(Sets.union(local.keySet(), guests), local.keySet()));",
                "parties.add(Collections.unmodifiableSet(Sets.union(local.keySet(), guests)));");
    }

    /** A snapshot would be loaded into such a view, and thereby into its original. */
    @Test
    void aLibrarysViewAsAnInitialValueFailsTheStart() throws IOException {
        String source = """
                public static class Club {
                    @ReplicatedState final Map<String, Long> fees = new LinkedHashMap<>();
                    @ReplicatedState final List<String> names = new ArrayList<>();
                    @ReplicatedState final Map<String, Long> some = Maps.filterKeys(fees, name -> name.startsWith("a"));
                    @ReplicatedState final List<Integer> lengths = Lists.transform(names, String::length);
                    @ReplicatedState final Collection<String> empty = Collections2.filter(names, String::isEmpty);
                    @ReplicatedCommand("add") public void add(String name) { fees.put(name, 1L); names.add(name); }
                }
                """;
        assertThat(findings(app(source).context("Club")))
                .contains("view of a field of the state", "Club.some", "Club.lengths", "Club.empty");
    }

    @Test
    void aLibrarysViewThatIsCopiedOrOwnsItsOriginalStarts() throws IOException {
        assertStarts(club(
                "",
                "names = Sets.union(guests, local.keySet()).immutableCopy();",
                "team = new Team(new TreeSet<>(Sets.difference(guests, local.keySet())));",
                "groups.put(\"all\", Sets.union(new TreeSet<>(guests), local.keySet()));",
                "guests.addAll(Maps.filterKeys(fees, given::contains).keySet());",
                "top = List.copyOf(Lists.transform(rounds, round -> \"round\"));"));
    }

    @Test
    void aWeakOrIdentityMapThatACommandStoresFailsTheStart() throws IOException {
        assertEachIsRefused(
                "uses a WeakHashMap or an IdentityHashMap",
                "groups = new IdentityHashMap<>();",
                "groups = Collections.synchronizedMap(new IdentityHashMap<>());",
                "groups = Collections.unmodifiableMap(same(new WeakHashMap<>()));",
                "names = Collections.newSetFromMap(new IdentityHashMap<>());",
                "team.setNames(Collections.checkedSet(Collections.newSetFromMap(new WeakHashMap<>()), String.class));",
                "rounds.add(new Round(Collections.unmodifiableSet(Collections.newSetFromMap(new IdentityHashMap<>()))));",
                "polls.computeIfAbsent(\"a\", key -> new IdentityHashMap<>());");
    }

    @Test
    void aWriteThroughAnEntryOfAnUnmodifiableMapFailsTheStart() throws IOException {
        assertEachIsRefused(
                "writes to an unmodifiable map",
                "votes = Collections.unmodifiableMap(new LinkedHashMap<>()); ((Map.Entry) votes.entrySet().toArray(Object[]::new)[0]).setValue(1L);",
                "for (Map.Entry each : votes.entrySet().toArray(Map.Entry[]::new)) { each.setValue(1L); }",
                "polls.put(\"a\", Collections.unmodifiableMap(new LinkedHashMap<>())); polls.get(\"a\").entrySet().toArray(Map.Entry[]::new)[0].setValue(1L);");
    }

    @Test
    void aLocalIdentityMapOrAnArrayOfEntriesStarts() throws IOException {
        assertStarts(club(
                "",
                "Set<String> seen = Collections.newSetFromMap(new IdentityHashMap<>()); seen.addAll(given); names = new TreeSet<>(seen);",
                "Map<String, Long> seen = new IdentityHashMap<>(local); fees.putAll(new TreeMap<>(seen));",
                "Set<String> seen = Collections.newSetFromMap(new IdentityHashMap<>()); given.forEach(name -> { if (seen.add(name)) { guests.add(name); } });",
                "votes = Collections.unmodifiableMap(new LinkedHashMap<>()); fees.put(\"a\", (Long) votes.entrySet().toArray(Map.Entry[]::new)[0].getValue());",
                "for (Map.Entry each : fees.entrySet().toArray(Map.Entry[]::new)) { each.setValue(1L); }"));
    }

    @Test
    void aCopyOrAViewThatIsOnlyReadStarts() throws IOException {
        assertStarts(
                club(
                        "",
                        "copies.add(new Copy(local.keySet())); team = new Team(new TreeSet<>(local.keySet()));",
                        "rounds.add(new Round(Collections.unmodifiableSet(local.keySet())));",
                        "rounds.add(new Round(Collections.unmodifiableSet(names))); names = new TreeSet<>();",
                        "fees.put(\"size\", (long) new Team(local.keySet()).size());",
                        "result = new Round(local.keySet());",
                        "names = new TreeSet<>(new Round(local.keySet()).names());",
                        "fees.put(\"size\", (long) same(local.keySet()).size()); names = same(new TreeSet<>(given));",
                        "pages.add(new Page(given.stream().toList().reversed())); pages.add(new Page(DEFAULTS.subList(0, 1)));",
                        "top = given.stream().collect(Collectors.toUnmodifiableList()).subList(0, 1);",
                        "names = local.keySet().stream().collect(Collectors.toCollection(TreeSet::new));",
                        "groups = given.stream().collect(Collectors.toMap(name -> name, name -> new TreeSet<>(local.keySet()), (a, b) -> a, TreeMap::new));",
                        "groups.put(\"all\", new TreeSet<>(local.keySet())); names.addAll(local.keySet()); fees.putAll(local.headMap(\"m\"));",
                        "Map<String, Set<String>> all = new TreeMap<>(); all.put(\"all\", local.keySet()); all.forEach((key, view) -> groups.put(key, new TreeSet<>(view))); names = new TreeSet<>(all.keySet());"));
    }

    @Test
    void theElementsOfAViewMayBeAddedToANestedCollection() throws IOException {
        assertStarts(club(
                "",
                "groups.computeIfAbsent(\"all\", key -> new TreeSet<>()).addAll(fees.keySet());",
                "groups.get(\"all\").addAll(given.subList(0, 2));",
                "team.roles().get(\"all\").addAll(local.keySet());",
                "team.names.addAll(local.keySet()); names = team.names;",
                "groups.values().forEach(group -> group.addAll(fees.keySet()));",
                "chosen.ifPresent(group -> group.addAll(fees.keySet()));",
                "groups.merge(\"all\", new TreeSet<>(local.keySet()), (old, added) -> { old.addAll(fees.keySet()); return old; });",
                "groups.compute(\"all\", (key, old) -> { Set<String> all = old == null ? new TreeSet<>() : old; all.addAll(local.keySet()); return all; });",
                "Set<String> all = new TreeSet<>(); all.addAll(fees.keySet()); groups.put(\"all\", all);"));
    }

    @Test
    void aCopyThatAPipelineMakesOfAViewStarts() throws IOException {
        assertStarts(club(
                "",
                "names = Optional.of(local).map(Map::keySet).<Set<String>>map(TreeSet::new).orElseGet(TreeSet::new);",
                "chosen = Optional.of(local.keySet()).map(view -> new TreeSet<>(view));",
                "names = java.util.stream.Stream.of(local.keySet(), fees.keySet()).flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new));",
                "top = given.stream().collect(Collectors.collectingAndThen(Collectors.toList(), all -> List.copyOf(all.subList(0, 1))));",
                "for (int i = 0; i < given.size(); i += 2) { pages.add(new Page(List.copyOf(given.subList(i, i + 2)))); }",
                "for (var entry : new TreeMap<>(groups).headMap(\"m\").entrySet()) { groups.put(entry.getKey() + 1, entry.getValue()); }",
                "groups.putAll(new TreeMap<>(groups).tailMap(\"m\")); groups.keySet().retainAll(local.keySet());",
                "groups.replaceAll((key, old) -> new TreeSet<>(local.headMap(key).keySet()));",
                "names = new TreeSet<>(groups.getOrDefault(\"all\", local.keySet()));"));
    }

    @Test
    void aValueWithAViewMayBeComparedOrPrinted() throws IOException {
        assertStarts(club(
                "",
                "if (!rounds.contains(new Round(local.keySet()))) { rounds.add(new Round(new TreeSet<>(given))); }",
                "rounds.remove(new Round(local.keySet()));",
                "if (new Round(local.keySet()).equals(rounds.getLast())) { rounds.clear(); }",
                "if (Objects.equals(rounds.getLast(), new Round(local.keySet()))) { rounds.clear(); }",
                "names.add(\"round \" + new Round(local.keySet()));",
                "org.slf4j.LoggerFactory.getLogger(\"club\").info(\"{}\", new Round(local.keySet()));"));
    }

    @Test
    void aReviewOfTheCommandSuppressesTheFinding() throws IOException {
        String review = "@Deterministic(value = \"replaced before the command ends\", ignore = Kind.UNREPLICATED)";
        assertStarts(club(review, "team = new Team(local.keySet());"));
    }
}
