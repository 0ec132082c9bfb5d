package io.raftify.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.cli.DataDirectories.Run;
import io.raftify.node.RaftNode;
import io.raftify.replication.StoredMap;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code raftify compact} against an application with heap fields, a stored map and effects. */
@NullMarked
class CompactTests {

    private static final String NAME = "Zq7-customer";
    private static final ConditionFactory EVENTUALLY =
            await().atMost(Duration.ofMinutes(1)).ignoreExceptions();

    @TempDir
    Path directory;

    static class Shop {

        @ReplicatedState
        private final StoredMap<String, String> orders = StoredMap.create();

        @ReplicatedState
        private final Map<String, String> profiles = new HashMap<>();

        @ReplicatedCommand("shop.add")
        public void add(String customer) {
            orders.put(customer, "order of " + customer);
            profiles.put(customer, "profile of " + customer);
        }

        @ReplicatedCommand("shop.remove")
        public @Nullable String remove(String customer) {
            profiles.remove(customer);
            return orders.remove(customer);
        }

        @ReplicatedCommand("shop.remind")
        public void remind(String customer, @Nullable CommandContext context) {
            Objects.requireNonNull(context).schedule("reminder", customer, Duration.ofDays(1));
        }
    }

    static class Reminders {

        @LeaderEffect("reminder")
        public void send(String customer) {}
    }

    @Test
    @Tag("extended")
    void erasesARemovedCustomerAndReportsWhatRemains() throws Exception {
        try (WebMember member = start()) {
            Shop shop = member.context().getBean(Shop.class);
            shop.add("other");
            shop.add(NAME);
            shop.remind("other", null);
            member.succeeds("snapshot");
            EVENTUALLY.until(() -> filesWith(NAME).containsAll(List.of("log", "replay", "snapshots", "tables")));
            assertThat(shop.remove(NAME)).contains(NAME);

            assertThat(member.succeeds("compact").out())
                    .containsPattern("n1 +\\d+ +\\d+")
                    .contains("is erased on every member", "Not erased: Pending timers", "'reminder' (1)");
            EVENTUALLY.untilAsserted(
                    () -> assertThat(filesWith("order of other")).contains("tables"));
            assertThat(filesWith(NAME)).isEmpty();
            assertThat(member.run("compact", "--index=0").err()).contains("--index must be at least 1");
        }
    }

    @Test
    @Tag("slow")
    void waitsForABackupAndContinuesAfterATimeout() throws Exception {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        try (WebMember member = start()) {
            Shop shop = member.context().getBean(Shop.class);
            shop.add(NAME);
            member.succeeds("snapshot");
            FutureTask<Boolean> backup = new FutureTask<>(() -> {
                member.context().getBean(RaftNode.class).backUp(new OutputStream() {
                    @Override
                    public void write(int ignored) {
                        begun.complete(true);
                        released.join();
                    }
                });
                return true;
            });
            new Thread(backup).start();
            begun.get();
            shop.remove(NAME);

            Run timedOut = member.run("compact", "--timeout=2");
            assertThat(timedOut.exitCode()).as("%s", timedOut).isEqualTo(Failure.NOT_YET);
            Matcher index = Pattern.compile("with index (\\d+)").matcher(timedOut.err());
            assertThat(index.find()).as("%s", timedOut).isTrue();
            String resumed = "--index=" + index.group(1);
            EVENTUALLY.untilAsserted(() -> assertThat(
                            member.run("compact", resumed, "--timeout=1").err())
                    .contains("n1: waiting for a transfer, backup or query"));

            released.complete(true);
            assertThat(backup.get()).isTrue();
            assertThat(member.succeeds("compact", resumed).out()).contains("up to entry " + index.group(1));
            assertThat(filesWith(NAME)).isEmpty();
        } finally {
            released.complete(true);
        }
    }

    private WebMember start() {
        return WebMember.start(directory, List.of(Shop.class, Reminders.class));
    }

    /** The top-level entries of the data directory that hold the text. */
    private List<String> filesWith(String text) throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                // Reading the lock file would release the lock.
                if (!file.endsWith("member.lock")
                        && Files.readString(file, ISO_8859_1).contains(text)) {
                    found.add(directory.relativize(file).getName(0).toString());
                }
            }
        }
        return found;
    }
}
