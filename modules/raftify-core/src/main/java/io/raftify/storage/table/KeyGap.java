package io.raftify.storage.table;

/** The keys {@code (low, high]}, among which rows may be missing or outdated. */
@SuppressWarnings("ArrayRecordComponent")
record KeyGap(byte[] low, byte[] high, String cause) {

    static KeyGap all(String cause) {
        return new KeyGap(Keys.MIN, Keys.MAX, cause);
    }
}
