package io.raftify.replication.stored;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import io.raftify.testnode.SingleMemberNode;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A stored map finds keys by their components, and rejects a key record whose {@code equals} disagrees. */
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class StoredKeyEqualityTests {

    record Name(String text) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Name name && text.equalsIgnoreCase(name.text);
        }

        @Override
        public int hashCode() {
            return text.toLowerCase(Locale.ROOT).hashCode();
        }
    }

    record Product(long id, String label) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Product product && id == product.id;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(id);
        }
    }

    record Line(int order, Product product) {}

    /** Rejects arbitrary text, so only a real key shows the mismatch. */
    record Email(String address) {
        Email {
            if (!address.contains("@")) {
                throw new IllegalArgumentException("not an address");
            }
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Email email && address.equalsIgnoreCase(email.address);
        }

        @Override
        public int hashCode() {
            return address.toLowerCase(Locale.ROOT).hashCode();
        }
    }

    record Code(String text) {
        Code {
            text = text.toUpperCase(Locale.ROOT);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Code code && text.equalsIgnoreCase(code.text);
        }

        @Override
        public int hashCode() {
            return text.hashCode();
        }
    }

    abstract static class Keyed<K> {

        abstract Map<K, Long> map();

        @ReplicatedCommand("put")
        public void put(K key) {
            map().put(key, 1L);
        }

        @ReplicatedQuery
        public boolean has(K key) {
            return map().containsKey(key);
        }
    }

    abstract static class Stored<K> extends Keyed<K> {

        @ReplicatedState
        private final StoredMap<K, Long> map = StoredMap.create();

        @Override
        Map<K, Long> map() {
            return map;
        }
    }

    static class Names extends Stored<Name> {}

    static class Lines extends Stored<Line> {}

    static class Emails extends Stored<Email> {}

    static class Codes extends Stored<Code> {}

    static class HeapEmails extends Keyed<Email> {

        @ReplicatedState
        private final Map<Email, Long> map = new HashMap<>();

        @Override
        Map<Email, Long> map() {
            return map;
        }
    }

    @Test
    void aMismatchFailsTheStart() {
        context(Names.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("'map'", "equals method of " + Name.class.getName(), "'text'"));
        context(Lines.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("equals method of " + Product.class.getName(), "'label'"));
    }

    @Test
    void aMismatchThatOnlyRealKeysShowRejectsTheirPutAndTheirMoveFromTheHeap() {
        AtomicReference<byte[]> snapshot = new AtomicReference<>();
        context().withBean("emails", HeapEmails.class).run(context -> {
            context.getBean(HeapEmails.class).put(new Email("Ann@example.org"));
            snapshot.set(context.getBean(SingleMemberNode.class).writeSnapshot());
        });
        context().withBean("emails", Emails.class).run(context -> {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> context.getBean(Emails.class).put(new Email("Ann@example.org")))
                    .withMessageContaining("equals method of " + Email.class.getName());
            assertThatThrownBy(() -> context.getBean(SingleMemberNode.class).restore(snapshot.get()))
                    .hasStackTraceContaining("equals method of " + Email.class.getName());
        });
    }

    @Test
    void anEqualsMethodThatAgreesWorksWithAWarning(CapturedOutput output) {
        context(Codes.class).run(context -> {
            context.getBean(Codes.class).put(new Code("de"));

            assertThat(context.getBean(Codes.class).has(new Code("De"))).isTrue();
        });
        assertThat(output).contains(Code.class.getName() + " is in the key of a StoredMap");
    }
}
