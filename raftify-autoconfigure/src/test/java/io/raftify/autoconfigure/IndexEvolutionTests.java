package io.raftify.autoconfigure;

import static java.util.Comparator.comparing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.engine.MemberFiles;
import io.raftify.node.RaftNode;
import io.raftify.node.Role;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedFields;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.FileSystemUtils;
import org.springframework.util.StringUtils;

/** Real members that are restarted with versions that have other indexes. */
@NullMarked
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class IndexEvolutionTests {

    private static final int ACCOUNTS = 200;

    @TempDir
    Path directory;

    private int rounds;

    enum Tier {
        GOLD,
        BASIC
    }

    enum ReorderedTier {
        BASIC,
        GOLD
    }

    interface Indexed {
        Enum<?> tier();

        String owner();
    }

    record Account<T extends Enum<T>>(T tier, String owner) implements Indexed {}

    record WideAccount(@Nullable String note, Tier tier, String owner) implements Indexed {}

    record ByTier(Tier tier, String owner) {}

    record ByReorderedTier(ReorderedTier tier, String owner) {}

    abstract static class Bank<V extends Indexed> {

        @ReplicatedState
        final StoredMap<Integer, V> accounts = StoredMap.create();

        private final @Nullable StoredIndex<?, Integer, V> index;
        private final BiFunction<String, String, V> account;

        Bank(@Nullable Class<?> type, BiFunction<String, String, V> account) {
            this.index = type == null ? null : accounts.index(type);
            this.account = account;
        }

        /** Gives every account another index key, and removes some. */
        @ReplicatedCommand("bank.write")
        public void write(int round) {
            for (int id = 0; id < ACCOUNTS; id++) {
                int mixed = (id + 1) * (round + 7) % 101;
                String owner = (mixed % 5 == 0 ? "long".repeat(200) : "") + mixed;
                accounts.put(id, account.apply(mixed % 2 == 0 ? "GOLD" : "BASIC", owner));
            }
            accounts.remove(round);
        }

        @ReplicatedCommand("bank.clear")
        public void clear() {
            accounts.clear();
        }

        /** The number of accounts; -1 unless the index has exactly these, in order. */
        @ReplicatedQuery
        @SuppressWarnings("EnumOrdinal")
        public int audit() {
            List<Map.Entry<Integer, V>> sorted = accounts.entrySet().stream()
                    .sorted(Map.Entry.comparingByValue(
                            comparing((V value) -> value.tier().ordinal()).thenComparing(Indexed::owner)))
                    .toList();
            return index == null || index.ascending().toList().equals(sorted) ? sorted.size() : -1;
        }
    }

    static class Without extends Bank<Account<Tier>> {
        Without() {
            super(null, (tier, owner) -> new Account<>(Tier.valueOf(tier), owner));
        }
    }

    static class With extends Bank<Account<Tier>> {
        With() {
            super(ByTier.class, (tier, owner) -> new Account<>(Tier.valueOf(tier), owner));
        }
    }

    static class Reordered extends Bank<Account<ReorderedTier>> {
        Reordered() {
            super(ByReorderedTier.class, (tier, owner) -> new Account<>(ReorderedTier.valueOf(tier), owner));
        }
    }

    static class Widened extends Bank<WideAccount> {
        Widened() {
            super(ByTier.class, (tier, owner) -> new WideAccount("note", Tier.valueOf(tier), owner));
        }
    }

    @Test
    void indexIsAddedRolledBackAndAddedAgain(CapturedOutput output) throws IOException {
        try (Members members = new Members(1, directory, Banks.App.class)) {
            writeInEach(members, Without.class, With.class, With.class);
            assertThat(builds(output)).isEqualTo(1);
            assertThat(indexTables()).hasSize(1);

            writeInEach(members, Without.class);
            assertThat(indexTables()).isEmpty();

            writeInEach(members, With.class);
            assertThat(builds(output)).isEqualTo(2);
        }
    }

    @Tag("slow")
    @Test
    void indexFollowsEveryChangeOfVersion() throws IOException {
        try (Members members = new Members(1, directory, Banks.App.class)) {
            writeInEach(members, Without.class, With.class, Without.class, With.class, Reordered.class, Widened.class);
            assertThat(indexTables()).hasSize(1);

            Bank<?> bank = deploy(members, "n1", Widened.class);
            bank.clear();
            assertThat(bank.audit()).isZero();
            members.stop("n1");
            assertThat(indexTables()).isEmpty();
        }
    }

    @Tag("slow")
    @Test
    void memoryStoreHasIndexes() {
        try (Members members = new Members(1, directory, Banks.App.class, "raftify.storage.type=memory")) {
            Bank<?> bank = deploy(members, "n1", With.class);
            bank.write(0);
            members.bean("n1", RaftNode.class).snapshot().join();
            bank.write(1);

            assertThat(bank.audit()).isEqualTo(ACCOUNTS - 1);
        }
    }

    static class WidenedWithout extends Bank<WideAccount> {
        WidenedWithout() {
            super(null, (tier, owner) -> new WideAccount("note", Tier.valueOf(tier), owner));
        }
    }

    @Tag("slow")
    @Test
    void rejectedStartBuildsNothingAndRepeatedStartsBuildOnce(CapturedOutput output) throws IOException {
        try (Members members = new Members(1, directory, Banks.App.class)) {
            writeInEach(members, WidenedWithout.class);
            long before = tableFileBytes();

            deploy(members, "n1", With.class);
            assertThat(members.status("n1").parked()).contains("note");
            members.stop("n1");
            assertThat(builds(output)).isZero();
            assertThat(tableFileBytes()).isEqualTo(before);

            for (int start = 0; start < 3; start++) {
                assertThat(deploy(members, "n1", Widened.class).audit()).isEqualTo(ACCOUNTS - 1);
                members.stop("n1");
            }
            assertThat(builds(output)).isEqualTo(1);
        }
    }

    @Tag("slow")
    @Test
    void membersInstallEachOthersSnapshotsAndAgree(CapturedOutput output) throws IOException {
        try (Members members = new Members(3, directory, Banks.App.class)) {
            List.of("n1", "n2", "n3").forEach(id -> members.with(id, List.of("bank=" + Without.class.getName())));
            members.start().bean("n1", Bank.class).write(0);

            reinstall(members, "n2", With.class);
            assertThat(builds(output)).isEqualTo(1);
            for (String id : List.of("n1", "n3")) {
                members.stop(id);
                deploy(members, id, With.class).write(2);
            }
            reinstall(members, "n2", Without.class);

            Set<List<String>> digests = new HashSet<>();
            for (String id : members.ids()) {
                assertThat(members.bean(id, Bank.class).audit()).isEqualTo(ACCOUNTS - 1);
                digests.add(ReplicatedFields.read(
                        members.bean(id, ReplicatedBeans.class),
                        fields -> fields.stream()
                                .map(ReplicatedFields.ReplicatedField::digest)
                                .toList()));
            }
            assertThat(digests).hasSize(1);
        }
    }

    private void reinstall(Members members, String id, Class<?> version) throws IOException {
        // The second snapshot compacts the log.
        for (int round = 3; round < 5; round++) {
            members.bean(id, Bank.class).write(round);
            for (String each : members.ids()) {
                assertThat(members.bean(each, Bank.class).audit()).isEqualTo(ACCOUNTS - 1);
                members.bean(each, RaftNode.class).snapshot().join();
            }
        }
        members.stop(id);
        FileSystemUtils.deleteRecursively(directory.resolve(id));
        Bank<?> bank = deploy(members, id, version);
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> bank.audit() != 0 && members.status(id).role() != Role.LEARNER);
        assertThat(bank.audit()).isEqualTo(ACCOUNTS - 1);
        bank.write(1);
    }

    private void writeInEach(Members members, Class<?>... versions) {
        for (Class<?> version : versions) {
            Bank<?> bank = deploy(members, "n1", version);
            assertThat(bank.audit()).isEqualTo(rounds == 0 ? 0 : ACCOUNTS - 1);
            bank.write(rounds++);
            assertThat(bank.audit()).isEqualTo(ACCOUNTS - 1);
            members.stop("n1");
        }
    }

    private static Bank<?> deploy(Members members, String id, Class<?> version) {
        members.with(id, List.of("bank=" + version.getName()));
        return members.start(id).getBean(Bank.class);
    }

    private static int builds(CapturedOutput output) {
        return StringUtils.countOccurrencesOf(output.getAll(), "Building the index");
    }

    private List<String> indexTables() throws IOException {
        return new MemberFiles(directory.resolve("n1"))
                .tables().names().stream().filter(name -> name.contains("#")).toList();
    }

    private long tableFileBytes() throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("n1").resolve("tables"))) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }
}
