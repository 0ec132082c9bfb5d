package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.admission.LikelyCulprits;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.stereotype.Component;
import org.springframework.util.StringUtils;

@NullMarked
class LikelyCulpritsTests {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # ran            | other outcome | field      | blamed
            tag,label,count  |               | desk.tags  | tag
            tag,label        | label         | desk.tags  | tag
            label,clear      |               | desk.tags  | label,clear
            label,clear      | label         | desk.tags  | label
            label,clear      | count         | desk.tags  | label,clear
            tag,label,count  |               | desk.count | count
            count            | count         | desk.tags  |
            """)
    void blamesTheCommandsThatReachTheField(String ran, String otherOutcome, String field, String blamed) {
        context(Desk.class).run(context -> {
            LikelyCulprits culprits =
                    context.getBean(ReplicatedBeans.class).parts().culprits();

            assertThat(culprits.among(hashes(ran), hashes(otherOutcome), Set.of(field), false))
                    .isEqualTo(names(blamed));
        });
    }

    private static Set<Integer> hashes(String list) {
        return names(list).stream().map(String::hashCode).collect(Collectors.toSet());
    }

    private static Set<String> names(String list) {
        return StringUtils.commaDelimitedListToSet(list);
    }

    @Component("desk")
    static class Desk {

        @ReplicatedState
        private final Map<String, String> tags = new TreeMap<>();

        @ReplicatedState
        private int count;

        @ReplicatedCommand("tag")
        public void tag(String item) {
            tags.put(item, next());
        }

        private static String next() {
            return UUID.randomUUID().toString();
        }

        @ReplicatedCommand("label")
        public String label(String item) {
            return tags.computeIfAbsent(item, absent -> "none");
        }

        @ReplicatedCommand("clear")
        public void clear() {
            tags.clear();
        }

        @ReplicatedCommand("count")
        public int count() {
            return ++count;
        }
    }
}
