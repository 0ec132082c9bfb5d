package io.raftify.member.recovery;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.ZipOutputStream;

/** An ordinary zip archive whose compression restarts at intervals, so that damage spoils one interval instead of all that follows. */
final class RestartableZip extends ZipOutputStream {

    private static final int INTERVAL_BYTES = 128 << 10;

    private long sinceRestart;

    RestartableZip(OutputStream out) {
        super(out);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
        super.write(bytes, offset, length);
        sinceRestart += length;
        if (sinceRestart >= INTERVAL_BYTES) {
            sinceRestart = 0;
            int count;
            do {
                count = def.deflate(buf, 0, buf.length, Deflater.FULL_FLUSH);
                out.write(buf, 0, count);
            } while (count == buf.length);
        }
    }
}
