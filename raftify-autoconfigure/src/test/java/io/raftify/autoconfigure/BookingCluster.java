package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.autoconfigure.Booking.Book;
import io.raftify.autoconfigure.Booking.Faults;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;

/** {@link Members} that run {@link Booking}. A payment books 80, and the fee of the deciding build. */
@NullMarked
final class BookingCluster implements AutoCloseable {

    static final Duration DEADLINE = Duration.ofSeconds(60);
    static final ConditionFactory PATIENTLY = await().atMost(DEADLINE).pollDelay(Duration.ZERO);

    static final String HARMLESS = "raftify.deployment.revision=harmless";
    static final String NEW_FEE = "fee=8";
    static final String NEW_REVISION = "raftify.deployment.revision=new";

    final Members members;

    /** Starts the members, and lets their build decide a first payment. */
    BookingCluster(int size, Path directory, String... properties) {
        members = new Members(size, directory, Booking.class, properties).start();
        pay("n1", "opening");
    }

    /** Repeats a call until it gets an answer, and returns that first answer. */
    static <T> T answer(Callable<T> call) {
        return PATIENTLY.ignoreExceptionsInstanceOf(RaftException.class).until(call, first -> true);
    }

    long pay(String id, String order) {
        return answer(() -> book(id).pay(order, 80));
    }

    void assertTotalEverywhere(long total) {
        members.ids().forEach(id -> assertThat(answer(book(id)::total)).as(id).isEqualTo(total));
    }

    /** Stops a member gracefully, and starts it with these properties. */
    void redeploy(String id, String... properties) {
        members.stop(id);
        members.with(id, List.of(properties));
        members.start(id);
    }

    void startAll(List<String> ids, String... properties) {
        ids.forEach(id -> members.with(id, List.of(properties)));
        members.startOnly(ids.toArray(String[]::new));
    }

    /** Starts a query that keeps the member from applying commands until {@link Faults#end}. */
    FutureTask<Long> beginReport(String id) throws InterruptedException {
        FutureTask<Long> report = new FutureTask<>(book(id)::report);
        new Thread(report).start();
        assertThat(faults(id).reportBegun.await(1, TimeUnit.MINUTES)).isTrue();
        return report;
    }

    private boolean decides(String id) {
        String build = node(id).deployment().builds().get(id);
        return build != null && build.equals(node(id).deployment().deciding());
    }

    void awaitDecision(String id) {
        PATIENTLY.untilAsserted(
                () -> assertThat(decides(id)).as("%s", node(id).deployment()).isTrue());
    }

    RaftNode node(String id) {
        return members.bean(id, RaftNode.class);
    }

    Book book(String id) {
        return members.bean(id, Book.class);
    }

    Faults faults(String id) {
        return members.bean(id, Faults.class);
    }

    @Override
    public void close() {
        members.ids().forEach(id -> faults(id).end());
        members.close();
    }
}
