package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;

/** A rollback also covers the fields that a command changes through code that it does not name. */
@NullMarked
class IndirectWriteTests {

    static class Recent {
        @ReplicatedState
        final List<String> archive = new ArrayList<>();

        @ReplicatedState
        final Set<String> ids = Collections.synchronizedSet(Collections.newSetFromMap(new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<String, Boolean> eldest) {
                return size() > 1 && archive.add(eldest.getKey());
            }
        }));

        @ReplicatedCommand("add")
        public void add(String id, boolean fail) {
            ids.add(id);
            failIf(fail);
        }

        @ReplicatedQuery
        public String show() {
            return ids + " " + archive;
        }
    }

    @Test
    void callbackOfAMapBehindWrappersIsRolledBack() {
        context(Recent.class).run(context -> {
            Recent recent = context.getBean(Recent.class);
            recent.add("a", false);

            assertThatIllegalArgumentException().isThrownBy(() -> recent.add("b", true));

            assertThat(recent.show()).isEqualTo("[a] []");
            recent.add("c", false);
            assertThat(recent.show()).isEqualTo("[c] [a]");
        });
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes(@JsonSubTypes.Type(value = Credit.class, name = "credit"))
    public static class Operation {
        void applyTo(Till till) {}
    }

    public static class Credit extends Operation {
        @Override
        void applyTo(Till till) {
            till.credits.incrementAndGet();
        }
    }

    static class Till {
        private final JsonMapper mapper = JsonMapper.shared();

        @ReplicatedState
        final AtomicLong credits = new AtomicLong();

        @ReplicatedCommand("apply")
        public void apply(String json, boolean fail) {
            mapper.readValue(json, Operation.class).applyTo(this);
            failIf(fail);
        }

        @ReplicatedQuery
        public long credits() {
            return credits.get();
        }
    }

    @Test
    void writeOfASubclassThatAMapperCreatesIsRolledBack() {
        context(Till.class).run(context -> {
            Till till = context.getBean(Till.class);
            String credit = "{\"type\":\"credit\"}";
            till.apply(credit, false);

            assertThatIllegalArgumentException().isThrownBy(() -> till.apply(credit, true));

            assertThat(till.credits()).isOne();
        });
    }

    static class Settings {
        @ReplicatedState
        final Map<String, String> values = new TreeMap<>();

        private final ObjectReader reader = JsonMapper.shared().readerForUpdating(values);

        @ReplicatedCommand("patch")
        public void patch(String json, boolean fail) {
            reader.readValue(json);
            failIf(fail);
        }

        @ReplicatedQuery
        public String show() {
            return values.toString();
        }
    }

    @Test
    void writeOfAnUpdatingReaderIsRolledBack() {
        context(Settings.class).run(context -> {
            Settings settings = context.getBean(Settings.class);
            settings.patch("{\"a\":\"1\"}", false);

            assertThatIllegalArgumentException().isThrownBy(() -> settings.patch("{\"a\":\"2\",\"b\":\"3\"}", true));

            assertThat(settings.show()).isEqualTo("{a=1}");
        });
    }

    private static void failIf(boolean fail) {
        if (fail) {
            throw new IllegalArgumentException("refused");
        }
    }
}
