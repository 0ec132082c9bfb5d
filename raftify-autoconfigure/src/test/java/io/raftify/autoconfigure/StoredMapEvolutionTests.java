package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.autoconfigure.Banks.Bank;
import io.raftify.engine.MemberFiles;
import io.raftify.node.Role;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedFields;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** Real members that are restarted with other versions of a map. */
@Tag("extended")
class StoredMapEvolutionTests {

    @TempDir
    Path directory;

    @Test
    void heapMapMovesToDiskAndBack() {
        try (Members members = new Members(1, directory, Banks.App.class)) {
            openInEach(
                    members, List.of(Banks.InHeap.class, Banks.Stored.class, Banks.Widened.class, Banks.InHeap.class));
        }
    }

    @Tag("slow")
    @Test
    void changeThatWouldLoseDataIsRejected() {
        try (Members members = new Members(1, directory, Banks.App.class)) {
            openInEach(members, List.of(Banks.InHeap.class, Banks.Widened.class, Banks.Stored.class));

            deploy(members, "n1", Banks.ValueRenamed.class);
            assertThat(members.status("n1").parked()).contains("RenamedAccount.cents", "@Formerly");
            members.stop("n1");
            deploy(members, "n1", Banks.FieldRenamed.class);
            assertThat(members.status("n1").parked()).contains("bank.accounts", "formerly");
            members.stop("n1");
            assertThatThrownBy(() -> deploy(members, "n1", Banks.KeyShortened.class))
                    .hasStackTraceContaining("'accounts' of bean 'bank'");

            assertThat(deploy(members, "n1", Banks.Stored.class).audit()).isEqualTo(300);
        }
    }

    @Tag("slow")
    @Test
    void valueGainsACollection() {
        try (Members members = new Members(1, directory, Banks.App.class)) {
            openInEach(
                    members,
                    List.of(Banks.Stored.class, Banks.Tagged.class, Banks.TaggedInHeap.class, Banks.Tagged.class));

            deploy(members, "n1", Banks.Stored.class);
            assertThat(members.status("n1").parked()).contains("Account.tags");
            members.stop("n1");

            assertThat(deploy(members, "n1", Banks.Tagged.class).audit()).isEqualTo(400);
        }
    }

    @Tag("slow")
    @Test
    void discardedMapLosesItsTable() throws IOException {
        try (Members members = new Members(1, directory, Banks.App.class)) {
            openInEach(members, List.of(Banks.Stored.class));
            assertThat(mapTables()).singleElement().asString().endsWith("bank.accounts");

            members.with(
                    "n1", List.of("bank=" + Banks.FieldRenamed.class.getName(), "raftify.state.discard=bank.accounts"));
            members.start("n1").getBean(Bank.class).open(1);
            members.stop("n1");

            assertThat(mapTables()).singleElement().asString().endsWith("bank.ledger");
        }
    }

    private List<String> mapTables() throws IOException {
        return new MemberFiles(directory.resolve("n1"))
                .tables().names().stream()
                        .filter(name -> name.startsWith("map."))
                        .toList();
    }

    @Tag("slow")
    @Test
    void rollingDeploymentsEndWithEqualDigests() throws IOException {
        try (Members members = new Members(3, directory, Banks.App.class)) {
            List.of("n1", "n2", "n3").forEach(id -> members.with(id, List.of("bank=" + Banks.InHeap.class.getName())));
            members.start().bean("n1", Bank.class).open(100);
            for (Class<?> version : List.of(Banks.Stored.class, Banks.Widened.class)) {
                for (String id : members.ids()) {
                    members.stop(id);
                    if (id.equals("n2")) {
                        FileSystemUtils.deleteRecursively(directory.resolve(id));
                    }
                    Bank<?, ?> bank = deploy(members, id, version);
                    await().atMost(Duration.ofSeconds(60))
                            .ignoreExceptions()
                            .until(() -> bank.audit() > 0 && members.status(id).role() != Role.LEARNER);
                    bank.open(100);
                }
            }

            Set<List<String>> digests = new HashSet<>();
            for (String id : members.ids()) {
                assertThat(members.bean(id, Bank.class).audit()).isEqualTo(700);
                digests.add(ReplicatedFields.read(
                        members.bean(id, ReplicatedBeans.class),
                        fields -> fields.stream()
                                .map(ReplicatedFields.ReplicatedField::digest)
                                .toList()));
            }
            assertThat(digests).hasSize(1);
        }
    }

    private static void openInEach(Members members, List<Class<?>> versions) {
        for (int i = 0; i < versions.size(); i++) {
            Bank<?, ?> bank = deploy(members, "n1", versions.get(i));
            assertThat(bank.audit()).isEqualTo(100 * i);
            bank.open(100);
            members.stop("n1");
        }
    }

    private static Bank<?, ?> deploy(Members members, String id, Class<?> version) {
        members.with(id, List.of("bank=" + version.getName()));
        return members.start(id).getBean(Bank.class);
    }
}
