package io.raftify.member.dedup;

import static io.raftify.member.TestCluster.DEADLINE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftify.member.LoggedWarnings;
import io.raftify.member.TestCluster;
import io.raftify.member.apply.Checkpoints;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.consensus.Outcome.Kind;
import io.raftify.member.wire.Entry;
import io.raftify.member.wire.Key;
import io.raftify.node.CallKey;
import io.raftify.node.CommittedCommand;
import io.raftify.node.KeyPolicy;
import io.raftify.node.OverloadedException;
import io.raftify.node.Standby;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import io.raftify.seam.InternalNode;
import io.raftify.seam.MigratedKeys;
import io.raftify.seam.Referee;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("extended")
class StoredKeysTests {

    private static final int CAPACITY = 128;
    private static final KeyPolicy SMALL = new KeyPolicy(Duration.ofDays(1), Duration.ofHours(1), 64 << 10);

    private final Counter member = new Counter();

    @Test
    void keyOutlastsTheCapacityOfLevelOneAndExpiresAfterADay() {
        member.raise();
        member.fill("other", 100, false);
        byte[] first = member.call("payment").result();
        member.fill("later", KeyedOutcomes.MOST + 10, false);
        member.pass(Duration.ofDays(1).minusMillis(1));
        assertThat(member.call("payment").result()).isEqualTo(first);

        member.pass(Duration.ofMillis(1));
        int before = member.keys();
        byte[] second = member.call("payment").result();
        assertThat(second).isNotEqualTo(first);
        assertThat(member.keys()).isEqualTo(before - StoredKeys.STEPS_PER_ENTRY + 1);
        member.idle(before / StoredKeys.STEPS_PER_ENTRY);
        assertThat(member.call("payment").result()).isEqualTo(second);
        assertThat(member.tables.names().stream()
                        .mapToInt(name -> member.tables
                                .table(name)
                                .scan(null, true, false, 9)
                                .size())
                        .sum())
                .as("rows of the only key left")
                .isEqualTo(2);
    }

    @Test
    void fullBudgetRejectsNewKeysUntilOneReachesTheMinimum() {
        member.raise();
        member.limit(SMALL);
        member.fill("key", CAPACITY, false);
        member.pass(SMALL.minimum().minusMillis(1));
        assertThat(member.call("new").kind()).isEqualTo(Kind.KEYS_FULL);
        long rejected = member.index;
        assertThat(member.call("key0").kind()).isEqualTo(Kind.RESULT);
        assertThat(member.applied).isEqualTo(CAPACITY);
        assertThat(member.apply(Entry.newBuilder().setCommand(ByteString.EMPTY)).kind())
                .isEqualTo(Kind.RESULT);

        member.pass(Duration.ofMillis(1));
        assertThat(member.apply(keyed("new", false).setSequence(rejected)).kind())
                .as("a duplicate of the rejected entry")
                .isEqualTo(Kind.KEYS_FULL);
        assertThat(member.call("new").kind()).isEqualTo(Kind.RESULT);
        assertThat(member.keys()).isEqualTo(CAPACITY);
        try (LoggedWarnings logged = new LoggedWarnings(KeyRetentionWatch.class)) {
            new KeyRetentionWatch("n1", member.state::keys, member.state::logTime).check();
            assertThat(logged.lines().toString()).contains("evicted 1 ", "rejected 1 ", "raftify keys --budget");
        }
    }

    @Test
    void loweringTheBudgetRespectsTheMinimum() {
        member.raise();
        member.fill("key", 2 * CAPACITY, false);
        member.limit(SMALL);
        member.idle(20);
        assertThat(member.keys()).isEqualTo(2 * CAPACITY);
        member.pass(SMALL.minimum());
        member.idle(20);
        assertThat(member.keys()).isEqualTo(CAPACITY);
    }

    @Test
    void shortLivedKeysExpireEarlyAndMakeRoomFirst() {
        member.raise();
        byte[] first = member.call("payment").result();
        member.fill("retry", StoredKeys.SHORT_LIVED_RESERVE + 10, true);
        assertThat(member.keys()).isEqualTo(StoredKeys.SHORT_LIVED_RESERVE + 11);
        member.pass(StoredKeys.SHORT_RETENTION);
        member.idle(2);
        assertThat(member.keys()).isEqualTo(StoredKeys.SHORT_LIVED_RESERVE + 1);

        member.pass(SMALL.minimum());
        member.limit(SMALL);
        member.idle(StoredKeys.SHORT_LIVED_RESERVE / StoredKeys.STEPS_PER_ENTRY);
        assertThat(member.keys()).isEqualTo(CAPACITY);
        assertThat(member.call("payment").result()).isEqualTo(first);
        assertThat(member.state.keys().usage().evictedEarly()).isZero();
    }

