package io.raftify.replication;

import static io.raftify.replication.CheckedApp.assertRefused;
import static io.raftify.replication.CheckedApp.assertStarts;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The state refers to objects that no snapshot holds: the fields of an enum, the elements of a constant, and the array of a list. */
@NullMarked
@Tag("extended")
class ConstantPartsTests {

    private final Path directory;

    ConstantPartsTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner club(String command, String query) throws IOException {
        return new CheckedApp(directory, """
                public static class Tier {
                    final int from;
                    Tier(int from) { this.from = from; }
                }
                public static final class Plan {
                    static final Plan FREE = new Plan(0), PAID = new Plan(9);
                    final int fee;
                    Plan(int fee) { this.fee = fee; }
                }
                public record Zone(int fee) {}
                public enum Room {
                    HALL(90), CELLAR(9) { int size() { return 8; } };
                    final int seats; int visits; final List<String> guests = new ArrayList<>();
                    Room(int seats) { this.seats = seats; guests.add("host"); }
                    int size() { return seats + guests.size(); }
                    void visit() { visits++; }
                }
                public static class Member {
                    Tier tier; Plan plan; Zone zone; Room room = Room.HALL;
                    Member() {}
                    Member(Tier tier) { this.tier = tier; }
                }
                public static class Club {
                    static final List<Tier> TIERS = List.of(new Tier(0), new Tier(100));
                    static final Map<String, Tier> BY_NAME = Map.of("basic", new Tier(0));
                    static final List<Plan> PLANS = List.of(Plan.FREE, Plan.PAID);
                    static final List<Zone> ZONES = List.of(new Zone(1), new Zone(2));
                    final Tier trial = new Tier(1);
                    @ReplicatedState Member member = new Member();
                    @ReplicatedState final Set<Tier> reached = new LinkedHashSet<>();
                    @ReplicatedState final List<Tier> offered = new ArrayList<>();
                    @ReplicatedState final Map<Tier, Integer> counts = new LinkedHashMap<>();
                    @ReplicatedState final Map<String, Tier> byName = new TreeMap<>();
                    @ReplicatedState String[] seats = new String[3];
                    @ReplicatedState List<String> row = new ArrayList<>();
                    @ReplicatedCommand("change") public void change(String name) { %s }
                    @ReplicatedQuery public boolean ask() { return %s; }
                }
                """.formatted(command, query)).context("Club");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "member.tier = TIERS.get(TIERS.indexOf(member.tier) + 1);",
                "if (member.tier != TIERS.getLast()) member = new Member(TIERS.getLast());",
                "for (Tier tier : TIERS) if (!tier.equals(member.tier)) member.tier = tier;",
                "reached.add(BY_NAME.get(name));",
                "counts.merge(BY_NAME.get(name), 1, Integer::sum);",
                "if (offered.getFirst() != member.tier) offered.add(BY_NAME.get(name));",
                "if (!offered.contains(TIERS.getFirst())) offered.addAll(TIERS);",
                "member.tier = member.tier == trial ? null : trial;"
            })
    void commandThatComparesAStoredElementIsRefused(String command) throws IOException {
        assertRefused(club(command, "true"), "stores an object of a field outside the state", "Tier");
    }

    @Test
    void queryThatComparesAStoredElementIsRefused() throws IOException {
        assertRefused(
                club("member.tier = TIERS.stream().findFirst().orElseThrow();", "TIERS.contains(member.tier)"),
                "stores an object of a field outside the state");
    }

    @Test
    void elementsThatAreOnlyReadOrThatKeepTheirEqualityAreAccepted() throws IOException {
        assertStarts(club("""
                member.tier = TIERS.get(member.tier == null || member.tier.from > 0 ? 0 : 1);
                offered.add(BY_NAME.get(name));
                offered.remove(0);
                for (Tier tier : offered) if (tier.from > 1) { offered.remove(tier); break; }
                for (Tier tier : TIERS) if (tier != TIERS.getLast()) offered.add(tier);
                member.plan = PLANS.get(PLANS.indexOf(member.plan) + 1);
                member.zone = ZONES.get(ZONES.indexOf(member.zone) + 1);
                """, "member.plan == Plan.FREE && member.tier != null"));
    }

    @Test
    void keysOfAConstantAreAccepted() throws IOException {
        assertStarts(club("""
                BY_NAME.forEach((key, tier) -> byName.put(key, new Tier(tier.from)));
                for (String key : BY_NAME.keySet()) byName.put(key, new Tier(0));
                row.addAll(BY_NAME.keySet());
                """, "member.tier == byName.get(\"basic\")"));
    }

    @Test
    void comparisonOfObjectsThatCommandsCreateIsAccepted() throws IOException {
        assertStarts(club("member.tier = new Tier(TIERS.getLast().from); reached.add(member.tier);", "true"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"member.room.visits++;", "member.room.visit();", "member.room.guests.add(name);"})
    void changeToAnEnumThroughTheStateIsRefused(String command) throws IOException {
        assertRefused(
                club(command, "member.room.visits > member.room.size()"), "changes an object that is not replicated");
    }

    @ParameterizedTest
    @ValueSource(strings = {"row = Arrays.asList(seats);", "row = Collections.unmodifiableList(Arrays.asList(seats));"})
    void storedListOfAnArrayOfTheStateIsRefused(String command) throws IOException {
        assertRefused(club(command + "seats[0] = name;", "true"), "stores a view of a field of the state");
    }

    @Test
    void readsOfAnEnumAndListsOfOtherArraysAreAccepted() throws IOException {
        assertStarts(club("""
                member.room = member.room.size() > 9 ? Room.CELLAR : Room.HALL;
                row = new ArrayList<>(member.room.guests);
                row.add(name);
                row = Arrays.asList(name, "b");
                row = Arrays.asList(name.split(","));
                row = Arrays.asList(seats.clone());
                row = new ArrayList<>(Arrays.asList(seats));
                seats[Arrays.asList(seats).indexOf(null)] = name;
                """, "member.room.guests.isEmpty()"));
    }
}
