package io.raftify.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status.Code;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LibraryBean;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.Invocation;
import io.raftify.client.wire.TypedArguments;
import io.raftify.replication.CommandUpcaster;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.schema.WrittenForms;
import io.raftify.replication.model.Signatures;
import io.raftify.replication.outcome.OutcomeReader;
import io.raftify.replication.wire.CommandOutcome;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.MDC;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Mono;

/** Typed calls of clients whose version may differ from the member's. */
@NullMarked
@Tag("extended")
class TypedInvokeTests {

    private static final CborCommandCodec CODEC = new CborCommandCodec(new CborFormat());
    private static final List<String> traces = new CopyOnWriteArrayList<>();

    @SuppressWarnings("NullAway.Init")
    private static StreamMember member;

    @SuppressWarnings("NullAway.Init")
    private RawStream stream;

    @BeforeAll
    static void start(@TempDir Path directory) {
        member = StreamMember.start(directory, Beans.class);
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    /** One for each test, because a stream expires after two minutes. */
    @BeforeEach
    void open() {
        stream = member.open();
    }

    @AfterEach
    void close() {
        stream.close();
    }

    /** The signatures that clients have. */
    interface Client {
        long add(long amount);

        long balance();

        int small(long amount);

        int noted(NotedItem item);

        int plain(Item item);

        int pair(int amount, int factor);

        String text();
    }

    record Item(int amount) {}

    record NotedItem(int amount, @Nullable String note) {}

    static final class OverdrawnException extends RuntimeException {

        private static final long serialVersionUID = 1L;
        final long missing;

        OverdrawnException(long missing) {
            super("overdrawn");
            this.missing = missing;
        }
    }

    private static ReplicatedMethod signature(String method) {
        Method found = Objects.requireNonNull(ReflectionUtils.findMethod(Client.class, method, (Class<?>[]) null));
        return Signatures.ofQuery("client", Client.class, found);
    }

    private static Invocation.Builder call(String name, int version, String method, Object... arguments) {
        ReplicatedMethod signature = signature(method);
        return Invocation.newBuilder()
                .setName(name)
                .setTyped(TypedArguments.newBuilder()
                        .setCodec(CODEC.id())
                        .setVersion(version)
                        .setForm(WrittenForms.hash(WrittenForms.ofArguments(signature.argumentTypes())))
                        .setPayload(ByteString.copyFrom(CODEC.encodeCall(signature, arguments))));
    }

    private static Invocation.Builder query(String name, String method, Object... arguments) {
        return call(name, 1, method, arguments).setQuery(true);
    }

    private static CommandOutcome outcome(Answer answer) throws InvalidProtocolBufferException {
        assertThat(answer.hasOutcome()).as("%s", answer).isTrue();
        return CommandOutcome.parseFrom(answer.getOutcome());
    }

    private static @Nullable Object value(String method, Answer answer) throws Exception {
        return new OutcomeReader(new Codecs(CODEC, List.of())).value(signature(method), outcome(answer), null);
    }

    private void assertFails(Invocation.Builder call, Code code, String type, String message) {
        Answer answer = stream.ask(call);
        assertThat(answer.getFailure().getCode()).as("%s", answer).isEqualTo(code.value());
        assertThat(answer.getFailure().getType()).isEqualTo(type);
        assertThat(answer.getFailure().getMessage()).contains(message).doesNotContain("data directory");
    }

    private void assertUnsupported(Invocation.Builder call, String message) {
        assertFails(call, Code.ABORTED, "UnsupportedCommandException", message);
    }

    @Test
    void everyFormOfResultIsAppliedOnceAndAnswered() throws Exception {
        for (String name : List.of("add", "addLater", "addMono", "addAdvised", "addAdvisedLater")) {
            long before = (Long) Objects.requireNonNull(value("balance", stream.ask(query("bank.balance", "balance"))));

            Answer first = stream.ask(call(name, 1, "add", 2L).setKey("k"));
            Answer retry = stream.ask(call(name, 1, "add", 2L).setKey("k"));

            assertThat(value("add", first)).as(name).isEqualTo(before + 2).isEqualTo(value("add", retry));
            for (String read : List.of("bank.balance", "bank.balanceLater", "bank.balanceAdvised")) {
                Answer answer = stream.ask(query(read, "balance"));
                assertThat(value("balance", answer)).isEqualTo(before + 2);
                assertThat(outcome(answer).getIndex())
                        .isGreaterThanOrEqualTo(outcome(first).getIndex())
                        .isPositive();
            }
        }
    }

    @Test
    void adviceSeesTheResultAndMayReplaceIt() throws Exception {
        assertThat(value("text", stream.ask(query("bank.textAdvised", "text")))).isEqualTo("advised text");
    }

    @Test
    void exceptionsKeepTheirFields() {
        for (Invocation.Builder call : List.of(
                call("add", 1, "add", -7L),
                call("addLater", 1, "add", -7L),
                call("addMono", 1, "add", -7L),
                call("addAdvised", 1, "add", -7L),
                query("bank.check", "add", -7L))) {
            Answer answer = stream.ask(call);
            assertThatExceptionOfType(OverdrawnException.class)
                    .isThrownBy(() -> value("add", answer))
                    .satisfies(thrown -> assertThat(thrown.missing).isEqualTo(7));
        }
    }

    @Test
    void argumentsOfAnotherVersionAreConvertedOnlyIfExact() throws Exception {
        assertThat(value("small", stream.ask(call("small", 1, "small", 5L)))).isEqualTo(5);
        assertThat(value("noted", stream.ask(call("item", 1, "noted", new NotedItem(5, null)))))
                .isEqualTo(5);

        assertUnsupported(call("small", 1, "small", 1L << 40), "Argument 1");
        assertUnsupported(call("item", 1, "noted", new NotedItem(5, "gift")), "Item.note");
        assertUnsupported(query("bank.amountOf", "noted", new NotedItem(5, "gift")), "Item.note");
        assertUnsupported(call("small", 1, "pair", 1, 2), "More than the 1 arguments");
    }

    @Test
    void anotherMemberMayKnowWhatThisOneDoesNot() {
        assertUnsupported(call("add", 2, "add", 1L), "calls version 2");
        assertUnsupported(call("steal", 1, "add", 1L), "no command 'steal'");
        assertUnsupported(query("bank.secret", "balance"), "no query 'bank.secret'");
        Invocation.Builder foreign = call("add", 1, "add", 1L);
        foreign.getTypedBuilder().setCodec("xml");
        assertUnsupported(foreign, "codec 'xml'");
    }

    @Test
    void malformedArgumentsAndUnserializableQueriesAreRejected() {
        Invocation.Builder malformed = call("add", 1, "add", 1L);
        malformed.getTypedBuilder().setPayload(ByteString.copyFromUtf8("?"));

        assertFails(malformed, Code.INVALID_ARGUMENT, "UnsupportedArgumentException", "add");
        assertFails(
                query("bank.anything", "text"), Code.INVALID_ARGUMENT, "UnsupportedArgumentException", "bank.anything");
    }

    @Test
    void timersAndLibraryBeansAreNotRemote() {
        List<String> closed = member.context().getBean(ReplicatedBeans.class).commands().stream()
                .filter(command ->
                        command.beanClass() != Bank.class || command.command().contains("expire"))
                .map(ReplicatedMethod::command)
                .toList();

        assertThat(closed).contains("library.count").anyMatch(name -> name.contains("expire"));
        for (String name : closed) {
            assertUnsupported(call(name, 1, "balance"), "no command");
        }
        assertFails(
                call("raftify.locks.apply", 1, "balance"),
                Code.INVALID_ARGUMENT,
                "UnsupportedArgumentException",
                "raftify.service.coordination=true");
    }

    @Test
    void aQueryIsAnsweredIfTheClusterNeverHadTheIndexThatTheClientSaw() throws Exception {
        stream.ask(call("add", 1, "add", 1L));

        Answer answer = stream.ask(query("bank.balance", "balance").setMinIndex(1_000_000));

        assertThat(outcome(answer).getIndex()).isBetween(1L, 999_999L);
    }

    @Test
    void theTraceOfTheClientReachesTheCommandAndNoOtherCall() {
        for (String name : List.of("add", "addAdvised")) {
            traces.clear();
            stream.ask(call(name, 1, "add", 1L).setTraceId("a".repeat(32)).setSpanId("b".repeat(16)));
            stream.ask(call(name, 1, "add", 1L).setTraceId("line\nbreak"));
            stream.ask(call(name, 1, "add", 1L));

            assertThat(traces).containsExactly("a".repeat(32) + " " + "b".repeat(16), "null null", "null null");
        }
    }

    @Test
    void aRetryThatReachesTheNextVersionGetsTheFirstOutcome(@TempDir Path directory) throws Exception {
        Invocation.Builder call = call("order", 1, "plain", new Item(3)).setKey("order 1");
        try (StreamMember first = StreamMember.start(directory, FirstOrders.class);
                RawStream old = first.open()) {
            assertThat(value("plain", old.ask(call))).isEqualTo(3);
        }
        try (StreamMember second = StreamMember.start(directory, Upgraded.class);
                RawStream old = second.open()) {
            Answer retry = old.ask(call);
            Answer next = old.ask(call.setKey("order 2"));

            assertThat(outcome(retry).getVersion()).isEqualTo(1);
            assertThat(value("plain", retry)).isEqualTo(3);
            assertThat(outcome(next).getVersion()).isEqualTo(2);
            assertThat(value("plain", next)).isEqualTo(6);
        }
    }

    static class Orders {

        @ReplicatedState
        private int total;

        @ReplicatedCommand("order")
        public int order(Item item) {
            total += item.amount();
            return total;
        }
    }

    static class NextOrders {

        @ReplicatedState
        private int total;

        @ReplicatedCommand(value = "order", version = 2)
        public long order(Item item, int times) {
            total += item.amount() * times;
            return total;
        }
    }

    static class FirstOrders {

        @Bean
        Orders orders() {
            return new Orders();
        }
    }

    static class Upgraded {

        @Bean
        NextOrders orders() {
            return new NextOrders();
        }

        @Bean
        CommandUpcaster once() {
            return new CommandUpcaster("order", 1, arguments -> arguments.add(1));
        }
    }

    static class Bank {

        @ReplicatedState
        private long balance;

        private long deposit(long amount) {
            traces.add(MDC.get("traceId") + " " + MDC.get("spanId"));
            balance += positive(amount);
            return balance;
        }

        private static long positive(long amount) {
            if (amount < 0) {
                throw new OverdrawnException(-amount);
            }
            return amount;
        }

        @ReplicatedCommand("add")
        public long add(CommandContext context, long amount) {
            return deposit(amount);
        }

        @ReplicatedCommand("addLater")
        public CompletableFuture<Long> addLater(long amount) {
            return CompletableFuture.completedFuture(deposit(amount));
        }

        @ReplicatedCommand("addMono")
        public Mono<Long> addMono(long amount) {
            return Mono.just(deposit(amount));
        }

        @ReplicatedCommand("addAdvised")
        public long addAdvised(long amount) {
            return deposit(amount);
        }

        @ReplicatedCommand("addAdvisedLater")
        public CompletableFuture<Long> addAdvisedLater(long amount) {
            return CompletableFuture.completedFuture(deposit(amount));
        }

        @ReplicatedCommand("small")
        public int small(int amount) {
            return amount;
        }

        @ReplicatedCommand("item")
        public int item(Item item) {
            return item.amount();
        }

        @ReplicatedTimer("expire")
        public void expire(String key, CommandContext context) {
            balance = 0;
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public long balance() {
            return balance;
        }

        @ReplicatedQuery
        public CompletableFuture<Long> balanceLater() {
            return CompletableFuture.completedFuture(balance);
        }

        @ReplicatedQuery
        public long balanceAdvised() {
            return balance;
        }

        @ReplicatedQuery
        public String textAdvised() {
            return "text";
        }

        @ReplicatedQuery
        public long check(long amount) {
            return positive(amount);
        }

        @ReplicatedQuery
        public int amountOf(Item item) {
            return item.amount();
        }

        @ReplicatedQuery
        public Object anything() {
            return "text";
        }
    }

    @LibraryBean
    static class Library {

        @ReplicatedState
        private long count;

        @ReplicatedCommand("library.count")
        public long count() {
            return ++count;
        }
    }

    static class Beans {

        @Bean
        Bank bank() {
            return new Bank();
        }

        @Bean
        Library library() {
            return new Library();
        }

        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static Advisor advice() {
            NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor((MethodInterceptor) call -> {
                Object result = call.proceed();
                return result instanceof String text ? "advised " + text : result;
            });
            advisor.setMappedName("*Advised*");
            advisor.setOrder(0);
            return advisor;
        }
    }
}
