package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftify.actuate.RaftHealthIndicator;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import io.raftify.node.StateAgreement;
import io.raftify.node.StateMachine;
import io.raftify.replication.StoredMap;
import io.raftify.storage.BitFlips;
import io.raftify.storage.DurableFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.actuate.audit.listener.AuditApplicationEvent;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

@NullMarked
@Tag("slow")
class RepairedMemberTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String MARKER = "qZ7-marked-Xw9";
    private static final String AUTOMATIC = "raftify.repair.automatic=true";

    @TempDir
    Path directory;

    @Test
    void repairsTwoDivergedMembersOneAfterTheOther() {
        Audit.ALL.clear();
        try (Members members = new Members(5, directory, App.class, AUTOMATIC, Members.NO_COPIES).start()) {
            members.ids().forEach(id -> awaitUp(members, id));
            List<String> odd = List.of(members.leader(), members.follower());
            members.bean(odd.get(0), Notes.class).add("kept");
            members.bean(odd.get(0), Notes.class).addOnlyOn(odd);

            await().atMost(TIMEOUT).until(() -> Audit.ALL.contains("COMPLETED"));
            for (String id : odd) {
                awaitUp(members, id);
                assertThat(members.bean(id, Notes.class).local()).containsExactly("kept");
                assertThat(directory.resolve(id).resolve("diverged/not-serving.txt"))
                        .doesNotExist();
            }
            // The second needs no repair if it falls behind and receives a snapshot anyway.
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(String.join("", Audit.ALL).replace("BLOCKED", ""))
                            .matches("(STARTEDCOMPLETED){1,2}"));
        }
    }

    @Test
    void repairsOnRequestADivergenceFoundBeforeARestart() throws Exception {
        try (Members members =
                new Members(3, directory, App.class, Members.NO_SHUTDOWN_SNAPSHOT, Members.NO_COPIES).start()) {
            members.ids().forEach(id -> awaitUp(members, id));
            String odd = members.follower();
            members.bean(members.leader(), Notes.class).addOnlyOn(List.of(odd));
            await().atMost(TIMEOUT)
                    .until(() -> Files.exists(directory.resolve(odd).resolve("diverged/not-serving.txt")));
            await().atMost(TIMEOUT)
                    .until(() ->
                            members.status(members.leader()).peers().stream().anyMatch(peer -> peer.parked() != null));
            members.stop(odd);
            members.start(odd);
            assertThat(directory.resolve(odd).resolve("repair")).doesNotExist();

            assertThat(members.bean(odd, RaftNode.class).repair(TIMEOUT).get()).isTrue();

            awaitRepaired(members, odd);
            assertThat(directory.resolve(odd).resolve("repair/1/diverged/not-serving.txt"))
                    .exists();
            members.bean(odd, Notes.class).add("after");
            assertThat(members.bean(odd, Notes.class).all()).containsExactly("after");
            members.stop(odd);
            assertThat(directory.resolve(odd).resolve("replay")).isNotEmptyDirectory();
            members.start(odd);
            assertThat(members.bean(odd, Notes.class).all()).containsExactly("after");
        }
    }

    @Test
    void servesNothingAndWaitsWhileTheOthersDisagree() throws Exception {
        try (Members members = new Members(3, directory, App.class, AUTOMATIC).start()) {
            members.ids().forEach(id -> awaitUp(members, id));
            members.bean("n3", Notes.class).add("kept");
            members.bean("n3", Notes.class).addOnlyOn(List.of());
            members.stop("n3");
            Files.write(
                    directory.resolve("n3/log/0000000000000001.log"),
                    new byte[] {1, 2, 3, 4},
                    StandardOpenOption.WRITE);
            members.bean("n1", Notes.class).addOnlyOn(List.of("n1"));
            await().atMost(TIMEOUT)
                    .until(() ->
                            members.bean("n1", StateMachine.class).agreement().kind() == StateAgreement.Kind.UNDECIDED);

            members.start("n3");

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(String.valueOf(
                                    health(members, "n3").getDetails().get("repair")))
                            .contains("blocked", "no majority has decided"));
            assertThat(health(members, "n3").getStatus()).isEqualTo(Status.DOWN);
            assertThatThrownBy(members.bean("n3", Notes.class)::local).isInstanceOf(ReadUnavailableException.class);
            assertThat(directory.resolve("n3/repair")).doesNotExist();
        }
    }

    @Test
    void becomesReadyAfterStartingWithADamagedSnapshot() throws Exception {
        try (Members members = new Members(3, directory, App.class, AUTOMATIC).start()) {
            members.ids().forEach(id -> awaitUp(members, id));
            String victim = members.follower();
            members.bean(victim, Notes.class).add("kept");
            assertThat(members.bean(victim, Notes.class).all()).containsExactly("kept");
            members.stop(victim);
            try (Stream<Path> files = Files.walk(directory.resolve(victim))) {
                Path state =
                        files.filter(file -> file.endsWith("state")).findFirst().orElseThrow();
                byte[] bytes = Files.readAllBytes(state);
                bytes[bytes.length / 2] ^= 1;
                Files.write(state, bytes);
            }

            members.start(victim);

            awaitRepaired(members, victim);
            assertThat(members.bean(victim, Notes.class).local()).containsExactly("kept");
            assertThat(directory.resolve(victim).resolve("repair/1/replay")).exists();
        }
    }

    @Test
    void repairsAStoredMapWhileTheOthersServe() throws Exception {
        try (Members members =
                new Members(3, directory, App.class, AUTOMATIC, "raftify.repair.scan-interval=1s").start()) {
            members.ids().forEach(id -> awaitUp(members, id));
            String victim = members.follower();
            Shelf shelf = members.bean(members.leader(), Shelf.class);
            shelf.put("kept", MARKER);
            assertThat(members.bean(victim, Shelf.class).get("kept")).isEqualTo(MARKER);
            members.bean(victim, RaftNode.class).snapshot().get();
            Path file = DurableFiles.list(directory.resolve(victim).resolve("tables"))
                    .get(0);

            await().atMost(TIMEOUT).until(() -> BitFlips.inEach(file, MARKER) > 0);

            await().atMost(TIMEOUT).until(() -> {
                String value = UUID.randomUUID().toString();
                shelf.put("latest", value);
                assertThat(shelf.get("latest")).isEqualTo(value);
                return Files.exists(directory.resolve(victim).resolve("repair/1/member.id"));
            });
            awaitRepaired(members, victim);
            Shelf repaired = members.bean(victim, Shelf.class);
            assertThat(repaired.get("kept")).isEqualTo(MARKER);
            assertThat(repaired.get("latest")).isEqualTo(shelf.get("latest"));
            repaired.put("after", "the repair");
            assertThat(repaired.get("after")).isEqualTo("the repair");
        }
    }

    private static void awaitRepaired(Members members, String id) {
        await().atMost(TIMEOUT)
                .until(() -> members.bean(id, MeterRegistry.class)
                                .get("raftify.repairs")
                                .tag("stage", "completed")
                                .functionCounter()
                                .count()
                        == 1);
        awaitUp(members, id);
    }

    private static void awaitUp(Members members, String id) {
        await().atMost(TIMEOUT).until(() -> health(members, id).getStatus().equals(Status.UP));
    }

    private static Health health(Members members, String id) {
        return members.bean(id, RaftHealthIndicator.class).health();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({Audit.class, Notes.class, Shelf.class})
    static class App {}

    static class Audit {

        static final List<String> ALL = new CopyOnWriteArrayList<>();

        @EventListener
        void audited(AuditApplicationEvent event) {
            if (event.getAuditEvent().getType().equals("RAFT_REPAIR")) {
                ALL.add(String.valueOf(event.getAuditEvent().getData().get("stage")));
            }
        }
    }

    static class Shelf {

        @ReplicatedState
        private final StoredMap<String, String> items = StoredMap.create();

        @ReplicatedCommand("shelf.put")
        public void put(String key, String value) {
            items.put(key, value);
        }

        @ReplicatedQuery
        public String get(String key) {
            return items.getOrDefault(key, "");
        }
    }

    static class Notes {

        @ReplicatedState
        private final List<String> notes = new ArrayList<>();

        private final String nodeId;

        Notes(@Value("${raftify.node-id}") String nodeId) {
            this.nodeId = nodeId;
        }

        @ReplicatedCommand("notes.add")
        public void add(String note) {
            notes.add(note);
        }

        @ReplicatedCommand("notes.addOnlyOn")
        public void addOnlyOn(List<String> members) {
            if (members.contains(nodeId)) {
                notes.add(nodeId);
            }
        }

        @ReplicatedQuery
        public List<String> all() {
            return List.copyOf(notes);
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public List<String> local() {
            return List.copyOf(notes);
        }
    }
}
