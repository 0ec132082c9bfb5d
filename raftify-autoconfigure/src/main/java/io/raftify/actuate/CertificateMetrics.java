package io.raftify.actuate;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.raftify.tls.CertificateUse;
import io.raftify.tls.CertificateWatch;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The meter of the certificates in use. Internal to raftify. */
public final class CertificateMetrics {

    private CertificateMetrics() {}

    /** Registers one series for each use that is watched by now. */
    public static void register(CertificateWatch watch, MeterRegistry registry) {
        for (CertificateUse use : watch.uses()) {
            TimeGauge.builder(
                            "raftify.certificate.expiry", watch, TimeUnit.SECONDS, each -> seconds(each.timeLeft(use)))
                    .tag("use", use.name().toLowerCase(Locale.ROOT))
                    .description("Time until the first certificate or authority expires; negative afterwards")
                    .register(registry);
        }
    }

    private static double seconds(@Nullable Duration duration) {
        return duration == null ? Double.NaN : (double) duration.toSeconds();
    }
}
