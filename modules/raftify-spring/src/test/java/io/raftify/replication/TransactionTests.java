package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.node.StateSnapshot;
import io.raftify.testnode.SingleMemberNode;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.test.util.AopTestUtils;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Commands with the default settings, from format level 5 on. */
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class TransactionTests {

    static class Account {
        long balance;
        final List<Entry> entries = new ArrayList<>();
    }

    static class Entry {
        String text = "";
    }

    static class Ledger {
        @ReplicatedState
        final Map<String, Account> accounts = new HashMap<>();

        @ReplicatedState
        final Map<String, List<String>> notes = new HashMap<>();

        @ReplicatedState
        int failedLogins;

        @ReplicatedCommand("open")
        public void open(String name) {
            accounts.put(name, new Account());
        }

        @ReplicatedCommand("book-and-schedule")
        public void bookAndSchedule(String task, String key, @Nullable CommandContext context) {
            book();
            Objects.requireNonNull(context).schedule(task, key, Duration.ofDays(1));
        }

        @ReplicatedCommand("book-and-return")
        public String bookAndReturn(int length) {
            book();
            return "x".repeat(length);
        }

        @ReplicatedTimer("expire")
        void expire(String key) {}

        private void book() {
            Account account = Objects.requireNonNull(accounts.get("a"));
            account.balance++;
            account.entries.add(new Entry());
        }

        @ReplicatedCommand("note")
        public void note(boolean serializable) {
            List<String> note = new ArrayList<>();
            notes.put("note", serializable ? note : Collections.synchronizedList(note));
        }

        @ReplicatedCommand(value = "fail-login", atomic = false)
        public void failLogin() {
            failedLogins++;
            throw new IllegalArgumentException("wrong password");
        }
    }

    @Test
    void commandThatRaftifyFailsIsRolledBack() {
        context(Ledger.class).run(context -> {
            Ledger ledger = context.getBean(Ledger.class);
            ledger.open("a");
            Account account = targetOf(ledger).accounts.get("a");

            assertThatThrownBy(() -> ledger.bookAndSchedule("unknown", "key", null))
                    .hasMessageContaining("unknown");
            assertThatThrownBy(() -> ledger.bookAndSchedule("expire", "k".repeat(100_000), null))
                    .hasMessageContaining("key");
            assertThatThrownBy(() -> ledger.bookAndReturn(2_000_000)).isInstanceOf(ResultTooLargeException.class);

            assertThat(account.balance).isZero();
            assertThat(account.entries).isEmpty();
            ledger.bookAndSchedule("expire", "key", null);
            assertThat(account.balance).isOne();
            assertThat(account.entries).hasSize(1).isExactlyInstanceOf(ArrayList.class);
        });
    }

    @Test
    void commandThatIsNotAtomicKeepsItsChanges() {
        context(Ledger.class).run(context -> {
            Ledger ledger = context.getBean(Ledger.class);

            assertThatIllegalArgumentException().isThrownBy(ledger::failLogin);

            assertThat(targetOf(ledger).failedLogins).isOne();
        });
    }

    @Test
    void commandCanRemoveAValueThatCannotBeSerialized() {
        context(Ledger.class).run(context -> {
            Ledger ledger = context.getBean(Ledger.class);
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            ledger.note(false);
            assertThatThrownBy(node::writeSnapshot).hasMessageContaining("notes");

            ledger.note(true);

            assertThat(node.writeSnapshot()).isNotEmpty();
        });
    }

    static class Archive implements StreamedState {
        private static final Logger log = LoggerFactory.getLogger(Archive.class);

        private final JsonMapper json = JsonMapper.shared();
        int snapshots;
        long total;
        boolean broken;

        @ReplicatedState
        long[] seats = new long[1_000_000 / 16];

        @ReplicatedState
        final List<String> lines = new ArrayList<>();

        @ReplicatedCommand("write")
        public void write(int number) {
            lines.add(json.writeValueAsString(Map.of("number", number)));
            log.debug("Wrote {}", number);
        }

        @ReplicatedCommand("resize")
        public void resize(int count) {
            seats = new long[count];
        }

        @ReplicatedCommand("take-seat")
        public void takeSeat(int seat) {
            seats[seat]++;
        }

        @ReplicatedCommand("add")
        public void add(long amount) {
            total += amount;
            if (total < 0) {
                throw new IllegalArgumentException("negative");
            }
        }

        @Override
        public StateSnapshot snapshot() {
            snapshots++;
            if (broken) {
                throw new IllegalStateException("broken");
            }
            long fixed = total;
            return out -> new DataOutputStream(out).writeLong(fixed);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            total = new DataInputStream(in).readLong();
        }
    }

    @Test
    void onlyACommandThatUsesALargeStructureSavesIt(CapturedOutput output) {
        context(Archive.class).run(context -> {
            Archive archive = context.getBean(Archive.class);
            archive.resize(1_000_000);
            int snapshots = targetOf(archive).snapshots;

            IntStream.range(0, 200).forEach(archive::write);
            assertThat(targetOf(archive).snapshots).isEqualTo(snapshots);
            assertThat(output).doesNotContain("is slow");

            IntStream.range(0, 250).forEach(archive::takeSeat);
            assertThat(output.getAll())
                    .containsOnlyOnce("is slow")
                    .containsSubsequence("'take-seat'", "a whole long[] in Archive.seats", "Use an ArrayList");
        });
    }

    @Test
    void failedSnapshotOfAStreamedStateIsReportedToTheCallerAndInTheStatus() {
        context(Archive.class).run(context -> {
            Archive archive = context.getBean(Archive.class);
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            archive.add(5);
            assertThatIllegalArgumentException().isThrownBy(() -> archive.add(-9));
            assertThat(targetOf(archive).total).isEqualTo(5);
            assertThat(node.warnings()).doesNotContainKey("rollbackIncomplete");

            targetOf(archive).broken = true;
            archive.add(1);
            assertThatIllegalStateException()
                    .isThrownBy(() -> archive.add(-9))
                    .withMessageContaining(
                            "threw java.lang.IllegalArgumentException, and could not be rolled back completely");

            assertThat(node.warnings().get("rollbackIncomplete")).contains("'add'", Archive.class.getName());
            archive.add(10);
            assertThat(targetOf(archive).total).isEqualTo(7);
        });
    }

    /** Its streamed state is only an index, which each restore builds from the replicated field. */
    static class Directory implements StreamedState {
        final Map<String, Entry> byText = new HashMap<>();

        @ReplicatedState
        final Map<String, Account> accounts = new HashMap<>();

        @ReplicatedCommand("directory.add")
        public void add(String text) {
            Entry entry = new Entry();
            entry.text = text;
            accounts.computeIfAbsent("a", name -> new Account()).entries.add(entry);
            byText.put(text, entry);
        }

        @ReplicatedCommand("directory.rename")
        public void renameAndFail(String text) {
            Objects.requireNonNull(byText.remove(text)).text = "renamed";
            throw new IllegalArgumentException("refused");
        }

        @Override
        public StateSnapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(InputStream in) {
            byText.clear();
            accounts.values().forEach(account -> account.entries.forEach(entry -> byText.put(entry.text, entry)));
        }
    }

    @Test
    void entityThatIsReachedThroughAStreamedIndexIsRolledBack() {
        context(Directory.class).run(context -> {
            Directory directory = context.getBean(Directory.class);
            directory.add("first");

            assertThatIllegalArgumentException().isThrownBy(() -> directory.renameAndFail("first"));

            Entry entry = targetOf(directory).accounts.get("a").entries.get(0);
            assertThat(entry.text).isEqualTo("first");
            assertThat(targetOf(directory).byText).containsExactly(Map.entry("first", entry));
        });
    }

    record Payment(long amount) {
        void bookIn(Imports imports) {
            imports.add(amount);
        }
    }

    static class Imports implements StreamedState {
        private static final JsonMapper JSON = JsonMapper.shared();

        final ObjectNode settings = JSON.createObjectNode();

        @ReplicatedState
        long total;

        @ReplicatedCommand("import")
        public void importAll(List<String> lines) {
            for (String line : lines) {
                JSON.readValue(line, Payment.class).bookIn(this);
            }
        }

        private void add(long amount) {
            total += amount;
        }

        @ReplicatedCommand("configure")
        public void configureAndFail(String name) {
            settings.put(name, true);
            throw new IllegalArgumentException("refused");
        }

        @Override
        public StateSnapshot snapshot() {
            byte[] bytes = JSON.writeValueAsBytes(settings);
            return out -> out.write(bytes);
        }

        @Override
        public void restore(InputStream in) {
            settings.removeAll().setAll((ObjectNode) JSON.readTree(in));
        }
    }

    @Test
    void changesOfAnObjectThatJacksonCreatesAreRolledBack() {
        context(Imports.class).run(context -> {
            Imports imports = context.getBean(Imports.class);
            imports.importAll(List.of("{\"amount\": 1}"));

            assertThatThrownBy(() -> imports.importAll(List.of("{\"amount\": 5}", "{")))
                    .isInstanceOf(RuntimeException.class);

            assertThat(targetOf(imports).total).isOne();
        });
    }

    @Test
    void streamedStateInATreeOfJacksonIsRolledBack() {
        context(Imports.class).run(context -> {
            Imports imports = context.getBean(Imports.class);

            assertThatIllegalArgumentException().isThrownBy(() -> imports.configureAndFail("dark"));

            assertThat(targetOf(imports).settings).isEmpty();
        });
    }

    private static <T> T targetOf(T proxy) {
        return AopTestUtils.getUltimateTargetObject(proxy);
    }
}
