package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.advice;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.replication.NestedAtomicBeans.Books;
import io.raftify.replication.NestedAtomicBeans.Catching;
import io.raftify.replication.NestedAtomicBeans.Correct;
import io.raftify.replication.NestedAtomicBeans.Dropping;
import io.raftify.replication.NestedAtomicBeans.Orders;
import io.raftify.replication.NestedAtomicBeans.Pens;
import io.raftify.replication.NestedAtomicBeans.Plain;
import io.raftify.replication.NestedAtomicBeans.Reviewed;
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

/** A strict start succeeds, and names each pair of commands in which the inner, atomic one would not be rolled back. */
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class NestedAtomicTests {

    private static final Pattern PAIR = Pattern.compile("\\w+\\.\\w+\\(\\w*\\) inside \\w+\\.\\w+\\(\\w*\\)");
    private static final String MAKE_ATOMIC = "Declare the outer command with atomic = true";
    private static final String CHECK_FIRST = "check each item in a method that writes nothing, or send one command";
    private static final String ALL_ATOMIC = "raftify.proposal.atomic=true";

    @Test
    void plainCallersAreAdvisedToBecomeAtomic(CapturedOutput output) {
        assertThat(advice(context(Orders.class, Plain.class))).contains("NestedAtomicBeans.java:", MAKE_ATOMIC);

        assertThat(pairsIn(output)).containsExactlyInAnyOrderElementsOf(pairsOfAllCommands(Plain.class));
        assertThat(output).contains("[ATOMIC]").doesNotContain(CHECK_FIRST);
    }

    @Test
    void callersThatCatchAreAdvisedToCheckFirst(CapturedOutput output) {
        assertThat(advice(context(Orders.class, Catching.class))).contains(CHECK_FIRST);

        assertThat(pairsIn(output)).containsExactlyInAnyOrderElementsOf(pairsOfAllCommands(Catching.class));
        assertThat(output).doesNotContain(MAKE_ATOMIC);
    }

    @Test
    void aFutureWhoseFailureIsDroppedCountsAsACatch(CapturedOutput output) {
        context(Orders.class, Dropping.class, Correct.class).run(context -> {
            assertThat(context.getBean(Correct.class).returnedFuture("")).failsWithin(Duration.ofMinutes(1));
            assertThat(context.getBean(Orders.class).count()).isZero();
            context.getBean(Dropping.class).direct("");
            assertThat(context.getBean(Orders.class).count()).isEqualTo(1);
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
        assertThat(advice(context(Orders.class, Correct.class))).isEmpty();
        assertThat(output).doesNotContain("were not checked");
    }

    @Test
    void thePropertyCountsForCallersButNotForCallees(CapturedOutput output) {
        advice(context(Orders.class, Plain.class, Correct.class, Catching.class).withPropertyValues(ALL_ATOMIC));

        assertThat(pairsIn(output)).containsExactlyInAnyOrderElementsOf(pairsOfAllCommands(Catching.class));
    }

    @Test
    void aReviewSilencesOnlyTheCallsThatPassIt(CapturedOutput output) {
        advice(context(Orders.class, Reviewed.class));

        assertThat(pairsIn(output)).containsExactly("Orders.place(String) inside Reviewed.unreviewed(String)");
    }

    @Test
    void aCallOnThisCountsWithTheDeclarationOfItsOwnBean(CapturedOutput output) {
        advice(context().withBean("books", Books.class).withBean("pens", Pens.class));

        assertThat(pairsIn(output))
                .containsExactlyInAnyOrder(
                        "Books.save(String) inside Books.move(int)",
                        "Books.delete(int) inside Books.move(int)",
                        "Pens.delete(int) inside Pens.move(int)");
    }

    @Test
    void onlyTheCallersWithAdviceKeepTheRow() {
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
            context.getBean(Catching.class).direct("");
            assertThat(orders.count()).isEqualTo(2);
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
