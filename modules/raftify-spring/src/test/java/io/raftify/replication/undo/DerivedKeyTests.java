package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.Derived;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A hash or a comparator can fill a cache while the rollback is still refilling the collection that the cache depends on. */
@NullMarked
class DerivedKeyTests {

    static final class Team {
        final String name;
        final Queue<Integer> times = new PriorityQueue<>();

        @Derived
        @Nullable Integer best;

        Team(String name, int time) {
            this.name = name;
            times.add(time);
        }

        int best() {
            if (best == null) {
                best = times.element();
            }
            return best;
        }

        void add(int time) {
            times.add(time);
            best = null;
        }
    }

    static class Race {
        @ReplicatedState
        final Map<String, Team> teams = new TreeMap<>();

        @ReplicatedState
        final Set<Team> ranking = new ConcurrentSkipListSet<>(Comparator.comparingInt(Team::best));

        @ReplicatedState
        List<Integer> laps = new ArrayList<>(Collections.nCopies(100, 1));

        @ReplicatedState
        final Map<String, Report> reports = new TreeMap<>();
    }

    record Report(List<Integer> laps) {}

    private final Logged<Race> logged = new Logged<>(new Race(), race -> {
        race.teams.put("a", new Team("a", 10));
        race.teams.put("b", new Team("b", 20));
        race.ranking.addAll(race.teams.values());
        race.reports.put("all", new Report(Collections.unmodifiableList(race.laps)));
    });

    @Test
    void aCacheHoldsNothingOfTheFailedCommand() {
        List<String> problems = logged.rollBack(race -> {
            Team team = race.teams.get("b");
            race.ranking.remove(team);
            team.add(5);
            race.ranking.add(team);
        });

        assertThat(problems).isEmpty();
        assertThat(logged.bean.ranking)
                .extracting(team -> team.name + team.best())
                .containsExactly("a10", "b20");
    }

    @Test
    void aViewThatIsReachedAfterAChangeFollowsItsList() {
        logged.assertRollsBack(race -> {
            race.laps.add(2);
            assertThat(race.reports.get("all").laps()).hasSize(101);
        });
    }
}
