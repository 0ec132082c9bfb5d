package io.raftify.member.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftify.engine.JRaftNodeProvider;
import io.raftify.internal.DataLayout;
import io.raftify.member.FreePorts;
import io.raftify.member.peers.PeerRefusal;
import io.raftify.node.InvalidSettingException;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNodeSettings;
import io.raftify.transport.MemberTransport;
import io.raftify.transport.grpc.GrpcMemberTransport;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a member must not restore. The tests of the Spring Boot module restore whole clusters. */
class StartupRestoreTests {

    private static final Duration PATIENT = Duration.ofMinutes(1);

    private final List<Integer> ports = FreePorts.find(3);

    @TempDir
    Path directory;

    @Test
    void aSilentMemberMayHaveNewerData() {
        StartupRestore restore = restore(settings(1, 1, 2).build(), Duration.ofMillis(200));

        assertThatThrownBy(() -> restore.prepare("a.zip", StartupRestoreTests::noDownload))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll("a.zip was not restored", "did not answer", "n2");
        assertThat(directory.resolve("n1")).doesNotExist();
    }

    @Test
    void aMemberThatDoesNotRestoreJoins() throws IOException {
        Path file =
                Files.writeString(Files.createDirectory(directory.resolve("n1")).resolve("notes.txt"), "mine");
        StartupRestore notEmpty = restore(settings(1, 1, 2).build(), PATIENT);
        assertThat(notEmpty.effectiveSettings().join()).isFalse();

        notEmpty.prepare("a.zip", StartupRestoreTests::noDownload);
        restore(settings(2, 1, 2).join(true).build(), PATIENT).prepare("a.zip", StartupRestoreTests::noDownload);

        assertThat(notEmpty.effectiveSettings().join()).isTrue();
        assertThat(file).hasContent("mine");
    }

    @Test
    @Tag("extended")
    void membersMustNameTheSameBackup() {
        try (MemberTransport other = new GrpcMemberTransport(settings(2, 1, 2).build())) {
            other.start(refusing(PeerRefusal.RESTORING.withCode("n2 is about to restore b.zip")));

            assertThatThrownBy(() -> restore(settings(1, 1, 2).build(), PATIENT)
                            .prepare("a.zip", StartupRestoreTests::noDownload))
                    .hasMessageContainingAll("n2 names another backup", "b.zip");
        }
    }

    @Test
    @Tag("extended")
    void theFirstByNameYieldsToARestoreInProgress() {
        try (MemberTransport other = new GrpcMemberTransport(settings(2, 1, 2).build())) {
            other.start(refusing(PeerRefusal.RESTORING.withCode("n2 is about to restore a.zip [decided]")));
            StartupRestore restore = restore(settings(1, 1, 2).build(), PATIENT);

            restore.prepare("a.zip", StartupRestoreTests::noDownload);

            assertThat(restore.effectiveSettings().join()).isTrue();
        }
    }

    @Test
    @Tag("extended")
    void anUndecidedMemberIsNotSaidToRestore() throws IOException, InterruptedException {
        RaftNodeSettings last = settings(3, 1, 2, 3).build();
        try (MemberTransport other =
                        new GrpcMemberTransport(settings(2, 1, 2, 3).build());
                MemberTransport own = new GrpcMemberTransport(last)) {
            other.start(refusing(PeerRefusal.RESTORING.withCode("n2 is about to restore a.zip")));

            assertThat(new RestoreSurvey(last, "a.zip", own).objection(PATIENT)).isEqualTo("n2 precedes it by name");
        }
    }

    @Test
    @Tag("extended")
    void anUnlistedMemberThatKnowsAnEarlierDiskEndsTheRestore() {
        try (MemberTransport unlisted =
                new GrpcMemberTransport(settings(3, 1, 3).build())) {
            unlisted.start(new MemberTransport.InboundHandler() {
                @Override
                public void receive(String peer, int kind, ByteString payload, MemberTransport.Responder responder) {
                    responder.refuse("unexpected");
                }

                @Override
                public String knownDisk(String peer) {
                    return "earlier";
                }
            });
            StartupRestore restore = restore(settings(1, 1, 2).build(), PATIENT);

            restore.prepare("a.zip", StartupRestoreTests::noDownload);

            assertThat(restore.effectiveSettings().join()).isTrue();
        }
    }

    @Test
    @Tag("extended")
    void aShutdownAfterTheDownloadEndsTheRestoreAndLeavesNothing() {
        StartupRestore restore = restore(settings(1, 1).build(), PATIENT);
        try {
            assertThatThrownBy(() -> restore.prepare("a.zip", StartupRestoreTests::downloadAndInterrupt))
                    .isInstanceOf(CancellationException.class);
            assertThat(Thread.currentThread().isInterrupted()).isTrue();
        } finally {
            Thread.interrupted();
        }
        assertThat(directory.resolve("n1")).isEmptyDirectory();
    }

    /** The archive lacks a snapshot, which a restore notices only after it has read all entries. */
    private static void downloadAndInterrupt(OutputStream out) {
        try (ZipOutputStream zip = new ZipOutputStream(out)) {
            zip.putNextEntry(new ZipEntry(DataLayout.RESTORED_NOTE));
            zip.write(new byte[100]);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        Thread.currentThread().interrupt();
    }

    private static MemberTransport.InboundHandler refusing(String reason) {
        return (peer, kind, payload, responder) -> responder.refuse(reason);
    }

    private static void noDownload(OutputStream out) {
        throw new AssertionError("The member began to restore into " + out);
    }

    private static StartupRestore restore(RaftNodeSettings settings, Duration timeout) {
        return new StartupRestore(
                settings,
                JRaftNodeProvider.parts().stores(),
                GrpcMemberTransport::new,
                JRaftNodeProvider.parts().engines(),
                timeout);
    }

    private RaftNodeSettings.Builder settings(int self, int... listed) {
        RaftNodeSettings.Builder settings =
                RaftNodeSettings.builder().nodeId("n" + self).dataDir(directory.resolve("n" + self));
        for (int member : listed) {
            settings.peer("n" + member, PeerAddress.parse("127.0.0.1:" + ports.get(member - 1)));
        }
        return settings;
    }
}
