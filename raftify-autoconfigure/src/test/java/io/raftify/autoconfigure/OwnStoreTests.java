package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.FormatVersion;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StorageStatus;
import io.raftify.storage.EntryLog;
import io.raftify.storage.FailureFlag;
import io.raftify.storage.LogBounds;
import io.raftify.storage.MemberStore;
import io.raftify.storage.MemberStoreContract;
import io.raftify.storage.MemberStoreProvider;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** An application whose log is kept in something that it brings itself, named in {@code META-INF/services}. */
@Tag("extended")
class OwnStoreTests extends MemberStoreContract {

    /** Outlives the applications, as a disk does. */
    private static final Map<String, Shelf> SHELVES = new ConcurrentHashMap<>();

    @TempDir
    Path directory;

    private static final class Shelf {
        private final String id = UUID.randomUUID().toString();
        private final Map<String, byte[]> records = new ConcurrentHashMap<>();
        private final NavigableMap<Long, byte[]> entries = new ConcurrentSkipListMap<>();
        private long first = 1;

        private LogBounds bounds() {
            return new LogBounds(first, first + entries.size() - 1);
        }

        private List<Long> configurations() {
            return entries.keySet().stream()
                    .filter(index -> EntryLog.isConfiguration(ShelfStore.decode(entries.get(index))))
                    .toList();
        }
    }

    public static final class Provider implements MemberStoreProvider {

        @Override
        public String name() {
            return "shelf";
        }

        @Override
        public MemberStore open(RaftNodeSettings settings) {
            return new ShelfStore(SHELVES.computeIfAbsent(String.valueOf(settings.dataDir()), any -> new Shelf()));
        }
    }

    private static final class ShelfStore extends EntryLog implements MemberStore {

        private final Shelf shelf;

        ShelfStore(Shelf shelf) {
            super(new FailureFlag("The log on the shelf"), shelf.bounds(), shelf.configurations());
            this.shelf = shelf;
        }

        static LogEntry decode(byte[] entry) {
            return CODEC.decoder().decode(entry);
        }

        @Override
        protected Optional<LogEntry> read(long index) {
            return Optional.ofNullable(shelf.entries.get(index)).map(ShelfStore::decode);
        }

        @Override
        protected boolean write(String what, LogBounds before, LogBounds after, List<LogEntry> appended) {
            shelf.first = after.first();
            shelf.entries.headMap(after.first()).clear();
            shelf.entries.tailMap(after.last(), false).clear();
            appended.forEach(entry ->
                    shelf.entries.put(entry.getId().getIndex(), CODEC.encoder().encode(entry)));
            return true;
        }

        @Override
        public LogStorage log() {
            return this;
        }

        @Override
        public byte[] record(String name) {
            return shelf.records.get(name);
        }

        @Override
        public boolean keep(String name, byte[] content) {
            if (!failure.isUp()) {
                shelf.records.put(name, content);
            }
            return !failure.isUp();
        }

        @Override
        public String diskId() {
            return shelf.id;
        }

        @Override
        public StorageStatus status() {
            return new StorageStatus("shelf", "while the JVM runs", null, FormatVersion.WRITTEN, 0, null);
        }

        @Override
        public String failure() {
            return failure.get();
        }

        @Override
        public void checkInPlace() {}

        @Override
        public void close() {
            failure.refuse("it is closed");
        }
    }

    @Override
    protected MemberStore create() {
        return new ShelfStore(new Shelf());
    }

    @Test
    void whatAnApplicationKeepsInItIsThereAfterARestart() {
        try (Members members = new Members(1, directory, Application.class, "raftify.storage.type=shelf").start()) {
            members.bean("n1", Visitors.class).add("Ada");
            assertThat(members.status("n1").storage().type()).isEqualTo("shelf");

            members.stop("n1");
            members.start("n1");

            assertThat(members.bean("n1", Visitors.class).add("Grace")).containsExactly("Ada", "Grace");
        }
        assertThat(SHELVES.get(directory.resolve("n1").toString()).entries).isNotEmpty();
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @Import(Visitors.class)
    static class Application {}

    static class Visitors {
        @ReplicatedState
        private final List<String> names = new ArrayList<>();

        @ReplicatedCommand("visitors.add")
        public List<String> add(String name) {
            names.add(name);
            return List.copyOf(names);
        }
    }
}
