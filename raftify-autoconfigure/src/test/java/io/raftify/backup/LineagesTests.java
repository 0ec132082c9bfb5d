package io.raftify.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LineagesTests {

    private final Map<String, Long> files = new TreeMap<>();

    @Test
    void aClusterContinuesOnlyTheBackupsThatItBeganWith() {
        String a = backup("a", 10);
        origin("b", "a", 10);
        assertThat(newest()).as("b has no backup").containsExactly(a);

        origin("c", "b", 12);
        String c = backup("c", 9);
        assertThat(newest()).containsExactly(c);
        assertThat(lineages().all(null)).extracting(StoredBackup::name).containsExactly(c, a);
        assertThat(lineages().missingFrom("c")).isEmpty();

        String later = backup("a", 11);
        assertThat(newest()).containsExactly(later, c);
        assertThat(lineages().missingFrom("c")).extracting(StoredBackup::name).containsExactly(later);
    }

    @Test
    void siblingsCompeteUntilTheyAreAbandoned() {
        String a = backup("a", 10);
        String b = backup("b", 1000);
        String c = backup("c", 11);
        origin("b", "a", 10);
        origin("c", "a", 10);

        assertThat(newest()).containsExactly(b, c);
        assertThat(newest("b")).containsExactly(c);
        assertThat(newest("b", "c")).containsExactly(a);
    }

    @Test
    void missingOrContradictoryOriginsHideNothing() {
        String a = backup("a", 20);
        String b = backup("b", 10);
        assertThat(newest()).as("as preview 4 wrote them").containsExactly(a, b);

        origin("a", "b", 30);
        origin("b", "a", 30);
        assertThat(newest()).containsExactly(a, b);

        origin("a", "b", 31);
        origin("b", "a", 31);
        assertThat(newest()).containsExactly(a, b);
    }

    @Test
    void theLatestLineageIsFirstHoweverLongOrOftenRestoredAnOlderOneWas() {
        String pilotsParent = backup("first-pilot", "20240101", 9000);
        origin("pilot", "first-pilot", 9000);
        String pilot = backup("pilot", "20240601", 50_000);
        String earlier = backup("lost", "20260309", 90);
        String latest = backup("lost", "20260310", 100);
        String own = backup("running", "20260311", 2);

        assertThat(all("running")).containsExactly(own, latest, earlier, pilot, pilotsParent);
        assertThat(newest()).containsExactly(own, latest, pilot);
        assertThat(lineages().missingFrom("running"))
                .extracting(StoredBackup::name)
                .containsExactly(latest, pilot, pilotsParent);
        assertThat(lineages("lost").all("running"))
                .extracting(StoredBackup::name)
                .containsExactly(own, pilot, pilotsParent, latest, earlier);
    }

    @Test
    void aWrongClockDoesNotDecideWithinALineage() {
        String pilot = backup("pilot", "20240601", 50_000);
        String fromTheFuture = backup("parent", "20990101", 1);
        String parent = backup("parent", "20260310", 100);
        origin("child", "parent", 100);
        String child = backup("child", "19700101", 100);

        assertThat(all("running")).containsExactly(child, parent, fromTheFuture, pilot);
        assertThat(newest()).containsExactly(child, pilot);
    }

    @Test
    void aClusterThatRanOnAfterItsCopyIsListedBeforeIt() {
        origin("copy", "production", 10);
        String copy = backup("copy", "20260101", 5000);
        String production = backup("production", "20260310", 100);

        assertThat(all("running")).containsExactly(production, copy);
    }

    @Test
    void aClusterIsLaterIfItDescendsFromTheBackupOrIsUnrelatedAndWroteAfterIt() {
        backup("pilot", "20240601", 900);
        String older = backup("a", "20260309", 5);
        String lost = backup("a", "20260310", 10);
        assertThat(laterThan(older)).isEmpty();
        assertThat(laterThan("by-hand.zip")).isEmpty();

        origin("b", "a", 10);
        assertThat(laterThan(lost)).as("b has no backup").isEmpty();

        String slowClock = backup("b", "20200101", 12);
        assertThat(laterThan(lost)).containsExactly(slowClock);
        assertThat(laterThan("by-hand.zip")).containsExactly(slowClock);
        assertThat(laterThan(lost, "b")).isEmpty();
        assertThat(laterThan(slowClock, "pilot")).as("its parent").isEmpty();

        String withoutOrigin = backup("c", "20260311", 1);
        assertThat(laterThan(lost, "b")).containsExactly(withoutOrigin);
    }

    private List<String> laterThan(String name, String... abandoned) {
        return lineages(abandoned).laterThan(StoredBackup.parse(name, files).orElse(null)).stream()
                .map(StoredBackup::name)
                .toList();
    }

    private List<String> all(String running) {
        return lineages().all(running).stream().map(StoredBackup::name).toList();
    }

    private String backup(String cluster, long index) {
        return backup(cluster, "20260310", index);
    }

    private String backup(String cluster, String day, long index) {
        String name = "shop/" + cluster + "/" + day + "T120000Z-" + index + ".zip";
        files.put(name, 1L);
        files.put(name + ".sha256", 1L);
        return name;
    }

    private void origin(String cluster, String parent, long index) {
        files.put("shop/" + cluster + "/from-" + parent + "-" + index + ".origin", 1L);
    }

    private Lineages lineages(String... abandoned) {
        return new Lineages(files, Set.of(abandoned));
    }

    private List<String> newest(String... abandoned) {
        return lineages(abandoned).newest().stream().map(StoredBackup::name).toList();
    }
}
