package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.findings;
import static io.raftify.replication.ReplicationTestSupport.warning;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.leadership.LeaderOnly;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;

/** Compiles a small application for a test of the startup check. It imports the common annotations of Spring. */
@NullMarked
final class CheckedApp {

    private static final List<Class<?>> IMPORTED = List.of(
            Async.class,
            Autowired.class,
            Bean.class,
            EventListener.class,
            LeaderOnly.class,
            Propagation.class,
            Scheduled.class,
            Transactional.class,
            TransactionalEventListener.class);

    private final CompiledApp app;

    /** @param members the members of the class {@code shop.App} */
    CheckedApp(Path directory, String members) throws IOException {
        String source = members.replace("#", "org.springframework.");
        for (Class<?> type : IMPORTED) {
            source = source.replaceAll("(?<![\\w.])" + type.getSimpleName() + "\\b", type.getName());
        }
        this.app = new CompiledApp(directory, source.replace("Kind.", "Deterministic.Kind."));
    }

    ApplicationContextRunner context(String... beans) {
        return app.context(beans);
    }

    /** Asserts that the start fails with a line and all these texts, and that {@code warn} lifts the refusal. */
    static void assertRefused(ApplicationContextRunner context, String... texts) {
        assertThat(findings(context)).containsPattern("App\\.java:\\d+").contains(texts);
        assertThat(warning(context)).isNotEmpty();
    }

    static void assertStarts(ApplicationContextRunner context) {
        assertThat(findings(context)).isEmpty();
    }
}
