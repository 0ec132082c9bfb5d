package io.raftify.replication.analysis;

import io.raftify.replication.analysis.Finding.Precedence;
import io.raftify.replication.analysis.Finding.Problem;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The calls for which the general text of their {@link Cause} would mislead. They change only how a finding is worded and where it is
 * listed. Whether there is a finding, its kind and its grade follow from the cause alone.
 */
@NullMarked
final class SpecialCall {

    /** A parameter of type {@code long} or {@code Duration} limits the wait. */
    private static final Pattern WAITS = Pattern.compile(
            "\\S+ (take\\w*|put\\w*|wait|await\\w*|acquire\\w*|park|join|get|exchange|arriveAndAwaitAdvance)"
                    + "\\((I|Ljava/lang/Object;)?\\)");

    private static final Pattern HANDS_WORK_ON = Pattern.compile("java/lang/Thread <init>"
            + "|\\S+ (execute|submit\\w*|invokeA(ll|ny)|schedule\\w*|start\\w*|\\w+Async|async|launch|thread)[($]");

    private static final Pattern SENDS_TO_CONNECTIONS =
            Pattern.compile("org/springframework/messaging/(core|simp)/\\w+ (convertAndSend(ToUser)?|send)\\("
                    + "|io/grpc/stub/\\w*StreamObserver on(Next|Error|Completed)\\(");

    private SpecialCall() {}

    /** @param detail see {@link Cause#problem} */
    static Problem problem(Cause cause, Site site, String detail) {
        Problem general = cause.problem(detail);
        if (!(site instanceof Call call)) {
            return general;
        }
        if (cause == Cause.THREADS && call.is(WAITS)) {
            return waiting(general);
        }
        if (cause == Cause.THREADS && call.is(HANDS_WORK_ON)) {
            return handingOn(general);
        }
        return cause == Cause.IO && call.is(SENDS_TO_CONNECTIONS) ? sending(general) : general;
    }

    private static Problem waiting(Problem general) {
        return new Problem(
                general.kind(),
                "waits for another thread (" + general.detail() + ")",
                general.detail(),
                "no other command runs meanwhile, so a wait that does not end stops all members, also after a restart.",
                "Let the command return at once, as a queue's poll() and offer() do. Let its caller wait instead, for example with"
                        + " StateWatch.until.",
                Precedence.WAIT);
    }

    private static Problem handingOn(Problem general) {
        return new Problem(
                general.kind(),
                general.what(),
                general.detail(),
                general.why()
                        + " The code that they run counts as a part of the command, so fix this first: other findings may go away.",
                general.remedy(),
                Precedence.HAND_OFF);
    }

    private static Problem sending(Problem general) {
        return new Problem(
                general.kind(),
                general.what(),
                general.detail(),
                "a replay sends it again, and a member that loads a snapshot does not send it.",
                "To reach this instance's own connections, such as browsers, call CommandContext.publish(event), and send from an"
                        + " @EventListener. Also listen for Resync, and then send the current state. An effect would reach only the"
                        + " leader's connections, so schedule a @LeaderEffect only for a broker or server that all members share.");
    }
}
