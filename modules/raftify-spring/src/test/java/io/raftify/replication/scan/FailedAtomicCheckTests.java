package io.raftify.replication.scan;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.StreamedState;
import io.raftify.replication.analysis.Application;
import io.raftify.replication.analysis.Application.Atomicity;
import io.raftify.replication.analysis.ApplicationAnalysis;
import io.raftify.replication.analysis.ClassFiles;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.encoding.format.CborFormat;
import java.lang.reflect.Method;
import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The check of nested atomic commands can fail by itself, which must change nothing else. */
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class FailedAtomicCheckTests {

    @Test
    void theOtherChecksFinishAndNoCodeCountsAsUnread(CapturedOutput output) {
        context().run(context -> {
            Codecs codecs = new Codecs(new CborCommandCodec(new CborFormat()), List.of());
            Application.Bean bean = new Application.Bean(
                    Idle.class, new Idle(), new UnreadableAtomicity(), Map.of(), Set.of(), Set.of());
            ApplicationAnalysis analysis = new ApplicationAnalysis(new ClassFiles(), StreamedState.class);

            analysis.follow(new ContextObjects(context.getBeanFactory(), List.of(bean), codecs));

            assertThat(output).containsOnlyOnce("The calls of atomic commands were not checked");
            assertThat(analysis.unread()).isEmpty();
            assertThat(analysis.fieldsOfOtherCode()).isNotNull();
        });
    }

    static final class Idle {}

    /** The check of atomic commands is the first that reads the entries. */
    private static final class UnreadableAtomicity extends AbstractMap<Method, Atomicity> {

        private boolean hasFailed;

        @Override
        public Set<Method> keySet() {
            return Set.of();
        }

        @Override
        public Set<Map.Entry<Method, Atomicity>> entrySet() {
            if (hasFailed) {
                return Set.of();
            }
            hasFailed = true;
            throw new NoClassDefFoundError("an optional library");
        }
    }
}
