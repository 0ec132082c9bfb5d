package io.raftify.cli.dump;

import io.raftify.internal.DataLayout;
import io.raftify.replication.graph.PlainGraph;
import io.raftify.replication.state.PlainImage;
import io.raftify.replication.state.PlainImage.Section;
import io.raftify.replication.stored.PlainMap;
import io.raftify.replication.timers.PlainTimers;
import io.raftify.storage.FileBytes;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Prints what the state file holds itself: heap fields, streamed state, and timers below format level 3. */
final class ImageDump implements PlainImage.Visitor, Closeable {

    private static final int CHUNK_BYTES = 48 << 10;
    private static final String DAMAGED = "the snapshot's state file is damaged";

    private final StateFile state;
    private final Report report;
    private final boolean certain;
    private final @Nullable PlainImage image;
    private final Map<Section, PlainMap> maps = new LinkedHashMap<>();
    private @Nullable PlainTimers timers;
    private @Nullable FileBytes graphFile;
    private @Nullable PlainGraph graph;
    private int fields;

    ImageDump(StateFile state, Report report) {
        this.state = state;
        this.report = report;
        this.certain = state.isCertain();
        this.image = open();
    }

    private @Nullable PlainImage open() {
        try {
            return state.isImage() ? new PlainImage(state.content()) : null;
        } catch (IOException unreadable) {
            if (certain) {
                throw new DumpException("Not dumped: " + unreadable.getMessage()
                        + ". Use the CLI of the release that wrote the snapshot.");
            }
            return null;
        }
    }

    /** Unverified if the file is damaged. */
    List<Section> sections() {
        return image == null ? List.of() : image.sections();
    }

    /** The fields whose entries are in tables. Complete after {@link #print} if the file is intact. */
    Map<Section, PlainMap> maps() {
        return maps;
    }

    /** Null if the application has none, or the file is damaged. */
    @Nullable PlainTimers timers() {
        return certain ? timers : null;
    }

    /** @param inTables the fields that are known to be stored maps, whatever the state file says */
    void print(Set<Owner> inTables) throws IOException {
        if (certain && image != null) {
            image.read(this);
        } else if (certain) {
            printStream(Owner.NONE, state.content());
        } else {
            printDamaged(inTables);
        }
    }

    private void printDamaged(Set<Owner> inTables) throws IOException {
        // The list of sections is unverified too, so the first gap stands for everything that no table holds.
        report.gap(new Line("gap").with("file", DataLayout.SNAPSHOT_STATE), DAMAGED);
        Set<Owner> named = new HashSet<>(inTables);
        for (Section section : sections()) {
            Owner owner = Owner.of(section);
            if (report.selection().includes(owner) && named.add(owner)) {
                report.gap(new Line("gap", owner), DAMAGED);
            }
        }
        try {
            if (image != null) {
                image.read(this);
            }
        } catch (OutputException failed) {
            throw failed;
        } catch (IOException | RuntimeException malformed) {
            // The gaps above include whatever follows.
        }
    }

    @Override
    public void graph(InputStream content) throws IOException {
        FileBytes file = FileBytes.temporary(out -> {
            try {
                content.transferTo(out);
            } catch (EOFException truncated) {
                // The first roots may be complete.
            }
        });
        close();
        graphFile = file;
        graph = new PlainGraph(offset -> file.stream(offset, file.size()));
    }

    @Override
    public void section(Section section, InputStream content) throws IOException {
        Owner owner = Owner.of(section);
        int root = section.isStream() ? -1 : fields++;
        if (!report.selection().includes(owner)) {
            return;
        }
        if (owner.equals(Owner.TIMERS)) {
            timers = new PlainTimers(content);
            timers.series().forEach((task, series) -> report.print(TimerLines.of(task, series), certain));
            timers.rows().forEach(row -> report.print(TimerLines.of(row), certain));
        } else if (section.isStream()) {
            printStream(owner, content);
        } else if (graph == null) {
            PlainImage.readFormerField(content, Objects.requireNonNull(image).typeOf(section), new FieldLines(section));
        } else {
            printField(section, graph, root, content);
        }
    }

    private void printField(Section section, PlainGraph from, int root, InputStream content) throws IOException {
        PlainMap map = PlainMap.read(content);
        if (map != null) {
            maps.put(section, map);
            report.print(fieldLine(section).with("entries", map.size()), certain);
        } else if (root < from.roots()) {
            from.read(root, Objects.requireNonNull(image).typeOf(section), new FieldLines(section));
        } else if (certain) {
            report.gap(new Line("gap", Owner.of(section)), "the snapshot's heap state is malformed");
        }
    }

    private static Line fieldLine(Section section) {
        return new Line("field", Owner.of(section)).with("javaType", section.schema());
    }

    private void printStream(Owner owner, InputStream content) throws IOException {
        long offset = 0;
        byte[] chunk = content.readNBytes(CHUNK_BYTES);
        do {
            report.print(new Line("stream", owner).with("offset", offset).with("bytes", chunk), certain);
            offset += chunk.length;
            chunk = content.readNBytes(CHUNK_BYTES);
        } while (chunk.length > 0);
    }

    @Override
    public void close() throws IOException {
        if (graphFile != null) {
            graphFile.close();
        }
    }

    private final class FieldLines implements PlainGraph.Visitor {

        private final Section section;
        private final Owner owner;

        FieldLines(Section section) {
            this.section = section;
            this.owner = Owner.of(section);
        }

        @Override
        public void value(@Nullable Object value) {
            report.print(fieldLine(section).with("value", value), certain);
        }

        @Override
        public void container(boolean map, int size, @Nullable Integer id) {
            report.print(
                    fieldLine(section).with(map ? "entries" : "elements", size).optional("$id", id), certain);
        }

        @Override
        public void entry(@Nullable Object key, @Nullable Object value) {
            report.print(new Line("entry", owner).with("key", key).with("value", value), certain);
        }

        @Override
        public void element(@Nullable Object value) {
            report.print(new Line("element", owner).with("value", value), certain);
        }

        @Override
        public void object(@Nullable Object value) {
            report.print(new Line("object", owner).with("value", value), certain);
        }
    }
}
