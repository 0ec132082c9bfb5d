package io.raftify.compatibility;

import io.raftify.client.CallFailedException;
import io.raftify.leadership.LeaderOnlyAdvisor;
import io.raftify.node.CompactionFailedException;
import io.raftify.node.DiskFullException;
import io.raftify.node.ExpiredCallException;
import io.raftify.node.IdempotencyKeyReusedException;
import io.raftify.node.InvalidSettingException;
import io.raftify.node.NoLeaderException;
import io.raftify.node.NodeStartException;
import io.raftify.node.NodeStoppedException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.OverloadedException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.ProposalTooLargeException;
import io.raftify.node.ReadUnavailableException;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.RemoteCommandException;
import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.ResultTooLargeException;
import io.raftify.replication.UnsupportedArgumentException;
import io.raftify.replication.UnsupportedCommandException;
import io.raftify.replication.journal.Journal;
import io.raftify.storage.DamagedException;
import java.io.IOException;
import java.io.Serializable;
import java.lang.reflect.Constructor;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.SerializationUtils;

/** One object of each serializable class that a release has supported. Never change a sample, because the baselines hold it. */
@NullMarked
final class SerialSamples {

    /** Has the stream of each sample, under the name of its class. */
    static final String FILE = "serialized.zip";

    static final String COMMAND_ID = "n2-17-4";

    private SerialSamples() {}

    /** Serializes the samples with the classes of this JVM. */
    static void write(Path file) throws IOException, ReflectiveOperationException {
        Map<String, byte[]> streams = new TreeMap<>();
        byClassName().forEach((name, sample) -> streams.put(name, SerializationUtils.serialize(sample)));
        Archives.write(file, streams);
    }

    static Map<String, Serializable> byClassName() throws ReflectiveOperationException {
        Map<String, Serializable> samples = new TreeMap<>();
        all().forEach(sample -> samples.put(sample.getClass().getName(), sample));
        return samples;
    }

    private static List<Serializable> all() throws ReflectiveOperationException {
        IllegalArgumentException cause = new IllegalArgumentException("the cause");
        return List.of(
                failedCall(cause),
                new LeaderOnlyAdvisor(() -> {
                    throw new IllegalStateException("The sample advises no bean");
                }),
                new CompactionFailedException("not compacted", Map.of("n3", "no space")),
                new DiskFullException("disk full"),
                new ExpiredCallException("expired"),
                new IdempotencyKeyReusedException("key reused"),
                new InvalidSettingException("raftify.id", "no id"),
                new NoLeaderException("no leader"),
                new NodeStartException(NodeStartException.Reason.CORRUPT, "corrupt", cause),
                new NodeStoppedException("stopped"),
                new OutcomeUnknownException("No answer.", COMMAND_ID, () -> "paid"),
                OverloadedException.withoutStackTrace("too late"),
                new ProposalRejectedException("rejected"),
                new ProposalTooLargeException("too large"),
                new ReadUnavailableException("no read"),
                new UnsupportedEntryException("unknown entry", cause),
                internal("io.raftify.replication.CommandGivenUpException", "given up"),
                internal("io.raftify.replication.IdempotencyKeyReusedException", "key reused"),
                new RemoteCommandException("till.pay", "com.example.Declined", "declined", cause),
                new ReplicatedBeanException("till", String.class, null, "It is final.", "Open it."),
                new ResultTooLargeException("result too large"),
                new UnsupportedArgumentException(cause),
                new UnsupportedCommandException("till.pay", 2, "not supported", List.of("n2"), List.of("n3")),
                new Journal.MismatchException("another history"),
                new DamagedException("damaged"));
    }

    /** An exception whose class is no longer public. */
    private static Throwable internal(String className, String message) throws ReflectiveOperationException {
        Constructor<? extends Throwable> constructor =
                Class.forName(className).asSubclass(Throwable.class).getDeclaredConstructor(String.class);
        constructor.setAccessible(true);
        return constructor.newInstance(message);
    }

    /** Only the client can call this constructor. */
    private static CallFailedException failedCall(Throwable cause) throws ReflectiveOperationException {
        Constructor<CallFailedException> constructor = CallFailedException.class.getDeclaredConstructor(
                CallFailedException.Fate.class, String.class, Throwable.class);
        constructor.setAccessible(true);
        return constructor.newInstance(CallFailedException.Fate.UNKNOWN, "no answer", cause);
    }
}
