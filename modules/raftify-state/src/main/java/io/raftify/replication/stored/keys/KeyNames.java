package io.raftify.replication.stored.keys;

import io.raftify.replication.encoding.format.CborFormat;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.core.JsonGenerator;

/** The component names of a stored key type, in order. With them, a key can be read without its class. */
public record KeyNames(Map<String, KeyNames> components) {

    private static final int MAX_DEPTH = 500;

    /** Rewrites a key as heap state would have serialized it. */
    public byte[] toCbor(byte[] key, CborFormat format) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = format.mapper().createGenerator(bytes)) {
            copy(new KeyInput(key), out, format);
        }
        return bytes.toByteArray();
    }

    private void copy(KeyInput in, JsonGenerator out, CborFormat format) {
        int tag = in.read();
        switch (tag) {
            case Keys.NULL -> out.writeNull();
            case Keys.ENUM -> {
                var unusedOrdinal = in.signed(Keys.ORDINAL_BYTES);
                out.writeString(in.text());
            }
            case Keys.RECORD -> {
                out.writeStartObject();
                components.forEach((name, component) -> {
                    out.writeName(name);
                    component.copy(in, out, format);
                });
                out.writeEndObject();
            }
            default -> format.mapper().writeValue(out, ScalarKey.read(tag, in));
        }
    }

    public void write(DataOutputStream out) throws IOException {
        out.writeByte(components.size());
        for (Map.Entry<String, KeyNames> component : components.entrySet()) {
            out.writeUTF(component.getKey());
            component.getValue().write(out);
        }
    }

    public static KeyNames read(DataInputStream in, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new IOException("The state is malformed: a key type is nested too deeply");
        }
        Map<String, KeyNames> components = new LinkedHashMap<>();
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            components.put(in.readUTF(), read(in, depth + 1));
        }
        return new KeyNames(components);
    }
}
