package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.FreePorts;
import io.raftify.testing.Processes;
import io.raftify.testing.QuickStart;
import java.io.File;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.metadata.ConcurrentMetadataStore;

/** Runs each adapter in a process that lacks the other optional libraries. A filtered class loader would still link them. */
@Tag("slow")
class OptionalLibrariesTests {

    private static final List<String> OPTIONAL = List.of("spring-integration", "shedlock", "bucket4j", "actuator");

    @ParameterizedTest
    @CsvSource({"lock-registry,spring-integration", "shedlock,shedlock", "bucket4j,bucket4j"})
    void adapterNeedsOnlyItsOwnLibrary(String adapter, String library) throws Exception {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> OPTIONAL.stream()
                        .noneMatch(other -> !other.equals(library)
                                && new File(entry).getName().contains(other)))
                .collect(Collectors.joining(File.pathSeparator));
        assertThat(classPath).contains(library).doesNotContain("spring-boot-actuator");
        List<String> arguments = List.of(
                adapter,
                "--raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one(),
                "--spring.main.web-application-type=none",
                "--raftify.node-id=n1",
                "--raftify.storage.type=memory",
                "--raftify.proposal.timeout=60s",
                "--raftify.coordination." + adapter + ".enabled=true",
                "--raftify.coordination.metadata-store.enabled=" + adapter.equals("lock-registry"));
        ProcessBuilder jvm = Processes.java(QuickStart.options(), classPath, Main.class, arguments);
        assertThat(Processes.run(jvm, Duration.ofMinutes(3)).output()).contains("The adapter works: true");
    }

    /** Each library is used by its own class, which is loaded only when it is called. */
    static final class Main {

        public static void main(String[] args) throws InterruptedException {
            try (ConfigurableApplicationContext context = SpringApplication.run(TestApplication.class, args)) {
                context.getBean(RaftLocks.class)
                        .acquire("lock", MINUTE, MINUTE)
                        .orElseThrow()
                        .close();
                boolean works = switch (args[0]) {
                    case "shedlock" -> ShedLock.works(context);
                    case "bucket4j" -> Buckets.works(context);
                    default -> Integration.works(context);
                };
                System.out.println("The adapter works: " + works);
            }
        }
    }

    private static final class ShedLock {
        static boolean works(ApplicationContext context) {
            return context.getBean(LockProvider.class)
                    .lock(new LockConfiguration(Instant.EPOCH, "task", MINUTE, Duration.ZERO))
                    .isPresent();
        }
    }

    private static final class Buckets {
        static boolean works(ApplicationContext context) {
            return Examples.allow(context.getBean(RaftProxyManager.class), "key");
        }
    }

    private static final class Integration {
        static boolean works(ApplicationContext context) {
            return context.getBean(RaftLockRegistry.class).obtain("lock").tryLock()
                    && context.getBean(ConcurrentMetadataStore.class).putIfAbsent("key", "value") == null;
        }
    }
}
