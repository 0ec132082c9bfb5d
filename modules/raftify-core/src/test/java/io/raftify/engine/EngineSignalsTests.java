package io.raftify.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.core.NodeImpl;
import java.lang.invoke.MethodHandles;
import java.math.BigInteger;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.jfr.consumer.RecordingStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class EngineSignalsTests {

    private static final String SAMPLE = "jdk.ExecutionSample";

    /** HotSpot suspends a thread for a sample with SIGUSR2, which the original engine takes over. */
    @Test
    void flightRecorderSamplesAProcessThatHasLoadedTheEngine() throws IllegalAccessException {
        MethodHandles.lookup().ensureInitialized(NodeImpl.class);
        AtomicBoolean sampled = new AtomicBoolean();

        try (RecordingStream recording = new RecordingStream()) {
            recording.enable(SAMPLE).withPeriod(Duration.ofMillis(10));
            recording.onEvent(SAMPLE, event -> sampled.set(true));
            recording.startAsync();
            // Only a thread that runs Java code is sampled.
            long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
            BigInteger prime = BigInteger.TWO;
            while (!sampled.get() && System.nanoTime() - deadline < 0) {
                prime = prime.nextProbablePrime();
            }
        }

        assertThat(sampled).isTrue();
    }
}
