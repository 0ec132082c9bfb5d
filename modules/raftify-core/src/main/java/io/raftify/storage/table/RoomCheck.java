package io.raftify.storage.table;

import java.io.IOException;

/** Called before each few megabytes are written; throws if the disk has too little space left. */
@FunctionalInterface
public interface RoomCheck {

    void check() throws IOException;
}
