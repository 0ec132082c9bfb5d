package com.alipay.sofa.jraft.util;

import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * Stands in for the engine's own class, by which every member checks every entry twice. That one looks up each byte in a table, and took
 * a twentieth of all processor time; a CRC-32C is an instruction of the processor. Not thread-safe.
 */
public final class CRC64 implements Checksum {

    private final CRC32C checksum = new CRC32C();

    @Override
    public void update(int oneByte) {
        checksum.update(oneByte);
    }

    @Override
    public void update(byte[] bytes, int offset, int length) {
        checksum.update(bytes, offset, length);
    }

    @Override
    public long getValue() {
        return checksum.getValue();
    }

    @Override
    public void reset() {
        checksum.reset();
    }
}
