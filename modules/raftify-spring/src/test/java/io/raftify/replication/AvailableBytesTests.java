package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.node.StateSnapshot;
import io.raftify.testnode.SingleMemberNode;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A streamed state may rely on {@code available()} to find the end of its bytes. */
@NullMarked
class AvailableBytesTests {

    static class Zeros implements StreamedState {

        private int length;

        @ReplicatedCommand("zeros.set")
        public void set(int next) {
            length = next;
            if (next < 0) {
                throw new IllegalStateException();
            }
        }

        @ReplicatedQuery
        public int length() {
            return length;
        }

        @Override
        public StateSnapshot snapshot() {
            int captured = length;
            return out -> {
                for (int i = 0; i < captured; i += 10) {
                    out.write(new byte[10]);
                }
            };
        }

        @Override
        public void restore(InputStream in) throws IOException {
            length = in.available();
            for (int left = length; left > 0; left -= 10) {
                assertThat(in.available()).isEqualTo(left);
                in.skipNBytes(10);
            }
            assertThat(in.available()).isZero();
        }

        @Override
        public byte[] digest() {
            return new byte[] {(byte) length};
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 1_100_000})
    void itIsExactInARollbackAndInASnapshot(int length) {
        context(Zeros.class).run(context -> {
            Zeros zeros = context.getBean(Zeros.class);
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            zeros.set(length);

            assertThatIllegalStateException().isThrownBy(() -> zeros.set(-1));
            assertThat(zeros.length()).isEqualTo(length);

            node.restore(node.writeSnapshot());
            assertThat(zeros.length()).isEqualTo(length);
        });
    }
}
