package io.raftify.replication.state;

import io.raftify.node.StateSnapshot;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.exact.ValueChecks;
import io.raftify.replication.graph.StateGraphs;
import io.raftify.replication.state.ImageFormat.Content;
import io.raftify.replication.state.ImageFormat.Entry;
import io.raftify.replication.state.ImageFormat.Section;
import io.raftify.replication.state.ImageFormat.SectionType;
import io.raftify.replication.stored.StoredField;
import io.raftify.replication.stored.TableReference;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FastByteArrayOutputStream;

/**
 * The state of all replicated beans, and of the library beside them, as one {@linkplain ImageFormat image}: captured as it
 * is at one index, and restored whole or not at all. However many fields and objects refer to one object, it is one again.
 */
public final class StateImage {

    private static final Content NOTHING = out -> {};

    private final ApplicationState state;
    private final boolean rollback;
    private final List<LibraryState> own;

    /** @param own the parts that are the library's, with names of their own */
    public StateImage(ApplicationState state, List<LibraryState> own) {
        this(state, own, false);
    }

    /** What it restores decides later commands, so it follows the format level. */
    public static StateImage forRollback(ApplicationState state) {
        return new StateImage(state, List.of(), true);
    }

    private StateImage(ApplicationState state, List<LibraryState> own, boolean rollback) {
        this.rollback = rollback;
        this.state = state;
        this.own = List.copyOf(own);
    }

    /**
     * Fixes the state now; what is returned writes it at any later time, straight to where it goes. While this runs,
     * commands wait: some ten nanoseconds for each value, and for each object that may change.
     *
     * @throws UnwritableStateException if a field holds what cannot be read back as it is
     */
    public StateSnapshot capture() {
        // Only snapshots have library parts. The first command carries another image, whose bytes members compare.
        List<Section> sections = sections(!own.isEmpty());
        return isStreamed() || !state.graphs().mayRefuse()
                ? out -> ImageFormat.write(sections, out)
                : out -> writeWhatCanBeRead(sections, out);
    }

    /** As {@link #capture()}, for an image that no restart depends on: it is not read back. */
    public StateSnapshot captureUnverified() {
        List<Section> sections = sections(true);
        return out -> ImageFormat.write(sections, out);
    }

    /** Whether any bean writes state itself. */
    public boolean isStreamed() {
        return state.beans().stream()
                .anyMatch(bean -> bean.streamed() != null && !bean.streamed().isBounded());
    }

    private List<Section> sections(boolean recordsConstructors) {
        List<Section> sections = new ArrayList<>();
        Map<StateField, Content> inTables = tableReferences();
        StateGraphs.Captured graph = StateField.capture(
                state.fields(), inTables.keySet(), state.graphs().captureForImage());
        sections.add(new Section(new Entry(SectionType.GRAPH, "", ""), out -> write(graph, out)));
        for (BeanState bean : state.beans()) {
            StreamedPart streamed = bean.streamed();
            if (streamed != null) {
                StateSnapshot snapshot = streamed.snapshotForImage();
                sections.add(new Section(
                        new Entry(SectionType.STREAM, bean.storedName(), ""),
                        state.sizes().measuring(streamed, snapshot::writeTo)));
            }
        }
        int root = 0;
        for (BeanState bean : state.beans()) {
            for (StateField field : bean.fields()) {
                List<String> formerly = new ArrayList<>(field.formerly());
                if (!own.isEmpty() && root == 0) {
                    formerly.addAll(state.typeNotes());
                }
                if (recordsConstructors && root == 0) {
                    formerly.add(Entry.CONSTRUCTORS + state.constructors().text());
                }
                // Only snapshots have library parts; a copy for a rollback never meets another version.
                if (!own.isEmpty() && field.hasInitialValue(graph.sizeOf(root))) {
                    formerly.add(Entry.INITIAL);
                }
                if (!own.isEmpty() && !field.sortedKeys().isEmpty()) {
                    byte[] orders = KeyOrders.of(field).toBytes();
                    formerly.add(Entry.KEY_ORDERS + HexFormat.of().formatHex(orders));
                }
                if (!own.isEmpty() && !field.kotlinSchema().text().isEmpty()) {
                    formerly.add(Entry.KOTLIN + field.kotlinSchema().text());
                }
                root++;
                Entry entry = new Entry(SectionType.FIELD, bean.storedName(), field.name(), field.schema(), formerly);
                sections.add(new Section(entry, inTables.getOrDefault(field, NOTHING)));
            }
        }
        for (LibraryState part : own) {
            FastByteArrayOutputStream written =
                    inMemory(out -> part.write(new DataOutputStream(out), new BeanNames(state.beans(), Map.of())));
            StateSnapshot trailer = part.trailer();
            sections.add(new Section(new Entry(SectionType.LIBRARY, part.name(), ""), out -> {
                written.writeTo(out);
                trailer.writeTo(out);
            }));
        }
        return sections;
    }

