package io.raftify.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.raftify.member.TestCluster;
import io.raftify.storage.TermAndVote;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages in terms that no elections can have reached. */
@Timeout(120)
class ForgedTermTest {

    /** Of a cluster whose terms were driven up as far as they go: its members must still understand each other. */
    private static final long HIGH = 1L << 41;

    @TempDir
    Path directory;

    @Test
    void a_cluster_keeps_its_terms_whatever_term_a_message_claims() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            cluster.leader().write("before");
            cluster.awaitAgreement("before");

            List<CompletableFuture<Void>> answered = new ArrayList<>();
            for (TestCluster.Member sender : cluster.running()) {
                for (String target : cluster.names()) {
                    for (MessageKind kind : MessageKind.values()) {
                        ByteString forged = inTerm(Long.MAX_VALUE, EngineMessages.requests(kind), kind::parseRequest);
                        if (forged != null && !sender.name.equals(target)) {
                            answered.add(send(sender, target, kind, forged));
                        }
                    }
                }
            }
            CompletableFuture.allOf(answered.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);

            assertThat(cluster.running())
                    .allSatisfy(member -> assertThat(new TermAndVote(member.store()).getTerm())
                            .isLessThan(1_000));
            cluster.leader().write("after");
            cluster.awaitAgreement("before", "after");
        }
    }

    private static CompletableFuture<Void> send(
            TestCluster.Member sender, String target, MessageKind kind, ByteString payload) {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        Duration timeout = Duration.ofSeconds(10);
        sender.transport().call(target, kind.number(), payload, timeout, (answer, failure) -> answered.complete(null));
        return answered;
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MAX_VALUE, Long.MIN_VALUE, -1, 1L << 62, 1L << 43})
    void no_request_and_no_answer_of_any_kind_is_believed_in_a_forged_term(long forged) throws Exception {
        assertThat(believed(HIGH)).hasSize(10).allMatch(believed -> believed);
        assertThat(believed(forged)).hasSize(10).noneMatch(believed -> believed);
    }

    /** Of each kind of request and answer that has a term, whether it is read when it is in this one. */
    private static List<Boolean> believed(long term) throws Exception {
        List<Boolean> believed = new ArrayList<>();
        for (MessageKind kind : MessageKind.values()) {
            ByteString request = inTerm(term, EngineMessages.requests(kind), kind::parseRequest);
            if (request != null) {
                believed.add(isRead(request, kind::parseRequest));
            }
            ByteString answer = inTerm(term, EngineMessages.answers(kind), kind::parseAnswer);
            if (answer != null) {
                believed.add(isRead(answer, kind::parseAnswer));
            }
        }
        return believed;
    }

    private interface Reading {
        Message of(ByteString bytes) throws InvalidProtocolBufferException;
    }

    private static boolean isRead(ByteString bytes, Reading reading) {
        try {
            reading.of(bytes);
            return true;
        } catch (InvalidProtocolBufferException refused) {
            return false;
        }
    }

    /** The sample with another term; null if such messages have none. */
    private static @Nullable ByteString inTerm(long term, List<byte[]> samples, Reading reading) throws Exception {
        Message sample;
        try {
            sample = reading.of(ByteString.copyFrom(samples.get(0)));
        } catch (IllegalStateException | IndexOutOfBoundsException notOfTheEngine) {
            return null;
        }
        FieldDescriptor field = sample.getDescriptorForType().findFieldByName("term");
        return field == null
                ? null
                : sample.toBuilder().setField(field, term).build().toByteString();
    }

    @Test
    void an_append_is_of_its_own_term_or_an_earlier_one_and_follows_an_entry_that_has_a_term() {
        AppendEntriesRequest sound = AppendEntriesRequest.newBuilder()
                .setGroupId("group")
                .setServerId("n1:1")
                .setPeerId("n2:1")
                .setTerm(7)
                .setPrevLogTerm(6)
                .setPrevLogIndex(17)
                .setCommittedIndex(16)
                .addEntries(EntryMeta.newBuilder().setTerm(7).setType(EntryType.ENTRY_TYPE_NO_OP))
                .build();

        assertThat(isRead(sound.toByteString(), MessageKind.APPEND::parseRequest))
                .isTrue();
        assertThat(isRead(sound.toBuilder().setTerm(6).build().toByteString(), MessageKind.APPEND::parseRequest))
                .isFalse();
        assertThat(isRead(sound.toBuilder().setPrevLogTerm(0).build().toByteString(), MessageKind.APPEND::parseRequest))
                .isFalse();
    }
}
