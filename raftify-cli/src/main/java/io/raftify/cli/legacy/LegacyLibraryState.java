package io.raftify.cli.legacy;

import com.google.protobuf.ByteString;
import io.raftify.cli.migration.MigrationException;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.dedup.MigratedEntries;
import io.raftify.replication.wire.BusinessException;
import io.raftify.replication.wire.CommandOutcome;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Converts the library's own sections of a snapshot to their layout in format 1, which every later release reads. */
final class LegacyLibraryState {

    private static final Set<String> KNOWN =
            Set.of("time", "sessions", "keys", "admissions", "checkpoints", "given-up");
    private static final int DIGEST_BYTES = 32;
    private static final long CHECKPOINT_INTERVAL = 1_000;

    private final Map<String, byte[]> parts;

    private record Applied(String command, int version, String bean, long index) {}

    LegacyLibraryState(Map<String, byte[]> parts) throws MigrationException {
        if (!KNOWN.containsAll(parts.keySet())) {
            throw new MigrationException(
                    "The snapshot has the sections " + parts.keySet() + ", so preview 1 did not write it.");
        }
        this.parts = parts;
    }

    private DataInputStream part(String name) throws MigrationException {
        byte[] part = parts.get(name);
        if (part == null) {
            throw new MigrationException(
                    "The snapshot lacks the section '" + name + "', so preview 1 did not write it.");
        }
        return new DataInputStream(new ByteArrayInputStream(part));
    }

    /** {@link #deduplication()} before the first entry: two unnamed clocks at 0, no sessions and no keys. */
    static byte[] emptyDeduplication() {
        return new byte[2 * (Short.BYTES + Long.BYTES) + Long.BYTES + 2 * Integer.BYTES];
    }

    /** Log time, sessions and idempotency keys. */
    byte[] deduplication() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        part("time").transferTo(out);
        convertSessions(part("sessions"), out);
        convertKeys(part("keys"), out);
        return bytes.toByteArray();
    }

    private static void convertSessions(DataInputStream in, DataOutputStream out) throws IOException {
        out.writeLong(0); // last index of an expired session
        for (int sessions = copyCount(in, out); sessions > 0; sessions--) {
            out.writeLong(in.readLong()); // opened at
            out.writeLong(MigratedEntries.TAG);
            out.writeLong(in.readLong()); // last used
            out.writeLong(0); // last index
            out.writeLong(in.readLong()); // lowest retained sequence
            for (int outcomes = copyCount(in, out); outcomes > 0; outcomes--) {
                out.writeLong(in.readLong()); // sequence
                convertOutcome(in, out);
            }
        }
    }

    private static void convertKeys(DataInputStream in, DataOutputStream out) throws IOException {
        for (int keys = copyCount(in, out); keys > 0; keys--) {
            String command = in.readUTF();
            ByteString key = ByteString.copyFrom(readBytes(in, in.readInt()));
            int version = in.readInt();
            ByteString arguments = ByteString.copyFrom(readBytes(in, DIGEST_BYTES));
            writeBytes(LegacyEntries.key(command, key, version, arguments).toByteArray(), out);
            out.writeLong(in.readLong()); // first used
            convertOutcome(in, out);
        }
    }

    @SuppressWarnings("EnumOrdinal") // The stored format.
    private static void convertOutcome(DataInputStream in, DataOutputStream out) throws IOException {
        Wire.Outcome old = Wire.Outcome.parseFrom(readBytes(in, in.readInt()));
        Outcome.Kind kind = old.hasResult() ? Outcome.Kind.RESULT : kind(old.getRefusal());
        out.writeByte(kind.ordinal());
        writeBytes(old.hasResult() ? result(old.getIndex(), old.getResult()) : new byte[0], out);
    }

    private static Outcome.Kind kind(Wire.Refusal refusal) throws MigrationException {
        return switch (refusal.getReason()) {
            case EXPIRED -> Outcome.Kind.FORGOTTEN;
            case RESOLVED -> Outcome.Kind.RESOLVED;
            case KEY_REUSED -> Outcome.Kind.KEY_REUSED;
            case NOT_KEPT -> Outcome.Kind.NOT_KEPT;
            case REASON_UNSPECIFIED, UNRECOGNIZED ->
                throw new MigrationException("The snapshot has an outcome that preview 1 does not write.");
        };
    }

    private static byte[] result(long index, Wire.Result old) throws IOException {
        CommandOutcome.Builder outcome = CommandOutcome.newBuilder()
                .setIndex(index)
                .setCommand(old.getCommand())
                .setVersion(old.getVersion())
                .setCodec(old.getCodec())
                .setResultForm(old.getResultForm());
        if (old.hasException()) {
            outcome.setException(BusinessException.parseFrom(old.getException()));
        } else {
            outcome.setValue(old.getValue());
        }
        return outcome.build().toByteArray();
    }

    /** The library's sections in the image of a snapshot at this index, by name. */
    Map<String, byte[]> sections(long index) throws IOException {
        long nextCheckpoint = (index / CHECKPOINT_INTERVAL + 1) * CHECKPOINT_INTERVAL;
        return new TreeMap<>(Map.of(
                "applied-commands",
                appliedCommands(part("admissions")),
                "checkpoints",
                ByteBuffer.allocate(Long.BYTES).putLong(nextCheckpoint).array()));
    }

    /** That release listed commands and codecs separately, and allowed every combination. */
    private static byte[] appliedCommands(DataInputStream in) throws IOException {
        List<Applied> commands = new ArrayList<>();
        List<String> codecs = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            Applied applied = new Applied(in.readUTF(), in.readInt(), in.readUTF(), in.readLong());
            if (applied.version() == 0) {
                codecs.add(applied.command());
            } else {
                commands.add(applied);
            }
        }
        // Admissions have no counterpart: members announce their commands instead.
        for (int left = in.readInt(); left > 0; left--) {
            in.skipNBytes((long) in.readUnsignedShort() + Integer.BYTES);
        }
        int nested = in.readInt();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(commands.size() * codecs.size() + nested);
        for (Applied command : commands) {
            for (String codec : codecs) {
                write(command, codec, out);
            }
        }
        for (int i = 0; i < nested; i++) {
            write(new Applied(in.readUTF(), 0, in.readUTF(), in.readLong()), "", out);
        }
        return bytes.toByteArray();
    }

    private static void write(Applied applied, String codec, DataOutputStream out) throws IOException {
        out.writeUTF(applied.command());
        out.writeInt(applied.version());
        out.writeUTF(codec);
        out.writeUTF(applied.bean());
        out.writeLong(applied.index());
    }

    private static int copyCount(DataInputStream in, DataOutputStream out) throws IOException {
        int count = in.readInt();
        out.writeInt(count);
        return count;
    }

    static byte[] readBytes(DataInputStream in, int length) throws IOException {
        byte[] bytes = in.readNBytes(Math.max(0, length));
        if (bytes.length != length) {
            throw new MigrationException(
                    "The snapshot is malformed: a value of " + length + " bytes does not fit in it.");
        }
        return bytes;
    }

    static void writeBytes(byte[] bytes, DataOutputStream out) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }
}
