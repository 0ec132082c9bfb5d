package io.raftify.member.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftify.member.wire.Entry;
import io.raftify.member.wire.MemberQuery;
import io.raftify.node.CommittedCommand;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class DiskReserveTests {

    private static final Duration HOUR = Duration.ofHours(1);

    private final DiskReserve one = new DiskReserve("n1");
    private final DiskReserve other = new DiskReserve("n2");

    @Test
    void admitsChosenCommandsAndCleanupOnlyWhileOpen() {
        Entry.Builder lease = command("lease").setPriority(true);
        assertThat(admits(one, lease)).isFalse();
        assertThat(admits(one, Entry.newBuilder())).isFalse();

        one.open(Set.of("purge"), HOUR, 1_000);

        assertThat(admits(one, command("purge"))).isTrue();
        assertThat(admits(one, lease)).isTrue();
        assertThat(admits(one, Entry.newBuilder())).isTrue();
        assertThat(admits(one, command("add"))).isFalse();
        assertThat(admits(one, Entry.newBuilder().setFormatLevel(4))).isTrue();
        assertThat(admits(one, Entry.newBuilder().setFormatLevel(5))).isFalse();
    }

    @Test
    void closingWinsOverAnEarlierOpeningDespiteASlowClock() {
        one.open(Set.of("purge"), HOUR, 9_000);
        other.queried(queryOf(one));
        assertThat(admits(other, command("purge"))).isTrue();

        other.open(Set.of(), Duration.ZERO, 1_000);
        other.queried(queryOf(one));
        one.queried(queryOf(other));

        assertThat(other.isOpen()).isFalse();
        assertThat(one.isOpen()).isFalse();
    }

    @Test
    void queryOfAnOlderVersionChangesNothing() {
        one.open(Set.of("purge"), HOUR, 1_000);

        one.queried(MemberQuery.getDefaultInstance());

        assertThat(one.isOpen()).isTrue();
    }

    private static MemberQuery queryOf(DiskReserve reserve) {
        MemberQuery.Builder query = MemberQuery.newBuilder();
        reserve.describe(query);
        return query.build();
    }

    private static Entry.Builder command(String name) {
        return Entry.newBuilder().setCommand(ByteString.copyFromUtf8(name));
    }

    private static boolean admits(DiskReserve reserve, Entry.Builder entry) {
        return reserve.admits(entry.build().toByteArray(), new Names());
    }

    /** A command is its name. */
    private static final class Names implements StateMachine {

        @Override
        public boolean mayUseDiskReserve(byte[] command, Set<String> chosen) {
            return chosen.contains(new String(command, UTF_8));
        }

        @Override
        public byte[] apply(CommittedCommand command) {
            return command.bytes();
        }

        @Override
        public StateSnapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(StoredSnapshot snapshot) {}
    }
}
