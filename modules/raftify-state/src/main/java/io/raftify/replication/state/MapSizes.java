package io.raftify.replication.state;

import io.raftify.node.StoredSnapshot;
import io.raftify.replication.stored.MapSize;
import io.raftify.replication.stored.StoredField;
import io.raftify.replication.stored.TableReference;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** The sizes of the stored maps, by {@code bean.field}. No entry of a map is read. */
public final class MapSizes {

    private static final byte[] IMAGE_MAGIC = PlainImage.magic();

    private MapSizes() {}

    /** Of a running application. Takes no lock. */
    public static Map<String, MapSize> of(ApplicationState state) {
        Map<String, MapSize> sizes = new TreeMap<>();
        for (BeanState bean : state.beans()) {
            for (StateField field : bean.fields()) {
                StoredField stored = field.stored();
                if (stored != null) {
                    sizes.put(bean.name() + "." + field.name(), MapSize.of(stored));
                }
            }
        }
        return sizes;
    }

    /**
     * Of a snapshot. Needs neither Spring nor the application's classes. Empty for a custom state machine, and at format level 1,
     * where a snapshot holds a stored map like any other map.
     */
    public static Map<String, MapSize> in(StoredSnapshot image) throws IOException {
        Map<String, MapSize> sizes = new TreeMap<>();
        try (InputStream in = image.open()) {
            if (!Arrays.equals(in.readNBytes(IMAGE_MAGIC.length), IMAGE_MAGIC)) {
                return sizes;
            }
        }
        try (DataInputStream in = new DataInputStream(image.open())) {
            for (ImageFormat.Entry entry : ImageFormat.readEntries(in)) {
                ImageFormat.ContentStream content = new ImageFormat.ContentStream(in);
                TableReference reference =
                        entry.type() == ImageFormat.SectionType.FIELD ? TableReference.read(content) : null;
                if (reference != null) {
                    sizes.put(entry.owner() + "." + entry.field(), MapSize.of(reference));
                }
                content.finish();
            }
        }
        return sizes;
    }
}
