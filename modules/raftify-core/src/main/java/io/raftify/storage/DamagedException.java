package io.raftify.storage;

/** What was read is not what was written. The message says where, and in what way, to stand within a sentence. */
public final class DamagedException extends Exception {

    private static final long serialVersionUID = 1L;

    public DamagedException(String found) {
        super(found);
    }
}
