package io.raftify.member.dedup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftify.internal.FormatFeature;
import io.raftify.member.common.FormatLevel;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.consensus.Outcome.Kind;
import io.raftify.member.wire.ClientStamp;
import io.raftify.member.wire.Entry;
import io.raftify.member.wire.Key;
import io.raftify.node.CommittedCommand;
import io.raftify.node.FormatVersion;
import io.raftify.node.KeyPolicy;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** However late an attempt of a client's command comes, it is recognized or rejected. */
@NullMarked
class ClientRetryTests {

    private final Counter counter = new Counter();
    private ExactlyOnce state = new ExactlyOnce(counter);
    private long index;
    private long now = 1_000_000;

    private static final class Counter implements StateMachine {
        int applied;

        @Override
        public byte[] apply(CommittedCommand command) {
            return new byte[] {(byte) ++applied};
        }

        @Override
        public StateSnapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(StoredSnapshot snapshot) {}
    }

    private Outcome apply(Entry.Builder entry) {
        index++;
        if (entry.getTag() == 0) {
            entry.setTag(1).setSequence(index).setAnsweredBelow(index);
        }
        entry.setFormatVersion(entry.getFormatLevel() == 0 ? FormatVersion.WRITTEN : FormatLevel.LEVELED_VERSION)
                .setProposer("n1")
                .setProposedAtMillis(now);
        return state.apply(index, 1, ByteBuffer.wrap(entry.build().toByteArray()));
    }

    private static Entry.Builder command() {
        return Entry.newBuilder().setCommand(ByteString.EMPTY);
    }

    private Outcome inSession(long since, long session, long sequence, long answeredBelow) {
        return apply(command()
                .setFormatLevel(FormatFeature.CLIENT_SESSIONS.level())
                .setClient(ClientStamp.newBuilder()
                        .setSince(since)
                        .setSession(session)
                        .setSequence(sequence)
                        .setAnsweredBelow(answeredBelow)));
    }

    private void restart() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        state.snapshot().writeTo(bytes);
        state = new ExactlyOnce(counter);
        state.restore(() -> new ByteArrayInputStream(bytes.toByteArray()));
    }

    @Test
    void sessionSurvivesASnapshotAndRejectsWhatWasAnswered() throws IOException {
        inSession(0, 7, 1, 1);
        restart();

        assertThat(inSession(0, 7, 1, 1).result()).containsExactly(1);
        assertThat(inSession(0, 8, 1, 1).result()).containsExactly(2);
        assertThat(inSession(0, 7, 2, 2).result()).containsExactly(3);
        assertThat(inSession(0, 7, 1, 1).kind()).isEqualTo(Kind.SESSION_EXPIRED);
        assertThat(state.keys().usage().keys()).isZero();
    }

    @Test
    void clientsNeitherEvictNorUseTheSessionsOfMembers() {
        apply(command().setTag(7).setSequence(1));
        assertThat(inSession(0, 7, 1, 1).result()).containsExactly(2);
        for (int client = 0; client < Sessions.MOST_SESSIONS; client++) {
            inSession(index, client, 1, 1);
        }

        assertThat(inSession(0, 7, 1, 1).kind()).isEqualTo(Kind.SESSION_EXPIRED);
        assertThat(apply(command().setTag(7).setSequence(1)).result()).containsExactly(1);
    }

    @Test
    void expiredSessionAndOneFromAnotherLogAreRejected() throws IOException {
        inSession(0, 7, 1, 1);
        now += Sessions.KEPT.toMillis() + 1;
        apply(Entry.newBuilder());
        restart();

        assertThat(inSession(0, 7, 1, 1).kind()).isEqualTo(Kind.SESSION_EXPIRED);
        assertThat(inSession(500, 8, 1, 1).kind()).isEqualTo(Kind.SESSION_EXPIRED);
        assertThat(counter.applied).isOne();
    }

    @Test
    void erasureDropsTheResultsOfClients() {
        inSession(0, 7, 1, 1);
        state.dropResults();

        assertThat(inSession(0, 7, 1, 1).kind()).isEqualTo(Kind.NOT_KEPT);
    }

    private Entry keyed(boolean shortLived) {
        return command()
                .setKey(Key.newBuilder()
                        .setName(ByteString.copyFromUtf8("key " + index))
                        .setShortLived(shortLived))
                .setClient(ClientStamp.newBuilder().setSince(index).setSinceMillis(now))
                .build();
    }

    private boolean admits(Entry attempt) {
        return RetryWindow.admits(attempt, state.keys().usage(), index, index, now);
    }

    @Test
    void retryAfter101000KeysAtLevelOneIsRejected() {
        Entry payment = keyed(true);
        apply(payment.toBuilder());
        while (index <= 101_000) {
            apply(keyed(true).toBuilder());
            if (index == 80_000) {
                assertThat(admits(payment)).isTrue();
            }
        }

        assertThat(state.keys().find(payment.getKey())).isNull();
        assertThat(admits(payment)).isFalse();
        assertThat(admits(keyed(true))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 60, 600})
    void admittedRetryIsNeverAppliedAgain(int minimumSeconds) {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("Seed: " + seed);
        Random random = new Random(seed);
        KeyPolicy policy = new KeyPolicy(Duration.ofMinutes(20), Duration.ofSeconds(minimumSeconds), 64 << 10);
        apply(Entry.newBuilder().setFormatLevel(2).setKeyLimits(StoredKeys.limitsOf(policy)));
        List<Entry> applied = new ArrayList<>();
        int admitted = 0;

        for (int step = 0; step < 3_000; step++) {
            now += random.nextInt(100) == 0 ? random.nextInt(600_000) : random.nextInt(500);
            Entry call = keyed(random.nextBoolean());
            assertThat(admits(call)).isTrue();
            if (apply(call.toBuilder()).kind() == Kind.RESULT) {
                applied.add(call);
            }
            Entry retry = applied.get(Math.max(0, applied.size() - 1 - random.nextInt(300)));
            if (admits(retry)) {
                admitted++;
                apply(retry.toBuilder());
            }
            assertThat(counter.applied).isEqualTo(applied.size());
        }
        assertThat(admitted).isBetween(100, 2_900);
    }
}
