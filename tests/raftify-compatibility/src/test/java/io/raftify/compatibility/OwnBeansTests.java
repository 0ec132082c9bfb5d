package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.analysis.CodeFingerprint;
import io.raftify.replication.analysis.OwnBeans;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.FilteredClassLoader;

/** A change of raftify's own beans makes no other build. The expected values come from preview 6, compiled by each JDK. */
class OwnBeansTests {

    /** Beans are hashed in the order of their names, so the application's can come before and after raftify's. */
    private static final List<String> BEANS = List.of(
            "io.raftify.compatibility.Till",
            "io.raftify.coordination.LockTable",
            "io.raftify.replication.timers.TimerTable",
            "io.raftify.coordination.ValueTable",
            "io.raftify.compatibility.Till$Application");

    @Test
    void anApplicationWithTimersAndLocksHasTheFingerprintThatPreview6GaveIt() throws Exception {
        URL[] application = {Release.PREVIEW_6.file(TillCluster.JAR).toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(application, new FilteredClassLoader(TillCluster.CLASSES))) {
            List<Class<?>> beans = new ArrayList<>();
            for (String name : BEANS) {
                beans.add(loader.loadClass(name));
            }

            assertThat(CodeFingerprint.of(beans)).isEqualTo(1996837518L);
            assertThat(CodeFingerprint.of(beans, OwnBeans.PREVIEW_6_BY_JDK_25)).isEqualTo(1768091123L);
            assertThat(CodeFingerprint.of(beans.subList(1, beans.size()))).isNotEqualTo(CodeFingerprint.of(beans));
        }
    }
}
