package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Adds an index beside the last release, rolls back, writes, and adds it again. */
@Tag("slow")
class IndexRollbackTests {

    private static final List<String> OPTIONS = List.of("--raftify.proposal.timeout=30s", "--raftify.read.timeout=30s");
    private static final String PLAIN = sources(Tickets.Office.class);
    private static final String INDEXED = sources(Tickets.IndexedOffice.class);

    private final List<MemberProcess> members = new ArrayList<>();
    private int round;

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void indexIsNeverStale(int level) throws Exception {
        try (MixedCluster cluster = new MixedCluster("index-rollback/level-" + level, OPTIONS)) {
            members.addAll(cluster.members());
            cluster.foundOnTheRelease(level, PLAIN);
            sellAndCompare();

            MemberProcess n2 = members.get(1);
            for (boolean indexed : List.of(true, false, true)) {
                cluster.restart(n2, indexed ? cluster.current() : cluster.released(), indexed ? INDEXED : PLAIN);
                compare();
                sellAndCompare();
            }

            n2.stop(false);
            cluster.start(n2, cluster.current(), INDEXED);
            n2.awaitReady();
            compare();
            // The index makes another build, which can lead only once a majority runs it.
            cluster.restart(members.get(2), cluster.current(), INDEXED);
            n2.lead();
            sellAndCompare();
            for (MemberProcess member : members) {
                assertThat(member.log()).content(StandardCharsets.ISO_8859_1).doesNotContainIgnoringCase("diverge");
            }
        }
    }

    private static String sources(Class<?> office) {
        return "--spring.main.sources=" + Tickets.Routes.class.getName() + "," + office.getName();
    }

    private void sellAndCompare() {
        round++;
        assertThat(members.get(1).call("POST", "/tickets/" + round).asInt()).isEqualTo(round);
        compare();
    }

    private void compare() {
        List<Integer> expected = IntStream.range(0, Tickets.COUNT)
                .filter(id -> (id + round) % Tickets.BUYERS == 0)
                .boxed()
                .toList();
        for (MemberProcess member : members) {
            assertThat(member.call("GET", "/tickets/buyer0").valueStream().map(JsonNode::asInt))
                    .as("see %s", member.log())
                    .containsExactlyElementsOf(expected);
        }
    }
}
