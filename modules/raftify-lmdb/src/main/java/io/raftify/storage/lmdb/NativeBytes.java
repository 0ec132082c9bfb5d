package io.raftify.storage.lmdb;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import jnr.ffi.Pointer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.BufferProxy;
import org.lmdbjava.DbiFlagSet;

/**
 * A range of native memory: a reusable argument, or a result that points into the map. lmdbjava's byte array proxy allocates native
 * memory for every call, and copies a result before its length can be checked. Its other proxies need JVM flags.
 */
final class NativeBytes {

    static final BufferProxy<NativeBytes> PROXY = new Adapter();

    /**
     * All native memory. The pointers of jnr-ffi would make each access a JNI call, in which a truncated file crashes the JVM instead of
     * throwing.
     */
    @SuppressWarnings("restricted") // LMDB itself needs native access.
    private static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

    /** Freed by the garbage collector. */
    private @Nullable MemorySegment owned;

    private long address;
    private long size;

    NativeBytes set(byte[] bytes) {
        if (owned == null || owned.byteSize() < bytes.length) {
            owned = Arena.ofAuto().allocate(Math.max(bytes.length, 4_096));
        }
        MemorySegment.copy(bytes, 0, owned, ValueLayout.JAVA_BYTE, 0, bytes.length);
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
    MemorySegment pageHeader() {
        return MEMORY.asSlice(address - Page.HEADER_BYTES, Page.HEADER_BYTES);
    }

    byte[] toArray() {
        byte[] bytes = new byte[Math.toIntExact(size)];
        MemorySegment.copy(MEMORY, ValueLayout.JAVA_BYTE, address, bytes, 0, bytes.length);
        return bytes;
    }

    /** Copies the bytes to the start of the buffer. If they do not fit, it copies them to a new array instead. */
    ByteBuffer copyTo(byte[] buffer) {
        if (size > buffer.length) {
            return ByteBuffer.wrap(toArray());
        }
        MemorySegment.copy(MEMORY, ValueLayout.JAVA_BYTE, address, buffer, 0, (int) size);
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
        public Comparator<NativeBytes> getComparator(DbiFlagSet flags) {
            return Comparator.comparing(NativeBytes::toArray, Arrays::compareUnsigned);
        }

        @Override
        protected boolean containsPrefix(NativeBytes bytes, NativeBytes prefix) {
            throw new UnsupportedOperationException("Scans by prefix are not used");
        }

        @Override
        protected NativeBytes prefixSuccessor(NativeBytes prefix) {
            throw new UnsupportedOperationException("Scans by prefix are not used");
        }

        /** Returns nothing to keep alive, because the argument outlives the call and holds its own memory. */
        @Override
        protected @Nullable Pointer in(NativeBytes argument, Pointer struct) {
            MEMORY.set(ValueLayout.JAVA_LONG_UNALIGNED, struct.address() + STRUCT_FIELD_OFFSET_SIZE, argument.size);
            MEMORY.set(ValueLayout.JAVA_LONG_UNALIGNED, struct.address() + STRUCT_FIELD_OFFSET_DATA, argument.address);
            return null;
        }

        @Override
        protected Pointer in(NativeBytes argument, int size, Pointer struct) {
            throw new UnsupportedOperationException("MDB_RESERVE is not used");
        }

        @Override
        protected NativeBytes out(NativeBytes result, Pointer struct) {
            result.size = MEMORY.get(ValueLayout.JAVA_LONG_UNALIGNED, struct.address() + STRUCT_FIELD_OFFSET_SIZE);
            result.address = MEMORY.get(ValueLayout.JAVA_LONG_UNALIGNED, struct.address() + STRUCT_FIELD_OFFSET_DATA);
            return result;
        }
    }
}
