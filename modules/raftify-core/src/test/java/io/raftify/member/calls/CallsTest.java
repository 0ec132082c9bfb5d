package io.raftify.member.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftify.fuzz.Fuzz;
import io.raftify.internal.EffectCalls;
import io.raftify.member.ConnectedTransport;
import io.raftify.member.common.FailStop;
import io.raftify.member.common.KnownLeader;
import io.raftify.member.common.MemberCall;
import io.raftify.member.common.MemberContext;
import io.raftify.member.common.MemberThreads;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.consensus.Outcome.Kind;
import io.raftify.member.dedup.CommandId;
import io.raftify.member.wire.Entry;
import io.raftify.node.DiskFullException;
import io.raftify.node.IdempotencyKeyReusedException;
import io.raftify.node.NoLeaderException;
import io.raftify.node.NodeStoppedException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.OverloadedException;
import io.raftify.node.PeerAddress;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.ProposalTooLargeException;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StorageType;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.storage.memory.InMemoryMemberStore;
import io.raftify.testing.TestRounds;
import io.raftify.transport.CallFailure;
import io.raftify.transport.MemberTransport;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a command's caller learns, whatever becomes of the calls to the leader; and how many there may be. */
@Timeout(60)
class CallsTest {

    private static final Duration LONG = Duration.ofSeconds(20);

    private final ScheduledThreadPoolExecutor clock = MemberThreads.clock("test");
    private final FailStop failStop = new FailStop();
    private final Pending pending = new Pending(clock);
    private final BlockingQueue<Sent> sent = new LinkedBlockingQueue<>();
    private final Queue<Outcome> answers = new ConcurrentLinkedQueue<>();
    private final KnownLeader leader = new KnownLeader();
    private final LostMajority lostMajority = new LostMajority("n1", Duration.ZERO);
    private final Calls calls = calls(settings());

    /** An entry on its way to a leader. */
    private record Sent(String to, Entry entry, MemberTransport.Callback callback) {

        String id() {
            return CommandId.of(entry).toString();
        }

        void answer(Outcome outcome) {
            callback.complete(outcome.toBytes(), null);
        }

        void fail(CallFailure.Kind kind) {
            callback.complete(null, new CallFailure(kind, "scripted"));
        }
    }

    private static RaftNodeSettings.Builder settings() {
        return RaftNodeSettings.builder()
                .nodeId("n1")
                .storageType(StorageType.MEMORY)
                .peer("n1", new PeerAddress("localhost", 1))
                .peer("n2", new PeerAddress("localhost", 2))
                .peer("n3", new PeerAddress("localhost", 3));
    }

    private Calls calls(RaftNodeSettings.Builder settings) {
        return calls(
                settings,
                (attempt, ended) -> ended.accept(Outcome.result(attempt.entry().bytes())));
    }

    private Calls calls(RaftNodeSettings.Builder settings, Calls.Leader own) {
        return new Calls(
                new MemberContext(
                        settings.build(),
                        new InMemoryMemberStore(),
                        new ScriptedTransport(),
                        failStop,
                        leader,
                        clock,
                        clock),
                () -> 7,
                System::currentTimeMillis,
                new Calls.Levels() {
                    @Override
                    public void stamp(Entry.Builder entry) {}

                    @Override
                    public String refusal() {
                        return null;
                    }
                },
                own,
                lostMajority,
                pending,
                new Refusals());
    }

    @BeforeEach
    void takePart() {
        failStop.begin();
        leader.set("n2");
        // Else the clock ends calls by itself, once a test has taken ten seconds.
        lostMajority.look(true);
    }

    @AfterEach
    void stopTheClock() {
        clock.shutdownNow();
    }

    private CompletableFuture<byte[]> propose(Duration timeout) {
        return calls.propose(new byte[] {1}, null, timeout);
    }

    private Sent next() throws InterruptedException {
        Sent next = sent.poll(10, TimeUnit.SECONDS);
        assertThat(next).as("the entry is sent").isNotNull();
        return next;
    }

