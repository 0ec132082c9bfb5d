package io.raftify.replication.state;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Identifies the version of the application that produced a digest.
 *
 * @param fingerprint of the class files of the replicated beans
 * @param build stands for all code that the beans can use; 0 from releases up to preview 4, which ignore it
 */
public record CodeVersion(long fingerprint, List<FieldForm> fields, long build) {

    public CodeVersion(long fingerprint, List<FieldForm> fields) {
        this(fingerprint, fields, 0);
    }

    /** The build, or else the fingerprint. */
    public long identity() {
        return build != 0 ? build : fingerprint;
    }

    public boolean hasSameCodeAs(CodeVersion other) {
        return fingerprint == other.fingerprint && (build == other.build || build == 0 || other.build == 0);
    }

    /** The field of this version that continues a field of another one; empty if there is none. */
    public Optional<FieldForm> successorOf(FieldForm other) {
        return fields.stream()
                .filter(field -> field.name().equals(other.name()))
                .findFirst()
                .or(() -> fields.stream().filter(other::isRenameOf).findFirst());
    }

    public byte[] toBytes() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeLong(fingerprint);
            out.writeInt(fields.size());
            for (FieldForm field : fields) {
                out.writeUTF(field.name());
                out.writeUTF(String.join("\n", field.formerly()));
                out.writeLong(field.layout());
                out.writeLong(field.initial());
            }
            if (build != 0) {
                out.writeLong(build);
            }
        } catch (IOException nameTooLong) {
            throw new UncheckedIOException(nameTooLong);
        }
        return bytes.toByteArray();
    }

    /** Reads what {@link #toBytes()} wrote. */
    public static CodeVersion parse(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        long fingerprint = in.readLong();
        List<FieldForm> fields = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            fields.add(new FieldForm(in.readUTF(), in.readUTF().lines().toList(), in.readLong(), in.readLong()));
        }
        return new CodeVersion(fingerprint, fields, in.available() < Long.BYTES ? 0 : in.readLong());
    }
}
