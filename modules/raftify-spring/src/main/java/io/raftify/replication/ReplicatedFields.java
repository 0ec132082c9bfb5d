package io.raftify.replication;

import io.raftify.internal.FormatFeature;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.outcome.OutcomeReader;
import io.raftify.replication.state.ApplicationState;
import io.raftify.replication.state.StateDigests;
import io.raftify.replication.wire.CommandOutcome;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Looks at the replicated state field by field, between two commands, and at results. For tests that compare members. */
public final class ReplicatedFields {

    private ReplicatedFields() {}

    /**
     * One field marked {@link io.raftify.annotation.ReplicatedState}, or what a bean that is a {@link StreamedState} says
     * of its own.
     *
     * @param bean the bean's name
     * @param beanClass the bean's class, without proxies
     * @param name the field's name; null for the state that the bean writes itself
     * @param value what is in the field now: the live object, to be looked at by the reader alone
     * @param digest in hexadecimal; the same for values that members need not tell apart, such as hash maps in different
     *     orders
     */
    public record ReplicatedField(
            String bean,
            Class<?> beanClass,
            @Nullable String name,
            @Nullable Object value,
            String digest) {}

    /**
     * Reads all fields of all replicated beans at one moment: no command is applied until the reader returns.
     *
     * @param reader must not keep the values, nor change them
     */
    public static <R> R read(ReplicatedBeans beans, Function<List<ReplicatedField>, R> reader) {
        ReplicationParts parts = beans.parts();
        return parts.gate.shared(() -> reader.apply(fields(parts.catalog, parts.state)));
    }

    /**
     * What a command came to, as its caller would get it.
     *
     * @param outcome as {@link ReplicatedStateMachine#apply} returned it
     * @throws Exception the command's own
     */
    public static @Nullable Object result(ReplicatedBeans beans, byte[] outcome) throws Exception {
        CommandOutcome read = OutcomeReader.parse(outcome, null);
        BeanCatalog.Target target =
                Objects.requireNonNull(beans.parts().catalog.command(read.getCommand()), read.getCommand());
        return beans.parts().outcomeReader.value(target.method(), read, null);
    }

    private static List<ReplicatedField> fields(BeanCatalog catalog, ApplicationState state) {
        StateDigests ofState = new StateDigests(state);
        ofState.ignoreSharing(FormatFeature.DIGESTS_WITHOUT_SHARING.isOn(state.formatLevel()));
        Map<String, byte[]> digests = ofState.capture().digests();
        List<ReplicatedField> fields = new ArrayList<>();
        for (ReplicatedBean bean : catalog.beans()) {
            bean.state().values().forEach((field, value) -> {
                byte[] digest = Objects.requireNonNull(digests.get(bean.name() + "." + field), field);
                fields.add(new ReplicatedField(
                        bean.name(), bean.type(), field, value, HexFormat.of().formatHex(digest)));
            });
            byte[] own = digests.get(bean.name());
            if (own != null) {
                fields.add(new ReplicatedField(
                        bean.name(), bean.type(), null, null, HexFormat.of().formatHex(own)));
            }
        }
        return fields;
    }
}
