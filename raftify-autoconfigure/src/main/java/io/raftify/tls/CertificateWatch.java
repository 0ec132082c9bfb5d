package io.raftify.tls;

import io.raftify.internal.DaemonThreads;
import io.raftify.seam.InternalNode;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reports certificates that expire soon or are not valid. Open connections hide such a certificate until a restart closes them.
 * Thread-safe.
 *
 * <p>A trust store may keep an expired or future authority beside a valid one. Only a member or client whose own certificate comes from
 * that authority reports it. On the Raft port, the same holds for an authority that expires soon. The gRPC service and clients always
 * report such an authority, because the other side may need it.
 */
public final class CertificateWatch implements AutoCloseable {

    /** The name of the warning, and of a client's health detail. */
    public static final String WARNING = "certificateExpiring";

    private static final Logger log = LoggerFactory.getLogger(CertificateWatch.class);
    private static final int MAX_NAMED = 5;

    private final Duration threshold;
    private final Clock clock;
    private final Map<CertificateUse, Supplier<Certificates>> sources = new ConcurrentSkipListMap<>();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("raftify-certificates"));
    private List<String> logged = List.of();

    /**
     * @param invalid whether the certificate has expired, or is not valid yet
     * @param due false in the first three quarters of its lifetime. A short-lived certificate is always about to expire, and its
     *     issuer renews it within that time
     */
    private record Problem(String text, boolean invalid, boolean due) {}

    /** Creates a watch that reports a certificate once it has less time left than the threshold. */
    public CertificateWatch(Duration threshold, Clock clock) {
        this.threshold = threshold;
        this.clock = clock;
    }

    /** Watches whatever certificates the source returns at the time, and logs their problems at once. Call it once for each use. */
    public void watch(CertificateUse use, Supplier<Certificates> inUse) {
        if (sources.isEmpty()) {
            var unused = timer.scheduleWithFixedDelay(this::logChanges, 1, 1, TimeUnit.MINUTES);
        }
        sources.put(use, inUse);
        logChanges();
    }

    /** Shows the problems in the member's warnings. */
    public void reportTo(InternalNode node) {
        node.addWarning(WARNING, () -> describe(Problem::due));
        node.addNotice(WARNING, () -> describe(problem -> !problem.due()));
    }

    /** Describes the problems; null if there are none. */
    public @Nullable String warning() {
        return describe(problem -> true);
    }

    /** The uses that are watched. */
    public Set<CertificateUse> uses() {
        return Set.copyOf(sources.keySet());
    }

    /** The time until the first certificate of a use expires, which is negative afterwards; null if there is no certificate. */
    public @Nullable Duration timeLeft(CertificateUse use) {
        List<X509Certificate> certificates = byExpiry(use);
        return certificates.isEmpty() ? null : Duration.between(clock.instant(), Certificates.end(certificates.get(0)));
    }

    private List<X509Certificate> byExpiry(CertificateUse use) {
        return sources.getOrDefault(use, () -> Certificates.NONE).get().neededAt(clock.instant()).stream()
                .sorted(Comparator.comparing(Certificates::end))
                .toList();
    }

    private @Nullable String describe(Predicate<Problem> wanted) {
        String text = problems().stream()
                .filter(wanted)
                .limit(MAX_NAMED)
                .map(Problem::text)
                .collect(Collectors.joining(" "));
        return text.isEmpty() ? null : text;
    }

    private List<Problem> problems() {
        return sources.keySet().stream()
                .flatMap(use -> byExpiry(use).stream().map(certificate -> problemOf(use, certificate)))
                .filter(Objects::nonNull)
                .toList();
    }

    private @Nullable Problem problemOf(CertificateUse use, X509Certificate certificate) {
        Instant now = clock.instant();
        Instant begin = Certificates.begin(certificate);
        Instant end = Certificates.end(certificate);
        Duration left = Duration.between(now, end);
        String subject = (certificate.getBasicConstraints() < 0 ? "The certificate '" : "The authority '")
                + certificate.getSubjectX500Principal().getName() + "' for " + use.connections;
        String renewal = " Renew it, or remove it if nothing needs it. Then " + use.afterRenewal + ".";
        if (now.isBefore(begin)) {
            return new Problem(
                    subject + " is not valid until " + begin + ", so new connections can fail."
                            + " Check the clock of this machine, or use a certificate that is valid now.",
                    true,
                    true);
        }
        if (left.isNegative()) {
            return new Problem(subject + " expired at " + end + ", so new connections can fail." + renewal, true, true);
        }
        if (left.compareTo(threshold) >= 0) {
            return null;
        }
        boolean due = left.compareTo(Duration.between(begin, end).dividedBy(4)) < 0;
        String days = left.toDays() < 2 ? "less than two days" : left.toDays() + " days";
        return new Problem(subject + " expires in " + days + ", at " + end + "." + renewal, false, due);
    }

    /** The text of a problem includes the days that are left, so the log repeats it daily. */
    private synchronized void logChanges() {
        try {
            List<String> current = new ArrayList<>();
            for (Problem problem : problems()) {
                current.add(problem.text());
                if (!logged.contains(problem.text())) {
                    log.atLevel(problem.invalid() ? Level.ERROR : Level.WARN).log("{}", problem.text());
                }
            }
            logged = current;
        } catch (RuntimeException unreadable) {
            log.debug("The certificates cannot be read. Whatever uses them reports the cause", unreadable);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