    private static Outcome done() {
        return Outcome.result("done".getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void callsWithPriorityOrAShortTimeoutGetALookInEachRound() {
        Calls.Call brief = (Calls.Call) propose(Duration.ofMillis(500));
        Calls.Call renewal = (Calls.Call) calls.propose(new byte[] {1}, null, false, true, LONG);
        Calls.Call ordinary = (Calls.Call) propose(LONG);

        assertThat(brief.isPatient()).isFalse();
        assertThat(renewal.isPatient()).isFalse();
        assertThat(ordinary.isPatient()).isTrue();
    }

    @Test
    void aCallWhoseAttemptEndsAfterItsDeadlineDoesNotWaitForALook() throws Exception {
        holdTheClock();
        // The first call of a JVM loads classes, which must not use up the short timeout.
        CompletableFuture<byte[]> unused = propose(LONG);
        next().answer(done());
        CompletableFuture<byte[]> call = propose(Duration.ofSeconds(1));
        Sent attempt = next();
        Thread.sleep(1_000);

        attempt.fail(CallFailure.Kind.TIMED_OUT);

        assertThat(call).isDone();
        assertThatThrownBy(call::join).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void aCallThatHasExpiredBeforeItsLookIsNotSentAndTheNextOneIsTheProbe() throws Exception {
        holdTheClock();
        leader.set(null);
        CompletableFuture<byte[]> expired = propose(Duration.ofSeconds(1));
        CompletableFuture<byte[]> probe = propose(LONG);
        Thread.sleep(1_000);
        leader.set("n3");

        long began = System.nanoTime();
        CompletableFuture<byte[]> last = propose(LONG);
        boolean probeIsOpen = System.nanoTime() - began < Outbox.PROBE_NANOS;

        assertThat(expired).isDone();
        assertThatThrownBy(expired::join).hasCauseInstanceOf(NoLeaderException.class);
        // A probe counts as taken after a while, so a machine that stalls here may send both commands.
        assertThat(sent).hasSizeBetween(1, probeIsOpen ? 1 : 2);
        next().answer(done());
        next().answer(done());
        assertThat(probe).isCompleted();
        assertThat(last).isCompleted();
    }

    /** Keeps all looks away until the end of the test. */
    private void holdTheClock() {
        var unused = clock.submit(() -> new CompletableFuture<>().get());
    }

    private static void assertDone(CompletableFuture<byte[]> call) throws Exception {
        assertThat(call.get(10, TimeUnit.SECONDS)).asString().isEqualTo("done");
    }

    @Test
    void a_command_whose_answers_are_lost_is_sent_again_under_its_name_until_one_comes() throws Exception {
        CompletableFuture<byte[]> call = propose(LONG);
        Sent first = next();
        first.fail(CallFailure.Kind.NOT_SENT);
        List<String> names = new ArrayList<>();
        for (CallFailure.Kind kind : CallFailure.Kind.values()) {
            Sent again = next();
            names.add(again.id());
            again.fail(kind);
        }
        Sent unreadable = next();
        unreadable.callback.complete(ByteString.copyFromUtf8("no protobuf"), null);
        next().answer(Outcome.of(Kind.UNKNOWN, "the leader stepped down"));
        next().answer(Outcome.of(Kind.NOT_TAKEN, "does not lead"));
        Sent last = next();
        last.answer(done());

        assertDone(call);
        assertThat(names).containsOnly(first.id());
        assertThat(last.entry).isEqualTo(first.entry);
    }

    @Test
    void what_the_leader_refuses_is_not_sent_again() throws Exception {
        assertRefused(Kind.OVERLOADED, OverloadedException.class);
        assertRefused(Kind.DISK_FULL, DiskFullException.class);
        assertRefused(Kind.TOO_LARGE, ProposalTooLargeException.class);
        assertRefused(Kind.KEY_REUSED, IdempotencyKeyReusedException.class);
        assertRefused(Kind.RESOLVED, ProposalRejectedException.class);
        assertRefused(Kind.NOT_KEPT, OutcomeUnknownException.class);
    }

    /** The clock looks at every call now and then, also between an answer and what is made of it. */
    @Test
    void a_refusal_that_comes_while_the_clock_looks_is_the_outcome_too() throws Exception {
        AtomicReference<Pending.@Nullable Waiter> looked = new AtomicReference<>();
        Thread looking = new Thread(() -> {
            while (!Thread.currentThread().isInterrupted()) {
                Pending.Waiter call = looked.get();
                if (call != null) {
                    call.look(System.nanoTime());
                }
            }
        });
        looking.start();
        try {
            for (int i = 0; i < 5_000; i++) {
                CompletableFuture<byte[]> call = propose(LONG);
                Sent entry = next();
                looked.set((Pending.Waiter) call);
                entry.answer(Outcome.of(Kind.OVERLOADED));
                assertThat(call).isCompletedExceptionally();
            }
        } finally {
            looking.interrupt();
            looking.join();
        }
    }

    @Test
    void callThatOnlyTheNextBuildKnowsWaitsForTheSwitch() throws Exception {
        CompletableFuture<byte[]> call = propose(LONG);
        next().answer(Outcome.of(Kind.UNSUPPORTED_FOR_NOW));
        next().answer(done());
        assertDone(call);
    }

    @Tag("extended")
    @Test
    void callIsUnsupportedRatherThanUnknownIfTheSwitchIsLate() throws Exception {
        CompletableFuture<byte[]> call = propose(Duration.ofSeconds(6));
        while (!call.isDone()) {
            next().answer(Outcome.of(Kind.UNSUPPORTED_FOR_NOW));
        }
        assertThatThrownBy(call::join)
                .cause()
                .isExactlyInstanceOf(ProposalRejectedException.class)
                .hasCauseInstanceOf(UnsupportedEntryException.class);
    }

    @Test
    void aReusedKeyAdvisesTheOriginalArguments() throws Exception {
        CompletableFuture<byte[]> call = propose(LONG);
        next().answer(Outcome.of(Kind.KEY_REUSED));

        assertThatThrownBy(() -> call.get(10, TimeUnit.SECONDS))
                .hasMessageContainingAll("did not run", "already has an outcome", "refused", "original arguments")
                .hasMessageNotContaining("Use a new key");
    }

    private void assertRefused(Kind kind, Class<? extends Exception> told) throws Exception {
        CompletableFuture<byte[]> call = propose(LONG);
        next().answer(Outcome.of(kind));
        assertThatThrownBy(() -> call.get(10, TimeUnit.SECONDS)).cause().isInstanceOf(told);
        assertThat(sent).isEmpty();
    }

    @Test
    void a_refusal_says_nothing_of_a_copy_whose_answer_was_lost() throws Exception {
        for (CallFailure.Kind lost : EnumSet.complementOf(EnumSet.of(CallFailure.Kind.NOT_SENT))) {
            CompletableFuture<byte[]> call = propose(LONG);
            next().fail(lost);
            next().answer(Outcome.of(Kind.OVERLOADED, "full"));
            next().answer(done());
            assertDone(call);
        }
    }

    /** The clock may have picked the call up just before it ended. */
    @Test
    void rejectedCallIsNotSentToTheNextLeader() throws Exception {
        CompletableFuture<byte[]> call = propose(LONG);
        next().answer(Outcome.of(Kind.OVERLOADED, "full"));
        assertThatThrownBy(() -> call.get(10, TimeUnit.SECONDS)).cause().isInstanceOf(OverloadedException.class);

        leader.set("n3");
        ((Pending.Waiter) call).look(System.nanoTime());

        assertThat(sent).isEmpty();
    }

    /** The clock looks after calls beside the threads that bring answers. */
    @Test
    void what_ends_as_not_applied_is_sent_to_nobody_at_that_moment_or_later() throws Exception {
        AtomicReference<Pending.@Nullable Waiter> lookedAfter = new AtomicReference<>();
        AtomicBoolean over = new AtomicBoolean();
        Thread looking = new Thread(() -> {
            while (!over.get()) {
                Pending.Waiter call = lookedAfter.get();
                if (call != null) {
                    call.look(System.nanoTime());
                }
            }
        });
        looking.start();
        Set<String> refused = new HashSet<>();
        try {
            for (int i = 0; i < TestRounds.of(300, 3_000); i++) {
                CompletableFuture<byte[]> call = propose(LONG);
                lookedAfter.set((Pending.Waiter) call);
                String id = "";
                while (!call.isDone()) {
                    Sent copy = next();
                    id = copy.id();
                    assertThat(refused).doesNotContain(id);
                    copy.answer(Outcome.of(Kind.OVERLOADED, "full"));
                }
                refused.add(id);
            }
        } finally {
            over.set(true);
            looking.join();
        }
        assertThat(sent).isEmpty();
    }

    @Test
    void what_no_leader_took_by_the_deadline_is_surely_not_applied() {
        leader.set(null);
        CompletableFuture<byte[]> call = propose(Duration.ofMillis(200));
        assertThatThrownBy(() -> call.get(10, TimeUnit.SECONDS))
                .cause()
                .isInstanceOf(NoLeaderException.class)
                .hasMessageContaining("no leader is known");
        assertThat(sent).isEmpty();
    }

    @Test
    void without_a_majority_only_what_is_surely_in_no_log_is_refused_before_the_deadline() throws Exception {
        CompletableFuture<byte[]> onItsWay = propose(LONG);
        Sent lost = next();
        leader.set(null);
        lost.fail(CallFailure.Kind.UNKNOWN);
        CompletableFuture<byte[]> waiting = propose(LONG);
        assertThat(waiting).as("an election").isNotDone();

        lostMajority.look(false);

        assertThatThrownBy(() -> waiting.get(10, TimeUnit.SECONDS))
                .cause()
                .isInstanceOf(NoLeaderException.class)
                .hasMessageContaining("reaches no majority");
        leader.set("n2");
        next().answer(done());
        assertDone(onItsWay);
    }

    @Test
    void a_leader_that_never_answers_leaves_it_unknown_and_asking_later_names_the_same_command() throws Exception {
        CompletableFuture<byte[]> call = propose(Duration.ofMillis(200));
        Sent first = next();
        Throwable told = call.handle((result, failure) -> failure).get(10, TimeUnit.SECONDS);
        assertThat(told).isInstanceOf(OutcomeUnknownException.class).hasMessageContaining("n2 has not answered yet");
        String id = ((OutcomeUnknownException) told).commandId();
        assertThat(id).isEqualTo(first.id());

        CompletableFuture<byte[]> resolved = calls.resolve(CommandId.parse(id), LONG);
        Sent question = next();
        assertThat(question.id()).isEqualTo(id);
        assertThat(question.entry.hasCommand()).isFalse();
        question.answer(done());
        assertDone(resolved);

        propose(LONG);
        assertThat(next().entry.getTag())
                .as("of a session whose outcomes may be forgotten")
                .isNotEqualTo(first.entry.getTag());
    }

    /** The question stands for a command that may well be in the log. */
    @Test
    void a_question_that_is_refused_or_comes_too_late_does_not_say_that_the_command_was_not_applied() throws Exception {
        CommandId asked = CommandId.parse("7-1-1");
        CompletableFuture<byte[]> tooLate = calls.resolve(asked, LONG);
        next().answer(Outcome.of(Kind.FORGOTTEN));
        assertThatThrownBy(() -> tooLate.get(10, TimeUnit.SECONDS)).cause().isInstanceOf(OutcomeUnknownException.class);

        CompletableFuture<byte[]> refused = calls.resolve(asked, LONG);
        next().answer(Outcome.of(Kind.OVERLOADED, "full"));
        next().answer(done());
        assertDone(refused);
    }

    @Test
    void what_waits_for_a_leader_goes_to_it_as_soon_as_there_is_one() throws Exception {
        leader.set(null);
        CompletableFuture<byte[]> call = propose(LONG);
        leader.set("n2");
        next().answer(done());
        assertDone(call);
    }

    @Test
    void a_new_leader_gets_what_the_former_one_does_not_answer_also_if_it_cannot_take_it_at_first() throws Exception {
        CompletableFuture<byte[]> call = propose(LONG);
        Sent toFormer = next();
        leader.set("n3");
        Sent first = next();
        assertThat(first.to).isEqualTo("n3");
        first.answer(Outcome.of(Kind.NOT_TAKEN, "does not lead yet"));
        Sent second = next();
        assertThat(second.to).isEqualTo("n3");
        assertThat(second.id()).isEqualTo(toFormer.id());
        second.answer(done());
        assertDone(call);
    }

    @Test
    void a_former_leader_is_still_believed_and_its_answer_is_the_only_one() throws Exception {
        CompletableFuture<byte[]> call = propose(LONG);
        Sent toFormer = next();
        leader.set("n3");
        Sent toNext = next();
        toFormer.answer(done());
        assertDone(call);
        toNext.answer(Outcome.of(Kind.FORGOTTEN));
        assertDone(call);
        assertThat(sent.poll(100, TimeUnit.MILLISECONDS)).isNull();
    }

    @Test
    void this_member_takes_the_command_itself_if_it_leads() throws Exception {
        leader.set("n1");
        Entry entry = Entry.parseFrom(propose(LONG).get(10, TimeUnit.SECONDS));
        assertThat(entry.getCommand().toByteArray()).containsExactly(1);
        assertThat(entry.getProposer()).isEqualTo("n1");
        assertThat(entry.getSince()).isEqualTo(7);
    }

    @Test
    void a_command_of_a_forgotten_session_gets_another_name_unless_a_copy_may_have_been_applied() throws Exception {
        CompletableFuture<byte[]> call = propose(LONG);
        Sent first = next();
        first.answer(Outcome.of(Kind.FORGOTTEN));
        Sent renamed = next();
        assertThat(renamed.entry.getTag()).isNotEqualTo(first.entry.getTag());
        renamed.answer(done());
        assertDone(call);

        CompletableFuture<byte[]> lost = propose(LONG);
        next().fail(CallFailure.Kind.UNKNOWN);
        next().answer(Outcome.of(Kind.FORGOTTEN));
        assertThatThrownBy(() -> lost.get(10, TimeUnit.SECONDS)).cause().isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void a_caller_may_reuse_its_array_while_the_command_is_in_flight() throws Exception {
        byte[] buffer = {1};
        CompletableFuture<byte[]> call = calls.propose(buffer, null, LONG);
        buffer[0] = 2;

        next().answer(Outcome.of(Kind.FORGOTTEN));
        Sent renamed = next();

        assertThat(renamed.entry.getCommand().toByteArray()).containsExactly(1);
        renamed.answer(done());
        assertDone(call);
    }

    @Test
    void a_caller_that_cancels_learns_what_is_certain_by_then() throws Exception {
        CompletableFuture<byte[]> onItsWay = propose(LONG);
        next();
        onItsWay.cancel(true);
        assertThatThrownBy(onItsWay::join).cause().isInstanceOf(OutcomeUnknownException.class);

        leader.set(null);
        CompletableFuture<byte[]> waiting = propose(LONG);
        waiting.cancel(true);
        assertThatThrownBy(waiting::join).cause().isInstanceOf(NoLeaderException.class);
    }

    @Test
    void a_member_that_stops_ends_what_waits_and_takes_nothing_more() throws Exception {
        CompletableFuture<byte[]> onItsWay = propose(LONG);
        next();
        leader.set(null);
        CompletableFuture<byte[]> waiting = propose(LONG);

        pending.stop("it was closed");

        assertThatThrownBy(onItsWay::join).cause().isInstanceOf(OutcomeUnknownException.class);
        assertThatThrownBy(waiting::join).cause().isInstanceOf(NodeStoppedException.class);
        assertThatThrownBy(() -> propose(LONG).join()).cause().isInstanceOf(NodeStoppedException.class);
        failStop.end();
        assertThatThrownBy(() -> propose(LONG).join()).cause().isInstanceOf(NodeStoppedException.class);
    }

    @Test
    void one_more_than_the_limit_is_refused_and_taken_once_another_has_ended() throws Exception {
        Calls limited = calls(settings().maxPendingProposals(3));
        for (int i = 0; i < 3; i++) {
            limited.propose(new byte[1], null, LONG);
        }
        assertThatThrownBy(() -> limited.propose(new byte[1], null, LONG).join())
                .cause()
                .isInstanceOf(OverloadedException.class)
                .hasMessageContaining("3 of at most 3");
        for (int i = 0; i < 3; i++) {
            next().answer(done());
        }

        assertThat(limited.propose(new byte[1], null, LONG)).isNotDone();
        assertThat(next().entry)
                .as("the one that was refused is answered as well")
                .satisfies(entry -> assertThat(entry.getAnsweredBelow()).isEqualTo(entry.getSequence()));
    }

    @Test
    void more_bytes_than_the_limit_are_refused_and_taken_once_others_have_ended() throws Exception {
        Calls limited = calls(settings().maxPendingBytes(1_000).maxProposalSize(900));
        limited.propose(new byte[600], null, LONG);
        assertThatThrownBy(() -> limited.propose(new byte[401], null, LONG).join())
                .cause()
                .isInstanceOf(OverloadedException.class)
                .hasMessageContaining("600 bytes of at most 1000");
        assertThat(limited.propose(new byte[400], null, LONG)).isNotDone();

        next().answer(done());

        assertThat(limited.propose(new byte[401], null, LONG)).isNotDone();
    }

    @Test
    void a_command_that_is_too_large_is_refused_where_it_is_proposed_and_by_the_leader() throws Exception {
        Calls limited = calls(settings().maxProposalSize(900));
        assertThatThrownBy(() -> limited.propose(new byte[901], null, LONG).join())
                .cause()
                .isInstanceOf(ProposalTooLargeException.class);
        assertThat(sent).isEmpty();
        limited.propose(new byte[900], null, LONG);
        ByteString largest = next().entry.toByteString();

        assertThat(received(limited, largest).kind()).isEqualTo(Kind.RESULT);
        assertThat(received(limited, ByteString.copyFrom(new byte[901 + ForwardedCalls.ENTRY_OVERHEAD]))
                        .kind())
                .isEqualTo(Kind.TOO_LARGE);
        failStop.end();
        assertThat(received(limited, largest).kind()).isEqualTo(Kind.NOT_TAKEN);
    }

    private static Outcome received(Calls leading, ByteString entry) throws Exception {
        CompletableFuture<ByteString> answer = new CompletableFuture<>();
        leading.forwarded().receive(entry, new MemberTransport.Responder() {
            @Override
            public void answer(ByteString payload) {
                answer.complete(payload);
            }

            @Override
            public void refuse(String reason) {
                answer.completeExceptionally(new AssertionError(reason));
            }
        });
        return Outcome.parse(answer.get(10, TimeUnit.SECONDS));
    }

    @Test
    void a_command_ends_in_one_of_its_fates_whatever_the_leader_answers() {
        Fuzz.target(
                        "proposal answers",
                        done().toBytes().toByteArray(),
                        Outcome.of(Kind.UNKNOWN, "the leader stepped down")
                                .toBytes()
                                .toByteArray(),
                        Outcome.of(Kind.OVERLOADED, "full").toBytes().toByteArray(),
                        Outcome.of(Kind.TOO_LARGE, "large").toBytes().toByteArray())
                .oneOf(20)
                .run(bytes -> {
                    CompletableFuture<byte[]> call = propose(LONG);
                    Sent first = next();
                    answers.add(done());
                    first.callback.complete(ByteString.copyFrom(bytes), null);
                    Throwable failure = call.handle((result, thrown) -> thrown).get(25, TimeUnit.SECONDS);
                    answers.clear();
                    if (failure != null) {
                        assertThat(failure)
                                .isInstanceOfAny(OutcomeUnknownException.class, ProposalRejectedException.class);
                    }
                });
    }

    /** The other thread ends the call at the first moment at which it has no open attempt. */
    @Test
    void resultThatRacesWithTheEndOfItsCallIsNeverReportedAsNotApplied() throws Exception {
        AtomicReference<Pending.@Nullable Waiter> looked = new AtomicReference<>();
        Thread looking = new Thread(() -> {
            while (!Thread.currentThread().isInterrupted()) {
                Pending.Waiter call = looked.get();
                if (call != null) {
                    call.look(System.nanoTime());
                }
            }
        });
        looking.start();
        try {
            for (int i = 0; i < TestRounds.of(2_000, 20_000); i++) {
                lostMajority.look(true);
                CompletableFuture<byte[]> call = propose(LONG);
                Sent entry = next();
                lostMajority.look(false);
                looked.set((Pending.Waiter) call);

                entry.answer(done());

                assertDone(call);
            }
        } finally {
            looking.interrupt();
            looking.join();
        }
    }

    @Test
    void newLeaderGetsTheCallsInOrderAndBeforeNewOnes() throws Exception {
        List<Sent> toFormer = proposeAndTake(50);
        leader.set(null);
        toFormer.subList(20, 50).forEach(call -> call.answer(Outcome.of(Kind.NOT_TAKEN)));

        leader.set("n3");
        propose(LONG);

        for (long sequence = 1; sequence <= 51; sequence++) {
            Sent again = next();
            assertThat(again.to).isEqualTo("n3");
            assertThat(again.entry.getSequence()).isEqualTo(sequence);
            again.answer(done());
        }
    }

    @Test
    void callThatAlwaysFailsDoesNotStopLaterOnes() throws Exception {
        List<Consumer<Sent>> failures = List.of(
                call -> call.answer(Outcome.of(Kind.UNSUPPORTED_FOR_NOW)),
                call -> call.fail(CallFailure.Kind.NOT_SENT),
                call -> call.fail(CallFailure.Kind.REFUSED));
        for (Consumer<Sent> failure : failures) {
            CompletableFuture<byte[]> failing = propose(LONG);
            Sent first = next();
            failure.accept(first);

            CompletableFuture<byte[]> later = propose(LONG);
            Sent call = next();
            while (call.id().equals(first.id())) {
                failure.accept(call);
                call = next();
            }
            call.answer(done());

            assertDone(later);
            next().answer(done());
            assertDone(failing);
        }
    }

    @Test
    void onlyOrdinaryCommandsWaitForRoomInTheStream() throws Exception {
        List<Sent> open = proposeAndTake(Outbox.MAX_OPEN_CALLS);
        CompletableFuture<byte[]> impatient = propose(Duration.ofMillis(100));
        CompletableFuture<byte[]> patient = propose(LONG);

        calls.propose(new byte[1], null, false, true, LONG);
        assertThat(next().entry.getPriority()).isTrue();
        calls.appendEmpty();
        assertThat(next().entry.hasCommand()).isFalse();
        assertThatThrownBy(impatient::join).cause().isInstanceOf(OverloadedException.class);
        assertThat(sent).isEmpty();

        open.get(0).answer(done());
        next().answer(done());
        assertDone(patient);
    }

    @Test
    void commandThatWaitsForRoomIsUnknownAfterAnEarlierAttempt() throws Exception {
        CompletableFuture<byte[]> call = propose(LONG);
        next().fail(CallFailure.Kind.UNKNOWN);
        Sent second = next();
        proposeAndTake(Outbox.MAX_OPEN_CALLS - 1);
        propose(LONG);

        second.answer(Outcome.of(Kind.OVERLOADED));
        assertThat(next().id()).as("the next command has taken its room").isNotEqualTo(second.id());
        ((Pending.Waiter) call).look(System.nanoTime() + LONG.toNanos());

        assertThatThrownBy(call::join).cause().isInstanceOf(OutcomeUnknownException.class);
    }

    private List<Sent> proposeAndTake(int count) throws InterruptedException {
        List<Sent> taken = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            propose(LONG);
            taken.add(next());
        }
        return taken;
    }

    @Test
    void refusalForOverloadHasOneFrameButCanNameItsCaller() {
        answers.add(Outcome.of(Kind.OVERLOADED, "too late"));

        Throwable refusal = propose(LONG).handle((result, failure) -> failure).join();
        refusal.addSuppressed(new IllegalStateException("called from here"));

        assertThat(refusal).isInstanceOf(OverloadedException.class).hasMessageContaining("too late");
        assertThat(refusal.getStackTrace()).hasSize(1);
        assertThat(refusal.getSuppressed()).hasSize(1);
    }

    @Test
    @Tag("extended")
    void cheapCallsThatOvertakeAnImportDoNotPushItOutOfItsSession() {
        leader.set("n1");
        List<Entry> rows = new ArrayList<>();
        Map<Long, Integer> overtakingBySession = new HashMap<>();
        Calls onLeader = calls(settings(), (attempt, ended) -> {
            Entry entry = attempt.entry().fields();
            if (attempt.ofEffect()) {
                overtakingBySession.merge(entry.getTag(), 1, Integer::sum);
                ended.accept(Outcome.result(new byte[0]));
            } else {
                rows.add(entry);
            }
        });
        for (int i = 0; i < 10; i++) {
            assertThat(onLeader.propose(new byte[] {1}, null, Duration.ofHours(1)))
                    .isNotDone();
        }

        EffectCalls.mark(true);
        try {
            for (int i = 0; i < 150_000; i++) {
                assertThat(onLeader.propose(new byte[] {2}, null, Duration.ofHours(1)))
                        .isCompleted();
            }
        } finally {
            EffectCalls.mark(false);
        }

        assertThat(rows).hasSize(10);
        assertThat(overtakingBySession).hasSize(2);
        assertThat(overtakingBySession.get(rows.get(0).getTag())).isBetween(1, 50_000);
    }

    @Test
    @Tag("extended")
    void sessionThatWasRetiredForItsLeadEndsWithACallThatFreesItsOutcomes() {
        leader.set("n1");
        List<Entry> entries = new ArrayList<>();
        List<Runnable> answerToFirst = new ArrayList<>();
        Calls onLeader = calls(settings(), (attempt, ended) -> {
            entries.add(attempt.entry().fields());
            if (answerToFirst.isEmpty()) {
                answerToFirst.add(() -> ended.accept(Outcome.result(new byte[0])));
            } else {
                ended.accept(Outcome.result(new byte[0]));
            }
        });
        for (int i = 0; i < 60_000; i++) {
            var unused = onLeader.propose(new byte[] {1}, null, Duration.ofHours(1));
        }

        answerToFirst.get(0).run();
        assertThat(onLeader.propose(new byte[] {2}, null, Duration.ofHours(1))).isCompleted();
        assertThat(onLeader.propose(new byte[] {3}, null, Duration.ofHours(1))).isCompleted();

        Entry last = entries.get(60_000);
        assertThat(last.getTag()).isEqualTo(entries.get(0).getTag());
        assertThat(last.getAnsweredBelow()).isEqualTo(last.getSequence()).isGreaterThan(50_000);
        assertThat(entries.get(60_001).getTag()).isNotEqualTo(last.getTag());
    }

    @Test
    @Tag("extended")
    void refusedCallsDoNotRetireTheirSession() {
        assertThat(sessionsUsedBehindAWaitingCall(Kind.OVERLOADED)).isEqualTo(1);
    }

    @ParameterizedTest
    @Tag("extended")
    @EnumSource(names = {"KEYS_FULL", "KEY_REUSED", "RESOLVED", "SESSION_EXPIRED"})
    void rejectionsThatMembersKeepRetireTheirSession(Kind kept) {
        assertThat(sessionsUsedBehindAWaitingCall(kept)).isEqualTo(2);
    }

    private int sessionsUsedBehindAWaitingCall(Kind answerToLaterCalls) {
        leader.set("n1");
        Set<Long> sessions = new HashSet<>();
        Calls onLeader = calls(settings(), (attempt, ended) -> {
            if (!sessions.isEmpty()) {
                ended.accept(Outcome.of(answerToLaterCalls));
            }
            sessions.add(attempt.entry().fields().getTag());
        });
        assertThat(onLeader.propose(new byte[] {1}, null, Duration.ofHours(1))).isNotDone();
        for (int i = 0; i < 50_100; i++) {
            assertThat(onLeader.propose(new byte[] {2}, null, Duration.ofHours(1)))
                    .isCompletedExceptionally();
        }
        return sessions.size();
    }

    @Test
    @Tag("extended")
    void refusedCallsDoNotUseUpTheLastCallOfARetiredSession() {
        leader.set("n1");
        List<Entry> applied = new ArrayList<>();
        List<Runnable> answerToFirst = new ArrayList<>();
        AtomicBoolean refusing = new AtomicBoolean();
        Calls onLeader = calls(settings().maxPendingBytes(100), (attempt, ended) -> {
            if (refusing.get()) {
                ended.accept(Outcome.of(Kind.OVERLOADED));
                return;
            }
            applied.add(attempt.entry().fields());
            if (attempt.entry().fields().getCommand().byteAt(0) == 1) {
                answerToFirst.add(() -> ended.accept(Outcome.result(new byte[0])));
            } else {
                ended.accept(Outcome.result(new byte[0]));
            }
        });
        assertThat(onLeader.propose(new byte[] {1}, null, Duration.ofHours(1))).isNotDone();
        for (int i = 0; i < 60_000; i++) {
            assertThat(onLeader.propose(new byte[] {2}, null, Duration.ofHours(1)))
                    .isCompleted();
        }
        assertThat(onLeader.propose(new byte[] {1}, null, Duration.ofHours(1))).isNotDone();
        answerToFirst.get(0).run();

        // The member refuses the first of these calls, and the leader the second.
        assertThat(onLeader.propose(new byte[200], null, Duration.ofHours(1))).isCompletedExceptionally();
        refusing.set(true);
        assertThat(onLeader.propose(new byte[] {2}, null, Duration.ofHours(1))).isCompletedExceptionally();
        refusing.set(false);
        applied.subList(1, applied.size()).clear();
        assertThat(onLeader.propose(new byte[] {2}, null, Duration.ofHours(1))).isCompleted();
        assertThat(onLeader.propose(new byte[] {2}, null, Duration.ofHours(1))).isCompleted();

        Entry last = applied.get(1);
        assertThat(last.getTag()).isEqualTo(applied.get(0).getTag());
        assertThat(last.getAnsweredBelow()).isEqualTo(last.getSequence());
        assertThat(applied.get(2).getTag()).isNotEqualTo(last.getTag());
    }

    /** Answers what there is an answer for; the rest is up to the test. */
    private final class ScriptedTransport extends ConnectedTransport {

        @Override
        public void call(String peer, int kind, ByteString payload, Duration timeout, Callback callback) {
            assertThat(kind).isEqualTo(MemberCall.PROPOSE);
            Outcome answer = answers.poll();
            if (answer != null) {
                callback.complete(answer.toBytes(), null);
                return;
            }
            try {
                sent.add(new Sent(peer, Entry.parseFrom(payload), callback));
            } catch (com.google.protobuf.InvalidProtocolBufferException unreadable) {
                throw new AssertionError(unreadable);
            }
        }
    }
}