    @Test
    void raisingTheLevelCarriesKeysOver() throws IOException {
        byte[] migrated = member.call(Counter.formerName("old")).result();
        byte[] first = member.call("payment").result();
        assertThat(member.limit(SMALL).kind()).isEqualTo(Kind.RESOLVED);
        assertThat(member.tables.names()).isEmpty();
        member.raise();
        member.restart();
        assertThat(member.state.keys().usage().budget().policy()).isEqualTo(KeyPolicy.DEFAULT);
        assertThat(member.call("payment").result()).isEqualTo(first);
        assertThat(member.call("old").result()).isEqualTo(migrated);
        Entry.Builder reused = keyed("payment", false);
        reused.setKey(reused.getKey().toBuilder().setArguments(ByteString.copyFromUtf8("other")));
        assertThat(member.apply(reused).kind()).isEqualTo(Kind.KEY_REUSED);
        assertThat(member.applied).isEqualTo(2);
    }

    @Test
    void decisionsDependNeitherOnResultSizesNorOnRestarts() throws IOException {
        long seed = Long.getLong("raftify.test.seed", 1);
        Random random = new Random(seed);
        Counter verbose = new Counter();
        for (Counter each : List.of(member, verbose)) {
            each.raise();
            each.limit(SMALL);
        }
        Map<Integer, Long> guaranteedUntil = new HashMap<>();
        for (int step = 0; step < 5_000; step++) {
            Duration pause = Duration.ofSeconds(random.nextInt(step % 1_000 == 0 ? 200_000 : 20));
            member.pass(pause);
            verbose.pass(pause);
            verbose.padding = random.nextInt(step % 50 == 0 ? 50_000 : 1_000);
            int key = random.nextInt(600);
            boolean shortLived = key % 4 == 0;
            long before = member.applied;
            Kind kind = member.apply(keyed("key" + key, shortLived)).kind();
            Kind other = verbose.apply(keyed("key" + key, shortLived)).kind();
            assertThat(other == Kind.NOT_KEPT ? Kind.RESULT : other)
                    .as("seed %d", seed)
                    .isEqualTo(kind);
            assertThat(verbose.applied).as("seed %d", seed).isEqualTo(member.applied);
            assertThat(verbose.state.keys().usage().budget().resultBytes())
                    .as("seed %d", seed)
                    .isBetween(0L, SMALL.budgetBytes() / 2);
            if (member.applied > before) {
                assertThat(guaranteedUntil.getOrDefault(key, 0L))
                        .as("seed %d", seed)
                        .isLessThanOrEqualTo(member.now);
                guaranteedUntil.put(
                        key, member.now + (shortLived ? StoredKeys.SHORT_RETENTION : SMALL.minimum()).toMillis());
            }
            if (step % 700 == 0) {
                verbose.restart();
            }
        }
        assertThat(member.state.keys().usage().budget().rejectedCalls()).isPositive();
    }

    @Test
    void damagedRowIsDecodedOrReported() {
        long seed = Long.getLong("raftify.test.seed", 1);
        Random random = new Random(seed);
        byte[] row = new KeyQueue.Row(
                        1,
                        ByteString.copyFrom(new byte[16]),
                        1,
                        ByteString.copyFromUtf8("arguments"),
                        Outcome.result(new byte[9]))
                .encode();
        for (int round = 0; round < 1_000; round++) {
            byte[] bytes = Arrays.copyOf(row, 1 + random.nextInt(row.length));
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            Throwable thrown = catchThrowable(() -> KeyQueue.Row.decode(bytes));
            assertThat(thrown == null || thrown instanceof UncheckedIOException)
                    .as("seed %d: %s", seed, thrown)
                    .isTrue();
        }
    }

