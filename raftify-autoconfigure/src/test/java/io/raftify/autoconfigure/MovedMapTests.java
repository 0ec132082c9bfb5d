package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.Formerly;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.engine.MemberFiles;
import io.raftify.node.RaftNode;
import io.raftify.node.Role;
import io.raftify.replication.StoredMap;
import io.raftify.replication.UnsupportedCommandException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.util.FileSystemUtils;

/** Real members that rename a bean and move its map, one member at a time. */
@NullMarked
@Tag("slow")
class MovedMapTests {

    private static final List<String> IDS = List.of("n1", "n2", "n3");

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {

        @Bean
        static BeanDefinitionRegistryPostProcessor version(Environment environment) {
            return registry -> registry.registerBeanDefinition(
                    environment.getRequiredProperty("name"),
                    new RootBeanDefinition(environment.getRequiredProperty("type")));
        }
    }

    abstract static class Accounts {

        abstract Map<Integer, String> map();

        @ReplicatedCommand(value = "accounts.open", atomic = true)
        public void open() {
            int size = map().size();
            IntStream.range(size, size + 100).forEach(id -> map().put(id, "owner " + id));
        }

        @ReplicatedQuery
        public long count() {
            return map().values().stream().count();
        }
    }

    static class Original extends Accounts {

        @ReplicatedState
        private final Map<Integer, String> accounts = StoredMap.create();

        @Override
        Map<Integer, String> map() {
            return accounts;
        }
    }

    @Formerly("bank")
    static class Renamed extends Original {}

    static class Moved extends Accounts {

        @ReplicatedState(formerly = "bank.accounts")
        private final Map<Integer, String> entries = StoredMap.create();

        @Override
        Map<Integer, String> map() {
            return entries;
        }
    }

    @Test
    void versionsExchangeSnapshotsAndAgree(@TempDir Path directory) throws IOException {
        try (Members members = new Members(3, directory, App.class)) {
            IDS.forEach(id -> members.with(id, version("bank", Original.class)));
            members.start().bean("n1", Accounts.class).open();

            deploy(members, "n1", version("vault", Renamed.class));
            deploy(members, "n2", version("ledger", Moved.class));
            // The third version gets its state from one of the other two.
            members.stop("n3");
            FileSystemUtils.deleteRecursively(directory.resolve("n3"));
            deploy(members, "n3", version("bank", Original.class));
            for (String id : IDS) {
                assertThat(members.bean(id, Accounts.class).count()).isEqualTo(400);
                assertThat(members.bean(id, RaftNode.class).warnings()).doesNotContainKey("diverged");
            }

            members.stop("n2");
            // A copy would be named after the new field.
            assertThat(new MemberFiles(directory.resolve("n2")).tables().names())
                    .filteredOn(name -> name.startsWith("map."))
                    .singleElement()
                    .asString()
                    .endsWith("bank.accounts");
            assertThat(deploy(members, "n2", version("bank", Original.class)).count())
                    .isEqualTo(500);
        }
    }

    private static List<String> version(String name, Class<?> type) {
        return List.of("name=" + name, "type=" + type.getName());
    }

    private static Accounts deploy(Members members, String id, List<String> version) {
        members.stop(id);
        members.with(id, version);
        Accounts accounts = members.start(id).getBean(Accounts.class);
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> accounts.count() > 0 && members.status(id).role() != Role.LEARNER);
        await().atMost(Duration.ofSeconds(60))
                .ignoreException(UnsupportedCommandException.class)
                .untilAsserted(accounts::open);
        return accounts;
    }
}
