package io.raftify.transport.grpc;

import com.google.common.base.Throwables;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.raftify.transport.grpc.MemberTrust.UntrustedException;
import java.net.ConnectException;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Why a stream could not be opened, or ended. */
final class DialFailure extends Exception {

    private static final long serialVersionUID = 1;

    private static final Set<Code> REFUSALS = EnumSet.of(
            Code.FAILED_PRECONDITION,
            Code.PERMISSION_DENIED,
            Code.UNAUTHENTICATED,
            Code.INVALID_ARGUMENT,
            Code.UNIMPLEMENTED);

    private static final Pattern CLOSED =
            Pattern.compile("Network closed|Connection reset|Connection closed|ClosedChannel|Broken pipe");

    private static final String ALERT = "Received fatal alert: ";

    /** What the first bytes of a TLS alert look like in the words of the HTTP/2 codec. */
    private static final String TLS_IN_PLAIN_TEXT =
            "First received frame was not SETTINGS. Hex dump for first 5 bytes: 15";

    private final boolean refusal;

    private DialFailure(boolean refusal, String text) {
        super(text, null, false, false);
        this.refusal = refusal;
    }

    /** Whether somebody must change something; otherwise the peer is just not there, or not there yet. */
    boolean refusal() {
        return refusal;
    }

    String text() {
        return String.valueOf(getMessage());
    }

    static DialFailure unreachable(String text) {
        return new DialFailure(false, text);
    }

    static DialFailure refused(String text) {
        return new DialFailure(true, text);
    }

    static DialFailure of(Status status) {
        if (status.getCode() == Code.UNIMPLEMENTED) {
            return refused("what answers there is not a raftify member: " + describe(status));
        }
        String aboutTls = status.getCause() == null ? null : aboutTls(status.getCause());
        return aboutTls != null
                ? refused(aboutTls)
                : new DialFailure(REFUSALS.contains(status.getCode()), describe(status));
    }

    /** As {@link #of}, for a stream whose peer had not greeted yet. */
    static DialFailure beforeGreeting(Status status) {
        DialFailure failure = of(status);
        // A TLS server hangs up on plain text without a word, and its alert may be lost when it hangs up on a
        // certificate.
        return !failure.refusal() && CLOSED.matcher(failure.text()).find()
                ? unreachable("it closed the connection before it greeted (" + failure.text() + "); if that goes on,"
                        + " check that this is its Raft port and not its HTTP port. Otherwise its"
                        + " log says why: its certificates and this member's do not go together, or only one of both"
                        + " has an SSL bundle (raftify.transport.ssl.bundle)")
                : failure;
    }

    private static String describe(Status status) {
        Throwable cause = status.getCause();
        if (cause != null) {
            // Netty's own exception names the address, the JDK's inside it does not.
            Throwable root = cause instanceof ConnectException ? cause : Throwables.getRootCause(cause);
            String message = ForeignText.printable(root.getMessage());
            return message.isEmpty() ? root.getClass().getSimpleName() : message;
        }
        @Nullable String description = status.getDescription();
        return description == null || description.isEmpty()
                ? status.getCode().toString()
                : ForeignText.printable(description);
    }

    /** Says in a few words why two members could not agree on TLS, or null if the other side just went away. */
    static @Nullable String aboutTls(Throwable thrown) {
        @Nullable SSLException last = null;
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof UntrustedException) {
                return cause.getMessage();
            }
            String message = String.valueOf(cause.getMessage());
            if (cause instanceof NotSslRecordException) {
                return "what comes from there is not TLS; both sides need an SSL bundle"
                        + " (raftify.transport.ssl.bundle), or neither";
            }
            if (message.startsWith(TLS_IN_PLAIN_TEXT)) {
                return "it speaks TLS, and this member does not; both need an SSL bundle"
                        + " (raftify.transport.ssl.bundle), or neither";
            }
            if (message.contains("Empty client certificate chain")) {
                return "it presented no certificate";
            }
            int alert = message.indexOf(ALERT); // newer JDKs put the alert's name in front as well
            if (alert >= 0) {
                return alert(message.substring(alert + ALERT.length()));
            }
            if (cause instanceof SSLException ssl && !(cause instanceof SslHandshakeTimeoutException)) {
                last = ssl;
            }
        }
        return last == null
                ? null
                : "TLS failed: "
                        + ForeignText.printable(Throwables.getRootCause(last).getMessage());
    }

    private static String alert(String alert) {
        String words = ForeignText.printable(alert).toLowerCase(Locale.ROOT);
        return words.contains("certificate") || words.contains("unknown_ca") || words.contains("access_denied")
                ? "it refused this member's certificate (TLS alert " + words + "); its log says why"
                : "it broke the TLS handshake off (TLS alert " + words + "); its log says why";
    }
}
