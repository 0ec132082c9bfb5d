package io.raftify.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.autoconfigure.RaftifyAutoConfiguration;
import io.raftify.member.FreePorts;
import io.raftify.node.InvalidSettingException;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Tag("extended")
class BackupPropertiesTests {

    @TempDir
    Path directory;

    private ApplicationContextRunner member() {
        return new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(RaftifyAutoConfiguration.class, RaftifyBackupAutoConfiguration.class))
                .withPropertyValues(
                        "raftify.node-id=n1",
                        "raftify.cluster.name=shop",
                        "raftify.data-dir=" + directory.resolve("data"),
                        "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one(),
                        "raftify.backup.location=" + directory.resolve("backups"));
    }

    @ParameterizedTest
    @CsvSource({
        "interval, 60, at least 1s",
        "keep, 0, At least 1",
        "keep-daily, -1, negative",
        "restore, ../other/a.zip, relative",
        "restore, s3://bucket/a.zip, relative",
        "location, $BACKUPS/shop, $BACKUPS was not expanded",
        "location, ~nobody/backups, cannot be resolved",
        "rehearse, ../other/a.zip, relative",
        "location, gs://bucket, s3://bucket/prefix",
        "location, s3:/bucket, s3://bucket/prefix",
        "location, ${raftify.data-dir}/backups, would be lost",
        "location, ${UNSET_LOCATION}, placeholder"
    })
    void rejectsUnusableValues(String property, String value, String message) {
        member().withPropertyValues("raftify.backup." + property + "=" + value)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining(message)
                        .isInstanceOfSatisfying(
                                InvalidSettingException.class,
                                invalid -> assertThat(invalid.setting()).isEqualTo("raftify.backup." + property)));
    }

    @Test
    void explainsAHostNameThatTheSdkRejects() {
        member().withPropertyValues(
                        "raftify.storage.type=memory",
                        "raftify.backup.location=s3://bucket",
                        "raftify.backup.s3.region=us-east-1",
                        "raftify.backup.s3.endpoint=http://shop_s3_1.localhost:" + FreePorts.one())
                .withSystemProperties("aws.accessKeyId=test", "aws.secretAccessKey=test")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(InvalidSettingException.class)
                        .hasMessageContainingAll("shop_s3_1", "underscore", "alias"));
    }

    @Test
    void namesTheMissingSdk() {
        member().withClassLoader(new FilteredClassLoader("software.amazon"))
                .withPropertyValues("raftify.backup.location=s3://bucket")
                .run(context ->
                        assertThat(context).getFailure().rootCause().hasMessageContaining("software.amazon.awssdk:s3"));
    }

    @Test
    void withoutALocationTheOtherKeysMustStillBeValid() {
        ApplicationContextRunner withoutLocation = member().withPropertyValues("raftify.backup.location=");

        withoutLocation
                .withPropertyValues("raftify.backup.interval=1h", "raftify.client.timeout=long")
                .run(context -> assertThat(context).hasNotFailed());
        withoutLocation
                .withPropertyValues("raftify.backup.interval=0 0 * * * *")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("raftify.backup.interval"));
    }

    @Test
    void aRestoreNeedsALocation() {
        member().withPropertyValues("raftify.backup.location=", "raftify.backup.restore=a.zip")
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("must be set"));
    }

    @Test
    void aMemberInMemoryWarnsThatItHasNoBackups() {
        member().withPropertyValues("raftify.storage.type=memory")
                .run(context -> assertThat(
                                context.getBean(InternalNode.class).warnings().get("backupFailing"))
                        .contains("memory"));
    }

    @Test
    void aClientIgnoresTheProperties() {
        member().withPropertyValues(
                        "raftify.client.members=127.0.0.1:" + FreePorts.one(),
                        "raftify.backup.restore=a.zip",
                        "raftify.backup.keep=0")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(BackupProperties.class));
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aTildeIsTheHomeDirectory() {
        member().withPropertyValues("user.home=" + directory, "raftify.backup.location=~/backups")
                .run(context -> assertThat(context.getBean(RaftifyBackupAutoConfiguration.Backups.class)
                                .configured()
                                .location())
                        .isEqualTo(directory.resolve("backups").toString()));
    }

    @Test
    void aBucketNeedsItsScheme() {
        member().withPropertyValues(
                        "raftify.backup.location=bucket/shop",
                        "raftify.backup.s3.endpoint=http://127.0.0.1:" + FreePorts.one())
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("s3://bucket/shop"));
    }

    @Test
    void aLiteralDirectoryWithBackupsStaysInUseWithAWarning() throws IOException {
        Path literal = directory.resolve("$BACKUPS");
        Files.createDirectories(literal.resolve("shop"));

        member().withPropertyValues("raftify.backup.location=" + literal).run(context -> {
            InternalNode node = context.getBean(InternalNode.class);
            assertThat(node.warnings().get("backupLocation")).contains("literally");
            assertThat(node.operatorWarnings()).doesNotContainKey("backupLocation");
        });
    }

    @Test
    void anOldSdkFailsTheStart() {
        member().withClassLoader(
                        new FilteredClassLoader("software.amazon.awssdk.services.s3.S3ServiceClientConfiguration"))
                .withPropertyValues("raftify.backup.location=s3://bucket", "raftify.backup.s3.endpoint=invalid")
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("2.32"));
    }

    @Test
    void aRehearsalCannotJoinACluster() {
        member().withPropertyValues(
                        "raftify.backup.rehearse=a.zip", "raftify.cluster.peers.n2=127.0.0.1:" + FreePorts.one())
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("runs alone"));
    }
}
