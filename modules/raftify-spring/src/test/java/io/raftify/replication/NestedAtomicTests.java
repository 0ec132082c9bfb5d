package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.warning;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.replication.NestedAtomicBeans.Books;
import io.raftify.replication.NestedAtomicBeans.BoxOffice;
import io.raftify.replication.NestedAtomicBeans.CarelessSeats;
import io.raftify.replication.NestedAtomicBeans.Catching;
import io.raftify.replication.NestedAtomicBeans.Correct;
import io.raftify.replication.NestedAtomicBeans.Dropping;
import io.raftify.replication.NestedAtomicBeans.Logins;
import io.raftify.replication.NestedAtomicBeans.Orders;
import io.raftify.replication.NestedAtomicBeans.Pens;
import io.raftify.replication.NestedAtomicBeans.Plain;
import io.raftify.replication.NestedAtomicBeans.Reviewed;
import io.raftify.replication.NestedAtomicBeans.Seats;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A strict start succeeds, and names each pair of commands whose outcome would not be what the inner one declares. */
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class NestedAtomicTests {

    private static final Pattern PAIR = Pattern.compile("\\w+\\.\\w+\\(\\w*\\) inside \\w+\\.\\w+\\(\\w*\\)");
    private static final String MAKE_ATOMIC = "Remove atomic = false from the outer command";
    private static final String CHECK_FIRST = "Let the inner command make all checks before its first write";

    @Test
    void callersThatKeepChangesAreAdvisedToBecomeAtomic(CapturedOutput output) {
        assertThat(warning(context(Orders.class, Plain.class))).contains("NestedAtomicBeans.java:", MAKE_ATOMIC);

        assertThat(pairsIn(output)).containsExactlyInAnyOrderElementsOf(pairsOfAllCommands(Plain.class));
        assertThat(output).contains("[ATOMIC]").doesNotContain(CHECK_FIRST);
    }

    @Test
    void callersThatCatchAreAdvisedToCheckFirst(CapturedOutput output) {
        assertThat(warning(context(Orders.class, Catching.class))).contains(CHECK_FIRST);

        assertThat(pairsIn(output)).containsExactlyInAnyOrderElementsOf(pairsOfAllCommands(Catching.class));
        assertThat(output).doesNotContain(MAKE_ATOMIC);
    }

    @Test
    void aFutureWhoseFailureIsDroppedCountsAsACatch(CapturedOutput output) {
        context(Orders.class, Dropping.class, Correct.class).run(context -> {
            assertThat(context.getBean(Correct.class).returnedFuture("")).failsWithin(Duration.ofMinutes(1));
            assertThat(context.getBean(Orders.class).count()).isZero();
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> context.getBean(Dropping.class).direct(""));
            assertThat(context.getBean(Orders.class).count()).isZero();
        });

        assertThat(pairsIn(output))
                .containsExactlyInAnyOrder(
                        "Orders.reserve(String) inside Dropping.direct(String)",
                        "Orders.reserve(String) inside Dropping.reference(String)",
                        "Orders.reserve(String) inside Dropping.stage(String)",
                        "Orders.reserve(String) inside Dropping.recover(String)");
    }

    @Test
    void anExceptionThatLeavesAnAtomicCallerNeedsNoAdvice(CapturedOutput output) {
        assertThat(warning(context(Orders.class, Correct.class))).isEmpty();
        assertThat(output).doesNotContain("were not checked");
    }

    @Test
    void aCommandThatChecksFirstMayBeCaught(CapturedOutput output) {
        assertThat(warning(context(Seats.class, BoxOffice.class))).isEmpty();
        assertThat(output).doesNotContain("were not checked");

        context(Seats.class, BoxOffice.class).run(context -> {
            BoxOffice office = context.getBean(BoxOffice.class);
            assertThat(office.loop(List.of("ann", "bob"))).containsExactly("bob");
            assertThat(office.stream(List.of("ann", "", "ann", "bob"))).containsExactly("ann", "bob");
        });
    }

    @Test
    void aCatchOnThisMustNotTakeAnAccidentAfterAWrite(CapturedOutput output) {
        assertThat(warning(context(CarelessSeats.class))).contains("passes no proxy", "and then throw at");

        assertThat(pairsIn(output))
                .containsExactlyInAnyOrder(
                        "CarelessSeats.reserve(String) inside CarelessSeats.any(String)",
                        "CarelessSeats.reserve(String) inside CarelessSeats.overflow(String)");
    }

    @Test
    void anAtomicCommandMustNotCallOneThatKeepsItsChanges(CapturedOutput output) {
        assertThat(warning(context(Logins.class))).contains("Send the inner command on its own");

        assertThat(pairsIn(output))
                .containsExactlyInAnyOrder(
                        "Logins.check(String) inside Logins.atomic(String)",
                        "Logins.check(String) inside Logins.declared(String)");
    }

    @Test
    void aReviewSilencesOnlyTheCallsThatPassIt(CapturedOutput output) {
        warning(context(Orders.class, Reviewed.class));

        assertThat(pairsIn(output)).containsExactly("Orders.place(String) inside Reviewed.unreviewed(String)");
    }

    @Test
    void anInheritedCommandCountsWithTheMethodsOfItsOwnBean(CapturedOutput output) {
        warning(context().withBean("books", Books.class).withBean("pens", Pens.class));

        assertThat(pairsIn(output)).containsExactly("Books.save(String) inside Books.offer(String)");
    }

    @Test
    void onlyACallerThatKeepsItsChangesKeepsTheRow() {
        context(Orders.class, Plain.class, Correct.class, Catching.class).run(context -> {
            Orders orders = context.getBean(Orders.class);
            Correct correct = context.getBean(Correct.class);
            assertThatIllegalArgumentException().isThrownBy(() -> orders.place(""));
            assertThatIllegalArgumentException().isThrownBy(() -> correct.direct(""));
            assertThatIllegalStateException().isThrownBy(() -> correct.wrap(""));
            correct.checkFirst("");
            assertThat(orders.count()).isZero();

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> context.getBean(Plain.class).direct(""));
            assertThat(orders.count()).isEqualTo(1);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> context.getBean(Catching.class).direct(""));
            assertThat(orders.count()).isEqualTo(1);
        });
    }

    private static List<String> pairsIn(CapturedOutput output) {
        return PAIR.matcher(output.getAll()).results().map(MatchResult::group).toList();
    }

    private static List<String> pairsOfAllCommands(Class<?> bean) {
        return Stream.of(bean.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()))
                .map(method ->
                        "Orders.place(String) inside " + bean.getSimpleName() + "." + method.getName() + "(String)")
                .toList();
    }
}