    /** Only a snapshot comes with the tables. Any other image contains the entries of the stored maps. */
    private Map<StateField, Content> tableReferences() {
        Map<StateField, Content> references = new HashMap<>();
        for (StateField field : state.fields()) {
            StoredField stored = field.stored();
            TableReference reference = stored == null || own.isEmpty() ? null : stored.reference();
            if (reference != null) {
                references.put(field, reference::writeTo);
            }
        }
        return references;
    }

    /** Where the application's own code has a say in what is created, a snapshot that nobody can restore must not replace the log. */
    private void writeWhatCanBeRead(List<Section> sections, OutputStream out) throws IOException {
        FastByteArrayOutputStream image = inMemory(memory -> ImageFormat.write(sections, memory));
        readBack(image, null);
        image.writeTo(out);
    }

    private Replacement readBack(FastByteArrayOutputStream image, @Nullable StateTables tables) {
        return ValueChecks.readingBack(() -> {
            try {
                return read(image::getInputStream, true, tables);
            } catch (IOException unreadable) {
                throw new UnwritableStateException(new UnfitValueException(String.valueOf(unreadable.getMessage())));
            }
        });
    }

    private void write(StateGraphs.Captured graph, OutputStream out) throws IOException {
        try {
            graph.writeTo(out, bytes -> state.sizes().note(state.fields(), bytes));
        } catch (UnfitValueException unwritable) {
            throw new UnwritableStateException(unwritable);
        }
    }

    /**
     * Copies the state into memory, as {@link #capture()} does.
     *
     * @return puts it back
     * @throws UnwritableStateException if a field holds what cannot be read back as it is
     */
    public Replacement copy() {
        // Now, since nothing can be done about it any more when it has to be put back.
        FastByteArrayOutputStream image = written();
        return readBack(image, state.storedMaps().tablesFor(image::getInputStream));
    }

    /** The image in memory. */
    FastByteArrayOutputStream written() {
        return inMemory(capture()::writeTo);
    }

    private static FastByteArrayOutputStream inMemory(Content content) {
        FastByteArrayOutputStream memory = new FastByteArrayOutputStream();
        try {
            content.writeTo(memory);
        } catch (IOException impossible) {
            throw new UncheckedIOException("memory does not fail to be written", impossible);
        }
        return memory;
    }

    /** What was read whole and fits, but is not in its place yet. */
    @FunctionalInterface
    public interface Replacement {

        /**
         * Puts the state of all beans back. To be called while neither commands nor queries run.
         *
         * @throws IOException if that failed halfway, as do other exceptions: the state is then neither the one nor the other
         */
        void putInPlace() throws IOException;

        /** The fields for which there is nothing in it, and that get their first value; by {@code bean.field}. */
        default Set<String> added() {
            return Set.of();
        }

        /** The data in the image that putting it in place would lose. */
        default List<UnclaimedData> unclaimed() {
            return List.of();
        }

        /** The components whose stored values an edited constructor has changed, as {@code Class.field}. */
        default Set<String> changedComponents() {
            return Set.of();
        }
    }

    /**
     * Reads an image without touching a bean: first it is held against its digest, then everything in it is read. For as long
     * as the replacement is not in place, the state is there twice, but for what beans write themselves.
     *
     * @throws IOException if the image is damaged, of an unknown version, or does not fit the beans
     */
    public Replacement read(StoredSnapshot snapshot) throws IOException {
        return read(snapshot, false, state.storedMaps().tablesFor(snapshot));
    }

    /** @param tables null to check the image without touching any table */
    private Replacement read(StoredSnapshot snapshot, boolean justWritten, @Nullable StateTables tables)
            throws IOException {
        try (InputStream in = snapshot.open()) {
            ImageFormat.checkDigest(in);
        }
        ImageReader image = new ImageReader(
                state,
                snapshot,
                justWritten,
                !rollback || state.graphs().rollbackKeepsConstants(),
                tables,
                entries -> new ImagePlan(entries, state.beans(), own, snapshot.peerTables() != null));
        ImageReader rest = image.plan().isComplete()
                ? null
                : new ImageReader(
                        state, ApplicationState.imageOf(state.beginning()), true, true, tables, image.plan()::rest);
        return new Replacement() {
            @Override
            public void putInPlace() throws IOException {
                image.putInPlace();
                if (rest != null) {
                    rest.putInPlace();
                }
            }

            @Override
            public List<UnclaimedData> unclaimed() {
                return image.unclaimed();
            }

            @Override
            public Set<String> changedComponents() {
                return image.changedComponents();
            }

            @Override
            public Set<String> added() {
                return image.plan().lacking();
            }
        };
    }
}
