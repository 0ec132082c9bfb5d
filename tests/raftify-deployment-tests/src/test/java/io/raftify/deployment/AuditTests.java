package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.deployment.Call.Verb;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AuditTests {

    private static final Call FIRST = call(Verb.PAY, "a", 0, "RETURNED 1 a:60");

    @Test
    void acceptsTrueAnswersAndEitherFateOfAnUnknownOutcome() {
        Call unknown = call(Verb.PAY, "b", 10, "UNKNOWN timeout");
        assertThat(audit(List.of("a:60"), FIRST, unknown, read(1), read(20, "a:60"))
                        .violations())
                .isEmpty();
        assertThat(audit(List.of("a:60", "b:60"), FIRST, unknown, read(20, "a:60"))
                        .violations())
                .isEmpty();
    }

    @Test
    void findsAnswersThatWereTakenBack() {
        assertViolation("acknowledged", audit(List.of(), FIRST));
        assertViolation("booked differently", audit(List.of("a:60:FEE"), FIRST));
        assertViolation("applied twice", audit(List.of("a:60", "a:60"), FIRST));
        assertViolation("never called", audit(List.of("a:60")));
        assertViolation("refused but", audit(List.of("a:60"), call(Verb.PAY, "a", 0, "THREW LIMIT")));
        assertViolation("read a state", audit(List.of("a:60"), FIRST, read(10, "a:60:FEE")));
    }

    @Test
    void findsReadsOfThePastAndOfTheFuture() {
        assertViolation("not linearizable", audit(List.of("a:60"), FIRST, read(10)));
        assertViolation("not linearizable", audit(List.of("a:60"), FIRST, read(-10, "a:60")));
    }

    @Test
    void findsOneWrongAnswerAmongManyOverlappingCalls() {
        List<String> lines = new ArrayList<>();
        List<Call> calls = new ArrayList<>();
        for (int number = 1; number <= 1_000; number++) {
            lines.add("p" + number + ":60");
            calls.add(call(Verb.PAY, "p" + number, number, "RETURNED " + number + " p" + number + ":60"));
        }
        Collections.reverse(calls);
        // Payment 500 ends at 505.
        String[] before500 = lines.subList(0, 499).toArray(String[]::new);
        Audit audit = new Audit(calls, Map.of(Book.PAYMENTS, lines));

        calls.add(read(505, before500));
        assertThat(audit.violations()).isEmpty();

        calls.add(read(506, before500));
        assertThat(audit.violations()).singleElement().asString().startsWith("not linearizable");
    }

    @Test
    void findsARuleThatStopsApplyingUnlessTheCallsOverlap() {
        Call refused = call(Verb.PAY, "b", 10, "THREW LIMIT");
        List<String> lines = List.of("a:60", "c:60");
        assertThat(audit(lines, FIRST, refused, call(Verb.PAY, "c", 11, "RETURNED 2 c:60"))
                        .periods(Edit.LIMIT))
                .containsExactly(false, true);
        assertThat(audit(lines, FIRST, refused, call(Verb.PAY, "c", 20, "RETURNED 2 c:60"))
                        .periods(Edit.LIMIT))
                .containsExactly(false, true, false);
    }

    private static void assertViolation(String start, Audit audit) {
        assertThat(audit.violations()).anyMatch(violation -> violation.startsWith(start));
    }

    private static Audit audit(List<String> payments, Call... calls) {
        return new Audit(List.of(calls), Map.of(Book.PAYMENTS, payments));
    }

    private static Call read(long start, String... lines) {
        return call(
                Verb.READ,
                "",
                start,
                "RETURNED " + lines.length + " " + List.of(lines).hashCode());
    }

    private static Call call(Verb verb, String id, long start, String answer) {
        return new Call("n1", verb, Book.PAYMENTS, id, 60, start, start + 5, false, Answer.parse(answer));
    }
}
