package io.raftify.replication.analysis;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * Constants that replace the class files of raftify's own replicated beans in a {@link CodeFingerprint}, so that a change of raftify
 * makes no other build. Only a format level may change what the commands of those beans compute.
 *
 * <p>Preview 6 hashed the class files themselves, which depend on the compiler. The constants give the same fingerprint as those
 * files, so an application keeps the id that this release gave to it. Never change them.
 */
@NullMarked
public enum OwnBeans {

    /** Preview 6 as JDK 17 compiles it. Every later release uses these, whichever JDK compiles it. */
    CURRENT(new StandIn(2_672_936, 0x96ff0028), new StandIn(22_474, 0xa9f98b0c), new StandIn(41_409, 0x05025624)),

    /** Preview 6 as JDK 25 compiles it. These only serve to recognize the commands that it has taken. */
    PREVIEW_6_BY_JDK_25(
            new StandIn(2_667_926, 0xd69fd74e), new StandIn(21_404, 0xdfb7d2d7), new StandIn(41_409, 0xf9c2c63b));

    /**
     * Zeros and four last bytes, with the length and the CRC of a bean's class files. A CRC is linear, so such bytes can replace those
     * files at any position of its input.
     */
    private record StandIn(int length, int lastBytes) {

        byte[] bytes() {
            return ByteBuffer.allocate(length)
                    .putInt(length - Integer.BYTES, lastBytes)
                    .array();
        }
    }

    @SuppressWarnings("ImmutableEnumChecker") // Map.of is immutable.
    private final Map<String, StandIn> byClass;

    OwnBeans(StandIn timers, StandIn locks, StandIn values) {
        byClass = Map.of(
                "io.raftify.replication.timers.TimerTable", timers,
                "io.raftify.coordination.LockTable", locks,
                "io.raftify.coordination.ValueTable", values);
    }

    /** Whether this is the class of one of raftify's own beans. */
    public boolean contains(Class<?> bean) {
        return byClass.containsKey(bean.getName());
    }

    void add(Class<?> bean, CRC32C checksum) {
        checksum.update(Objects.requireNonNull(byClass.get(bean.getName())).bytes());
    }
}
