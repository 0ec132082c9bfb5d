package io.raftify.replication.state;

import io.raftify.node.StateSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.springframework.util.FastByteArrayOutputStream;

/**
 * Rolls a migrated command back as preview 1 did: field by field, except streamed state and fields declared with
 * {@code rollback = false}. Fields are serialized only if the command fails.
 */
public final class MigratedRollback implements StateImage.Replacement {

    private record Captured(StateImage image, StateSnapshot value) {}

    private final List<Captured> fields = new ArrayList<>();

    /** Captures the state before the command. No other command may be running. */
    public MigratedRollback(ApplicationState state) {
        for (BeanState bean : state.beans()) {
            for (StateField field : bean.fields()) {
                if (field.declaresRollback()) {
                    capture(StateImage.forRollback(state.only(bean, field)));
                }
            }
        }
    }

    private void capture(StateImage image) {
        StateSnapshot value;
        try {
            value = image.capture();
        } catch (UnwritableStateException unwritable) {
            value = out -> {
                throw unwritable;
            };
        }
        fields.add(new Captured(image, value));
    }

    @Override
    public void putInPlace() throws IOException {
        for (Captured field : fields) {
            FastByteArrayOutputStream bytes = new FastByteArrayOutputStream();
            try {
                field.value().writeTo(bytes);
            } catch (UnwritableStateException unwritable) {
                throw new IOException(
                        unwritable.getMessage() + ". Run preview 1 on the original directories until every"
                                + " member has a snapshot that covers this entry, then migrate again.",
                        unwritable);
            }
            field.image().read(bytes::getInputStream).putInPlace();
        }
    }
}
