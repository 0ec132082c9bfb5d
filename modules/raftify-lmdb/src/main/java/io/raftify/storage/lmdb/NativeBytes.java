package io.raftify.storage.lmdb;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import jnr.ffi.Pointer;
import jnr.ffi.provider.MemoryManager;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.BufferProxy;

/**
 * A range of native memory: a reusable argument, or a result that points into the map. lmdbjava's byte array proxy allocates native
 * memory for every call, and copies a result before its length can be checked. Its other proxies need JVM flags.
 */
final class NativeBytes {

    static final BufferProxy<NativeBytes> PROXY = new Adapter();

    private static final MemoryManager MEMORY =
            jnr.ffi.Runtime.getSystemRuntime().getMemoryManager();

    /** Freed by the garbage collector. */
    private @Nullable Pointer owned;

    private long address;
    private long size;

    NativeBytes set(byte[] bytes) {
        if (owned == null || owned.size() < bytes.length) {
            owned = MEMORY.allocateDirect(Math.max(bytes.length, 4_096));
        }
        owned.put(0, bytes, 0, bytes.length);
        address = owned.address();
        size = bytes.length;
        return this;
    }

    long address() {
        return address;
    }

    long size() {
        return size;
    }

    /** The header of the overflow page on which this value starts. */
    Pointer pageHeader() {
        return MEMORY.newPointer(address - Page.HEADER_BYTES);
    }

    byte[] toArray() {
        byte[] bytes = new byte[Math.toIntExact(size)];
        MEMORY.newPointer(address).get(0, bytes, 0, bytes.length);
        return bytes;
    }

    /** Copies the bytes to the start of the buffer. If they do not fit, it copies them to a new array instead. */
    ByteBuffer copyTo(byte[] buffer) {
        if (size > buffer.length) {
            return ByteBuffer.wrap(toArray());
        }
        MEMORY.newPointer(address).get(0, buffer, 0, (int) size);
        return ByteBuffer.wrap(buffer, 0, (int) size);
    }

    private static final class Adapter extends BufferProxy<NativeBytes> {

        @Override
        protected NativeBytes allocate() {
            return new NativeBytes();
        }

        @Override
        protected void deallocate(NativeBytes result) {}

        @Override
        protected byte[] getBytes(NativeBytes bytes) {
            return bytes.toArray();
        }

        @Override
        protected Comparator<NativeBytes> getSignedComparator() {
            return Comparator.comparing(NativeBytes::toArray, Arrays::compare);
        }

        @Override
        protected Comparator<NativeBytes> getUnsignedComparator() {
            return Comparator.comparing(NativeBytes::toArray, Arrays::compareUnsigned);
        }

        @Override
        protected @Nullable Pointer in(NativeBytes argument, Pointer struct) {
            struct.putLong(STRUCT_FIELD_OFFSET_SIZE, argument.size);
            struct.putAddress(STRUCT_FIELD_OFFSET_DATA, argument.address);
            return argument.owned;
        }

        @Override
        protected Pointer in(NativeBytes argument, int size, Pointer struct) {
            throw new UnsupportedOperationException("MDB_RESERVE is not used");
        }

        @Override
        protected NativeBytes out(NativeBytes result, Pointer struct) {
            result.size = struct.getLong(STRUCT_FIELD_OFFSET_SIZE);
            result.address = struct.getAddress(STRUCT_FIELD_OFFSET_DATA);
            return result;
        }
    }
}
