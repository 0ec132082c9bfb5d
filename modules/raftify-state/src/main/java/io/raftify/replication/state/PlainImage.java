package io.raftify.replication.state;

import io.raftify.replication.encoding.schema.SchemaType;
import io.raftify.replication.graph.PlainGraph;
import io.raftify.replication.state.ImageFormat.ContentStream;
import io.raftify.replication.state.ImageFormat.Entry;
import io.raftify.replication.state.ImageFormat.SectionType;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;

/** Takes an image apart, for a reader that lacks the application's classes. */
public final class PlainImage {

    /** A section that holds state of the application. The field and its type are empty for streamed state. */
    public record Section(String bean, String field, String schema) {

        public boolean isStream() {
            return field.isEmpty();
        }
    }

    /** Receives the contents in the order of the image. Each stream is valid during the call. */
    public interface Visitor {

        /** Comes first. The fields are its roots, in their order. */
        void graph(InputStream content) throws IOException;

        void section(Section section, InputStream content) throws IOException;
    }

    private final DataInputStream in;
    private final List<Entry> entries;
    private final Function<String, SchemaType> schemas;

    /** Reads the list of sections. */
    public PlainImage(InputStream image) throws IOException {
        this.in = new DataInputStream(image);
        this.entries = ImageFormat.readEntries(in);
        this.schemas = SchemaType.parser(Entry.classesIn(entries));
    }

    public SchemaType typeOf(Section section) {
        return schemas.apply(section.schema());
    }

    /** The bytes with which every image begins. */
    public static byte[] magic() {
        return ByteBuffer.allocate(Integer.BYTES).putInt(ImageFormat.MAGIC).array();
    }

    /** Throws if the image does not match its digest. */
    public static void verify(InputStream image) throws IOException {
        ImageFormat.checkDigest(image);
    }

    public List<Section> sections() {
        return entries.stream()
                .filter(PlainImage::isOfABean)
                .map(PlainImage::describe)
                .toList();
    }

    private static boolean isOfABean(Entry entry) {
        return entry.type() == SectionType.FIELD || entry.type() == SectionType.STREAM;
    }

    private static Section describe(Entry entry) {
        return new Section(entry.owner(), entry.field(), entry.schema());
    }

    /** May be called once. */
    public void read(Visitor visitor) throws IOException {
        for (Entry entry : entries) {
            ContentStream content = new ContentStream(in);
            if (entry.type() == SectionType.GRAPH) {
                visitor.graph(content);
            } else if (isOfABean(entry)) {
                visitor.section(describe(entry), content);
            }
            content.finish();
        }
    }

    /** Reads a field of an image without a graph, as {@link FormerFieldFormat} describes it. */
    public static void readFormerField(InputStream content, SchemaType type, PlainGraph.Visitor visitor)
            throws IOException {
        int letter = content.read();
        if (letter == 'N') {
            visitor.value(null);
            return;
        }
        if (letter == 'V') {
            PlainGraph.readTree(content, type, visitor);
        } else {
            content.skipNBytes(1); // the kind of container
            PlainGraph.readTrees(content, type, visitor);
        }
    }
}
