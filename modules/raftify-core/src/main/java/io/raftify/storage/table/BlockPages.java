package io.raftify.storage.table;

import java.io.IOException;

/** The pages of a block file that may be damaged anywhere. Nothing that it returns is verified. */
public interface BlockPages {

    /** Receives the entries of a tree. */
    @FunctionalInterface
    interface Visitor {

        void visit(byte[] key, long page, int length) throws IOException;
    }

    /** See {@link BlockFile#blockBytes()}. */
    int blockBytes();

    long pages() throws IOException;

    /** How many of the last two commits can be found. Unless both can, it is unknown whether the first is the latest. */
    int commits();

    /** Visits the entries of a commit that can be reached, each page at most once. The newest commit is number 0. */
    void walk(int commit, Visitor visitor) throws IOException;

    /** The space for the value that starts on the page, as its header states it; 0 if none starts there. */
    long capacity(long page) throws IOException;

    /** The start of the value on the page; empty if the file does not hold that many bytes. */
    byte[] read(long page, int length) throws IOException;
}
