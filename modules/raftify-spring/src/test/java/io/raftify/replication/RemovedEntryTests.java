package io.raftify.replication;

import static io.raftify.replication.CheckedApp.assertRefused;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A removed entry of a {@code TreeMap} can show its successor, depending on the shape of the tree, which differs between members. */
@Tag("extended")
@NullMarked
class RemovedEntryTests {

    private static final String FINDING = "reads an entry of a TreeMap after its removal";
    private static final String READ_AFTER_REMOVAL =
            "if (lease.getValue() < limit) { it.remove(); ready.add(lease.getKey()); }";

    private final CheckedCommands commands;

    RemovedEntryTests(@TempDir Path directory) {
        this.commands = new CheckedCommands(directory, """
                static final System.Logger LOG = System.getLogger("desk");
                @ReplicatedState final Map<String, Long> leases = new TreeMap<>();
                @ReplicatedState final NavigableMap<String, Long> ranges = new TreeMap<>();
                @ReplicatedState final Map<String, TreeMap<String, Long>> tenants = new TreeMap<>();
                @ReplicatedState final Map<String, Long> linked = new LinkedHashMap<>();
                @ReplicatedState final Map<String, Long> skipping = new java.util.concurrent.ConcurrentSkipListMap<>();
                @Deterministic(value = "it has at most two entries", ignore = Kind.ORDER)
                @ReplicatedState final Map<String, Long> reviewed = new TreeMap<>();
                @ReplicatedState final List<String> ready = new ArrayList<>();
                @ReplicatedState long total;
                """);
    }

    private static String loop(String map, String body) {
        return "for (var it = %s.entrySet().iterator(); it.hasNext(); ) { var lease = it.next(); %s }"
                .formatted(map, body);
    }

    @Test
    void theFindingNamesTheReadAndTheRemedy() throws IOException {
        assertRefused(
                commands.context(loop("leases", READ_AFTER_REMOVAL)),
                FINDING,
                "getKey()",
                "Read the key and the value before the removal",
                "[ORDER]");
    }

    @Test
    void aReadAfterTheRemovalFailsTheStart() throws IOException {
        commands.assertEachIsRefused(
                FINDING,
                loop(
                        "leases",
                        "if (lease.getValue() >= limit) { continue; } it.remove(); if (limit > 0) { total += lease.getValue(); }"),
                loop("leases", "if (lease.getValue() < limit) { it.remove(); } total += lease.getValue();"),
                loop("ranges.headMap(\"m\")", READ_AFTER_REMOVAL),
                loop("tenants.get(\"first\")", READ_AFTER_REMOVAL),
                "for (var e : leases.entrySet()) { if (e.getValue() < limit) { leases.remove(e.getKey()); total += e.getValue(); break; } }");
    }

    @Test
    void aReadOfAnEntryThatIsStillInTheMapStarts() throws IOException {
        commands.assertAllStart(
                loop("leases", "if (lease.getValue() < limit) { ready.add(lease.getKey()); it.remove(); }"),
                loop(
                        "leases",
                        "String key = lease.getKey(); if (lease.getValue() < limit) { it.remove(); ready.add(key); }"),
                loop("leases", "if (lease.getValue() < limit) { it.remove(); } else { ready.add(lease.getKey()); }"),
                loop(
                        "leases",
                        "boolean due = lease.getValue() < limit; if (due) { it.remove(); } if (!due) { ready.add(lease.getKey()); }"),
                loop(
                        "leases",
                        "if (lease.getValue() < limit) { linked.remove(lease.getKey()); total += lease.getValue(); }"));
    }

    /** The first entry has no left child, so the tree never copies a successor into it. */
    @Test
    void aLoopThatRemovesOnlyTheFirstEntryStarts() throws IOException {
        commands.assertAllStart(
                loop("leases", "if (lease.getValue() >= limit) { break; } it.remove(); ready.add(lease.getKey());"),
                loop("ranges.headMap(\"m\")", "it.remove(); ready.add(lease.getKey());"),
                "while (leases.size() > limit) { var it = leases.entrySet().iterator(); var e = it.next(); it.remove(); ready.add(e.getKey()); }");
    }

    @Test
    void otherMapsAndLogLinesStart() throws IOException {
        commands.assertAllStart(
                loop("linked", READ_AFTER_REMOVAL),
                loop("skipping", READ_AFTER_REMOVAL),
                loop("reviewed", READ_AFTER_REMOVAL),
                loop("new TreeMap<>(linked)", READ_AFTER_REMOVAL),
                loop(
                        "leases",
                        "if (lease.getValue() < limit) { it.remove(); LOG.log(System.Logger.Level.INFO, lease.getKey()); }"));
    }
}
