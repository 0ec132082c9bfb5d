package io.raftify.replication.state;

import io.raftify.node.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * State of the library's own that is driven by the log like that of the beans, and so belongs into every snapshot: it
 * stands in the same image, and is restored with it or not at all. Used by the thread that applies.
 */
public interface LibraryState {

    /** Stands in snapshots, unique among all parts; must not change. */
    String name();

    /** Writes it as it is now, while no command runs. The bytes are kept in memory until they are on disk. */
    void write(DataOutputStream out) throws IOException;

    /** As {@link #write(DataOutputStream)}, for a part that names beans. */
    default void write(DataOutputStream out, BeanNames names) throws IOException {
        write(out);
    }

    /** What follows the bytes of {@link #write}. It is fixed now, and written later on any thread. */
    default StateSnapshot trailer() {
        return out -> {};
    }

    /**
     * Reads what {@link #write} wrote, without touching anything yet.
     *
     * @return puts what was read in the place of what is there; does not fail. Called when everything else could be read
     * @throws IOException if the bytes cannot be read; the image is then refused
     */
    Runnable read(DataInputStream in) throws IOException;

    /** As {@link #read(DataInputStream)}, for a part that names beans. */
    default Runnable read(DataInputStream in, BeanNames names) throws IOException {
        return read(in);
    }
}