    @Test
    void policyAndKeysSurviveARestartOfTheCluster(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            InternalNode node = cluster.follower().node;
            propose(node, "key0").join();
            await().atMost(DEADLINE)
                    .ignoreExceptions()
                    .until(() -> !node.upgradeFormat(DEADLINE).join());
            assertThat(node.keyBudget().policy()).isEqualTo(KeyPolicy.HEAP_DEFAULT);
            node.setKeyPolicy(SMALL, DEADLINE).join();
            IntStream.range(1, CAPACITY)
                    .mapToObj(i -> propose(node, "key" + i))
                    .toList()
                    .forEach(CompletableFuture::join);
            cluster.leader().node.snapshot().join();
            cluster.names().forEach(cluster::stop);
            cluster.startAll();
            for (TestCluster.Member each : cluster.running()) {
                assertThat(propose(each.node, "key0").join()).asString(UTF_8).isEqualTo("1");
                assertThatThrownBy(() -> propose(each.node, "new").join())
                        .hasCauseInstanceOf(OverloadedException.class);
                assertThat(each.read()).hasSize(CAPACITY);
                assertThat(each.node.keyBudget().policy()).isEqualTo(SMALL);
            }
        }
    }

    @Test
    void atLevelFourACommandRemovesOneExpiredKeyAndIsAdmitted() {
        member.apply(Entry.newBuilder().setFormatLevel(4));
        member.limit(SMALL);
        member.fill("key", CAPACITY, false);
        member.pass(SMALL.retention());

        assertThat(member.call("key99").kind()).isEqualTo(Kind.RESULT);
        assertThat(member.applied).isEqualTo(CAPACITY + 1);
        assertThat(member.keys()).isEqualTo(CAPACITY);
        member.idle(1);
        assertThat(member.keys()).isEqualTo(CAPACITY - StoredKeys.STEPS_PER_ENTRY);
        assertThat(member.state.keys().usage().evictedEarly()).isZero();
    }

    @Test
    void atLevelFourCommandsStillEnforceALoweredBudget() {
        member.apply(Entry.newBuilder().setFormatLevel(4));
        member.fill("key", 2 * CAPACITY, false);
        member.limit(SMALL);
        member.pass(SMALL.minimum());
        member.fill("new", CAPACITY / StoredKeys.STEPS_PER_ENTRY, false);
        assertThat(member.keys()).isEqualTo(CAPACITY);
    }

    @Test
    void idleLeaderRemovesExpiredKeysAndThenAppendsNothing(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            InternalNode node = cluster.leader().node;
            await().atMost(DEADLINE)
                    .ignoreExceptions()
                    .until(() -> !node.upgradeFormat(DEADLINE).join());
            IntStream.range(0, CAPACITY)
                    .mapToObj(i -> propose(node, "key" + i))
                    .toList()
                    .forEach(CompletableFuture::join);
            node.setKeyPolicy(new KeyPolicy(Duration.ofSeconds(1), Duration.ZERO, 1 << 20), DEADLINE)
                    .join();
            long before = node.status().appliedIndex();

            await().atMost(DEADLINE).until(() -> node.keyRetention().keys() == 0);

            AtomicLong last = new AtomicLong();
            await().during(Duration.ofMillis(500))
                    .atMost(DEADLINE)
                    .until(() -> last.getAndSet(node.status().appliedIndex()) == last.get());
            assertThat(last.get() - before).isLessThan(CAPACITY / 2);
        }
    }

    private static CompletableFuture<byte[]> propose(InternalNode node, String key) {
        return node.propose(key.getBytes(UTF_8), new CallKey(key.getBytes(UTF_8), 1, new byte[0]), DEADLINE);
    }

    private static Entry.Builder keyed(String key, boolean shortLived) {
        ByteString name = ByteString.copyFromUtf8(key);
        return Entry.newBuilder()
                .setCommand(name)
                .setKey(Key.newBuilder().setName(name).setShortLived(shortLived));
    }

    /** Applies entries to a counter. */
    private static final class Counter implements StateMachine {
        final Referee referee = new Referee() {
            @Override
            public byte[] migratedKeyName(byte[] command) {
                return formerName(new String(command, UTF_8)).getBytes(UTF_8);
            }
        };
        final StateTables tables = StateTables.inMemory();
        ExactlyOnce state = new ExactlyOnce(this);
        long index;
        long now = 1_000;
        long applied;
        int padding;

        Counter() {
            state.attach(tables, false);
        }

        void raise() {
            apply(Entry.newBuilder().setFormatLevel(2));
        }

        Outcome limit(KeyPolicy policy) {
            return apply(Entry.newBuilder().setKeyLimits(StoredKeys.limitsOf(policy)));
        }

        Outcome call(String key) {
            return apply(keyed(key, false));
        }

        void fill(String prefix, int count, boolean shortLived) {
            for (int i = 0; i < count; i++) {
                apply(keyed(prefix + i, shortLived));
            }
        }

        void idle(int entries) {
            for (int i = 0; i < entries; i++) {
                apply(Entry.newBuilder());
            }
        }

        void pass(Duration time) {
            now += time.toMillis();
        }

        int keys() {
            return state.keys().usage().keys();
        }

        void restart() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            state.snapshot().writeTo(bytes);
            state = new ExactlyOnce(this);
            state.restore(Checkpoints.withTables(() -> new ByteArrayInputStream(bytes.toByteArray()), tables));
        }

        Outcome apply(Entry.Builder entry) {
            index++;
            entry.setFormatVersion(entry.getFormatLevel() == 0 ? 1 : 2)
                    .setProposer("n1")
                    .setProposedAtMillis(now)
                    .setSequence(entry.getSequence() == 0 ? index : entry.getSequence())
                    .setAnsweredBelow(Math.max(0, index - 10));
            return state.apply(index, 1, ByteBuffer.wrap(entry.build().toByteArray()));
        }

        @Override
        public byte[] apply(CommittedCommand command) {
            return ByteBuffer.allocate(Long.BYTES + padding).putLong(++applied).array();
        }

        @Override
        public StateSnapshot snapshot() {
            long fixed = applied;
            return out -> new DataOutputStream(out).writeLong(fixed);
        }

        @Override
        public void restore(StoredSnapshot snapshot) throws IOException {
            try (DataInputStream in = new DataInputStream(snapshot.open())) {
                applied = in.readLong();
            }
        }

        @Override
        public Standby standby() {
            return referee;
        }

        static String formerName(String key) {
            return key + "-".repeat(MigratedKeys.NAME_BYTES - key.length());
        }
    }
}
