package io.raftify.cli.dump;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.engine.MemberFiles;
import io.raftify.internal.DataLayout;
import io.raftify.member.common.DamageText;
import io.raftify.member.dedup.ExactlyOnce;
import io.raftify.node.CommittedCommand;
import io.raftify.node.RaftException;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.codec.CallPayload;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.schema.SchemaType;
import io.raftify.replication.graph.PlainGraph;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.storage.StoreReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The commands that follow the snapshot in the log. Only the application can apply them. */
final class LogTail {

    private final Source source;
    private long commands;
    private long lastIndex;
    private @Nullable String problem;

    LogTail(Source source) {
        this.source = source;
        this.lastIndex = source.index();
        read(command -> commands++);
    }

    private void read(Consumer<CommittedCommand> receiver) {
        Path dataDir = source.dataDir();
        if (dataDir == null) {
            return;
        }
        try (StoreReader log = new MemberFiles(dataDir).store()) {
            long first = Math.max(log.bounds().first(), source.index() + 1);
            if (first > source.index() + 1) {
                problem = "the log starts at index " + first + ", and the snapshot before it is missing";
            }
            for (long index = first; index <= log.bounds().last(); index++) {
                LogEntry entry = log.entry(index);
                CommittedCommand command = entry.getType() == EntryType.ENTRY_TYPE_DATA
                        ? ExactlyOnce.read(index, entry.getId().getTerm(), entry.getData())
                        : null;
                if (command != null) {
                    receiver.accept(command);
                }
                lastIndex = index;
            }
        } catch (NoSuchFileException missing) {
            if (Files.notExists(dataDir.resolve(DataLayout.RESTORED_NOTE))) {
                problem = "the log is missing";
            }
        } catch (IOException | RaftException | UnsupportedEntryException unreadable) {
            problem = "the log cannot be read: " + DamageText.withoutAdvice(String.valueOf(unreadable.getMessage()));
        }
    }

    /** Null if it is unknown. */
    @Nullable Long commands() {
        return problem == null ? commands : null;
    }

    void warn(Report report) {
        if (commands > 0) {
            report.warn("The dump lacks the effects of " + commands + (commands == 1 ? " command" : " commands")
                    + " in the log after index " + source.index() + ", up to index " + lastIndex
                    + ". To include them, start the member and dump a backup from 'raftify backup'."
                    + " To print the commands, add --commands.");
        }
        if (problem != null) {
            report.gap(new Line("gap").with("file", "log"), problem);
        }
    }

    void print(Report report) {
        read(command -> report.print(describe(command)));
    }

    private static Line describe(CommittedCommand command) {
        Line line = new Line("command")
                .with("index", command.index())
                .with("term", command.term())
                .with("time", Instant.ofEpochMilli(command.time()))
                .with("id", command.id());
        CommandEnvelope envelope;
        try {
            envelope = CommandEnvelope.parseFrom(command.bytes());
        } catch (InvalidProtocolBufferException ofNoBean) {
            envelope = CommandEnvelope.getDefaultInstance();
        }
        if (envelope.getCommand().isEmpty()) {
            return line.with("bytes", command.bytes());
        }
        line.with("command", envelope.getCommand()).with("version", envelope.getVersion());
        byte[] payload = envelope.getPayload().toByteArray();
        try {
            if (envelope.getCodec().equals(CborCommandCodec.ID)) {
                line.with("arguments", PlainGraph.readTree(payload, SchemaType.UNKNOWN));
                return CallPayload.mayHaveGraphs(payload) && CallPayload.hasGraphs(new CborFormat(), payload)
                        ? line.with("bytes", payload)
                        : line;
            }
        } catch (RuntimeException malformed) {
            // Printed as the payload of any other codec is.
        }
        return line.with("codec", envelope.getCodec()).with("bytes", payload);
    }
}
