package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftify.actuate.Readiness;
import io.raftify.annotation.Attempt;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.engine.BackupArchive;
import io.raftify.leadership.LeaderOnly;
import io.raftify.member.LoggedWarnings;
import io.raftify.member.peers.DiskIdentity;
import io.raftify.member.peers.PeerWatch;
import io.raftify.node.InvalidSettingException;
import io.raftify.node.PeerStatus;
import io.raftify.replication.StoredMap;
import io.raftify.seam.InternalNode;
import io.raftify.testnode.SeaweedFs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.util.FileSystemUtils;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/** Whole applications that back up on a schedule, lose their disks and restore. */
class ScheduledBackupsTests {

    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final long SEED = Long.getLong("raftify.test.seed", 42);

    @TempDir
    Path directory;

    static class Documents {

        @ReplicatedState
        private final StoredMap<Integer, byte[]> stored = StoredMap.create();

        @ReplicatedState
        private int count;

        @ReplicatedCommand("add")
        public void add(byte[] content) {
            stored.put(count++, content);
        }

        @ReplicatedQuery
        public List<Integer> hashes() {
            List<Integer> hashes = new ArrayList<>();
            for (int key = 0; key < count; key++) {
                hashes.add(Arrays.hashCode(stored.get(key)));
            }
            return hashes;
        }
    }

    @EnableAutoConfiguration
    @Import(Documents.class)
    static class Application {}

    static class Reports {

        private final Map<String, String> ids = new ConcurrentHashMap<>();

        @LeaderEffect(value = "report", cron = "* * * * * *", catchUp = true)
        public void send(String time, Attempt attempt) {
            ids.put(time, attempt.id());
        }

        @LeaderOnly
        public void poll() {
            ids.put("poll", "");
        }

        public Map<String, String> sent() {
            return Map.copyOf(ids);
        }
    }

    @Import({Application.class, Reports.class})
    static class ReportingApplication {}

    /** Its client loses the server for good in the middle of the first large upload, as if the process were killed. */
    @Import(Application.class)
    static class S3Application {

        static final AtomicReference<String> killed = new AtomicReference<>();

        @Bean
        S3Client s3(Environment environment) {
            String self = environment.getRequiredProperty("raftify.node-id");
            AtomicBoolean dead = new AtomicBoolean();
            ExecutionInterceptor kill = new ExecutionInterceptor() {
                @Override
                public void beforeExecution(Context.BeforeExecution context, ExecutionAttributes attributes) {
                    if (context.request() instanceof UploadPartRequest part
                            && part.partNumber() == 2
                            && killed.compareAndSet(null, self)) {
                        dead.set(true);
                    }
                    if (dead.get()) {
                        throw SdkClientException.create("killed");
                    }
                }
            };
            return client(environment.getRequiredProperty("test.endpoint"))
                    .overrideConfiguration(configuration -> configuration.addExecutionInterceptor(kill))
                    .build();
        }
    }

    @Test
    @Tag("extended")
    void aMemberRestoresOnlyAnIntactBackupAndOnlyIntoAnEmptyDirectory() throws IOException {
        try (Members members = members(1)) {
            members.start();
            List<Integer> expected = add(members, "n1", 3, 10);
            String name = awaitBackup(members);
            MeterRegistry meters = members.bean("n1", MeterRegistry.class);
            patiently().until(() -> meters.get("raftify.backup.age").timeGauge().value() >= 0);
            assertThat(meters.get("raftify.backup.interval").timeGauge().value(TimeUnit.SECONDS))
                    .isOne();
            assertThat(meters.get("raftify.backup.failures").functionCounter().count())
                    .isZero();
            loseDisks(members, List.of("n1"));
            Path dataDir = directory.resolve("n1");

            restore(members, "test/typo.zip");
            assertThatThrownBy(() -> members.start("n1"))
                    .hasMessageContainingAll("does not exist", "The latest backups", ".zip]");
            assertThat(dataDir).isEmptyDirectory();

            byte[] damaged = Files.readAllBytes(location().resolve(name));
            Files.write(location().resolve("damaged.zip"), Arrays.copyOf(damaged, damaged.length / 2));
            restore(members, "damaged.zip");
            assertThatThrownBy(() -> members.start("n1")).hasMessageContaining("not a complete raftify backup");
            assertThat(dataDir).isEmptyDirectory();

            // What a process leaves that is killed while it unpacks.
            Files.writeString(
                    Files.createDirectory(dataDir.resolve("restore.pending")).resolve("backup.zip"), "half");
            Files.createDirectories(dataDir.resolve("restore.partial/snapshots"));
            Files.createFile(dataDir.resolve("restored.txt"));
            restore(members, name);
            members.start("n1");
            assertThat(members.bean("n1", Documents.class).hashes()).isEqualTo(expected);
            assertThat(dataDir.resolve("restore.pending")).doesNotExist();

            List<Integer> later = add(members, "n1", 1, 10);
            members.stop("n1");
            members.start("n1");
            assertThat(members.bean("n1", Documents.class).hashes()).isEqualTo(later);
        }
    }

    @Test
    @Tag("slow")
    void aRestoreThatWasKilledBeforeItBeganTheClusterIsFinished() throws IOException {
        try (Members members = members(1)) {
            members.start();
            List<Integer> expected = add(members, "n1", 3, 10);
            String name = awaitBackup(members);
            loseDisks(members, List.of("n1"));
            Path dataDir = directory.resolve("n1");
            new BackupArchive(location().resolve(name)).restore(dataDir);
            members.start("n1");
            members.stop("n1");
            Files.writeString(
                    Files.createDirectory(dataDir.resolve("restore.pending")).resolve("name"), name);

            restore(members, "other.zip");
            assertThatThrownBy(() -> members.start("n1")).hasMessageContaining("unfinished restore of another backup");
            restore(members, name);
            members.start("n1");

            assertThat(members.bean("n1", Documents.class).hashes()).isEqualTo(expected);
            assertThat(members.bean("n1", InternalNode.class).warnings()).doesNotContainKey("restored");
        }
    }

    @Test
    @Tag("slow")
    void aPropertyLeftOnAllMembersRestoresOnceAndNeverRollsBack() throws IOException {
        try (Members members = members(3)) {
            members.start();
            List<Integer> expected = add(members, "n2", 5, 10);
            String name = awaitBackup(members);
            loseDisks(members, ALL);

            restore(members, name);
            try (LoggedWarnings peers = new LoggedWarnings(PeerWatch.class);
                    LoggedWarnings disks = new LoggedWarnings(DiskIdentity.class)) {
                members.start();
                awaitComplete(members, expected);
                assertThat(peers.lines() + " " + disks.lines())
                        .doesNotContain("raftify recover", "empty data directory", "join=true");
            }
            String clusterId = members.bean("n1", InternalNode.class).clusterId();
            assertThat(name).doesNotContain(clusterId);

            List<Integer> later = add(members, "n3", 5, 10);
            loseDisks(members, List.of("n1"));
            members.start("n1");
            awaitComplete(members, later);
            assertThat(members.bean("n1", InternalNode.class).clusterId()).isEqualTo(clusterId);

            // Two empty members are a majority, but the third one has newer data.
            patiently().until(() -> members.status("n3").peers().stream().allMatch(PeerStatus::connected));
            members.stop("n3");
            loseDisks(members, List.of("n1", "n2"));
            CompletableFuture<?> first =
                    CompletableFuture.runAsync(() -> members.start("n1"), task -> new Thread(task).start());
            members.start("n2");
            assertThat(directory.resolve("n1")).doesNotExist();
            members.start("n3");
            first.join();
            assertThat(members.bean("n1", InternalNode.class).clusterId()).isIn(null, clusterId);
            assertThat(members.status("n1").leading()).isFalse();
        }
    }

    @Test
    @Tag("slow")
    void aPropertyOnOneLaterMemberRestoresIfTheOthersJoin() throws IOException {
        try (Members members = members(3)) {
            members.start();
            List<Integer> expected = add(members, "n1", 5, 10);
            String name = awaitBackup(members);
            loseDisks(members, ALL);

            ALL.forEach(id -> members.with(
                    id, List.of(id.equals("n2") ? "raftify.backup.restore=" + name : "raftify.cluster.join=true")));
            members.start();

            awaitComplete(members, expected);
        }
    }

    @Test
    @Tag("slow")
    void anEmptyClusterLeavesTheBackupsOfTheLostOneAndABrokenStoreOnlyWarns() throws IOException {
        try (Members members = members(1)) {
            members.with("n1", List.of("raftify.backup.keep=1", "raftify.backup.keep-daily=0"));
            members.start();
            add(members, "n1", 1, 10);
            awaitBackup(members);
            loseDisks(members, List.of("n1"));
            List<String> before = backups();

            restart(
                    members,
                    "raftify.backup.keep=1",
                    "raftify.backup.keep-daily=0",
                    "raftify.backup.abandoned=" + clusterOf(before.get(0)));
            String first = awaitBackup(members);
            patiently().ignoreExceptions().until(() -> !backups().contains(first));
            assertThat(backups()).containsAll(before);

            members.stop("n1");
            FileSystemUtils.deleteRecursively(location());
            Files.createFile(location());
            members.start();
            InternalNode node = members.bean("n1", InternalNode.class);
            patiently().until(() -> node.warnings().containsKey("backupFailing"));
            assertThat(Readiness.of(node.status()).ready()).isTrue();
            assertThat(add(members, "n1", 1, 10)).hasSize(1);

            Files.delete(location());
            patiently().until(() -> !node.warnings().containsKey("backupFailing"));
            assertThat(members.bean("n1", MeterRegistry.class)
                            .get("raftify.backup.failures")
                            .functionCounter()
                            .count())
                    .isPositive();
        }
    }

    @Test
    @Tag("slow")
    void theNextLeaderReplacesAKilledUploadAndTheClusterReturnsFromS3() throws IOException {
        S3Application.killed.set(null);
        try (SeaweedFs server = new SeaweedFs(directory.resolve("s3"));
                S3Client s3 = client(server.endpoint()).build();
                Members members = new Members(
                        3,
                        directory,
                        S3Application.class,
                        "spring.grpc.server.enabled=false",
                        "test.endpoint=" + server.endpoint(),
                        "raftify.backup.location=s3://" + SeaweedFs.BUCKET + "/shop/",
                        "raftify.backup.interval=5s")) {
            members.start();
            List<Integer> expected = add(members, "n1", 40, 512 << 10);
            patiently().until(() -> S3Application.killed.get() != null);
            assertThat(s3.listMultipartUploads(request -> request.bucket(SeaweedFs.BUCKET))
                            .uploads())
                    .isNotEmpty();

            members.stop(S3Application.killed.get());

            String own = "shop/test/"
                    + members.bean(members.leader(), InternalNode.class).clusterId();
            long index = members.bean(members.leader(), InternalNode.class)
                    .readIndex(Duration.ofMinutes(1))
                    .join();
            String name = patiently()
                    .until(
                            () -> newest(
                                    s3
                                            .listObjectsV2(request -> request.bucket(SeaweedFs.BUCKET)
                                                    .prefix(own))
                                            .contents()
                                            .stream()
                                            .map(S3Object::key),
                                    index),
                            Optional::isPresent)
                    .orElseThrow();
            patiently()
                    .until(() -> s3.listMultipartUploads(request -> request.bucket(SeaweedFs.BUCKET))
                            .uploads()
                            .isEmpty());

            loseDisks(members, ALL);
            restore(members, name.substring("shop/".length()));
            members.start();
            awaitComplete(members, expected);
        }
    }

    @Test
    @Tag("slow")
    void noClockDecidesTheAdviceAndCompetingLineagesAreNotChosenBetween() throws IOException {
        plant("test/lost/20990101T000000Z-1.zip");
        plant("test/lost/20260101T000000Z-1000.zip");
        try (Members members = members(1)) {
            assertThatThrownBy(() -> members.start("n1"))
                    .hasStackTraceContaining("restore=test/lost/20260101T000000Z-1000.zip");

            plant("test/copy/20260102T000000Z-2000.zip");
            assertThatThrownBy(() -> members.start("n1"))
                    .rootCause()
                    .hasMessageContainingAll("-1000.zip", "-2000.zip", "abandoned=copy,lost.")
                    .hasMessageNotContaining("restore=");
        }
    }

    @Test
    @Tag("extended")
    void anEmptyMemberFoundsNoClusterBesideItsBackupsAndCanThenRestoreOne() throws IOException {
        try (Members members = members(1)) {
            members.start();
            List<Integer> expected = add(members, "n1", 3, 10);
            awaitBackup(members);
            loseDisks(members, ALL);
            String name = newest(files().stream(), 0).orElseThrow();

            assertThatThrownBy(() -> members.start("n1"))
                    .rootCause()
                    .hasMessageContainingAll(
                            "raftify.backup.restore=" + name, "raftify.backup.abandoned=" + clusterOf(name));
            assertThatThrownBy(() -> restart(members, "raftify.backup.restore=test/typo.zip"))
                    .hasMessageContaining("does not exist");
            restart(members, "raftify.backup.restore=" + name);

            assertThat(members.bean("n1", Documents.class).hashes()).isEqualTo(expected);
        }
    }

    @Test
    @Tag("slow")
    void emptyMembersWaitBesideTheirBackupsAndRestoreOneInARollingRestart() throws IOException {
        try (Members members = members(3)) {
            members.start();
            List<Integer> expected = add(members, "n2", 5, 10);
            String name = awaitBackup(members);
            loseDisks(members, ALL);

            members.start();
            for (String id : ALL) {
                InternalNode node = members.bean(id, InternalNode.class);
                patiently()
                        .untilAsserted(() -> assertThat(node.warnings().get("notFounded"))
                                .contains("raftify.backup.restore=", "raftify.backup.abandoned=" + clusterOf(name)));
                assertThat(node.clusterId()).isNull();
                assertThat(node.status().term()).isZero();
            }

            restore(members, name);
            for (String id : ALL) {
                members.stop(id);
                members.start(id);
            }
            awaitComplete(members, expected);
            assertThat(warnings(members)).doesNotContainKey("notFounded");
        }
    }

    @Test
    @Tag("slow")
    void anUnreachableLocationHoldsUpOnlyTheFounding() throws IOException {
        Files.createFile(location());
        try (Members members = members(3)) {
            members.start();
            assertThat(awaitWarning(members, "notFounded")).contains("cannot be listed");

            Files.delete(location());
            ALL.forEach(members::awaitReady);
            List<Integer> expected = add(members, "n2", 5, 10);
            awaitBackup(members);

            loseDisks(members, List.of("n1"));
            members.start("n1");
            awaitComplete(members, expected);

            ALL.forEach(members::stop);
            Files.move(location(), directory.resolve("moved"));
            Files.createFile(location());
            loseDisks(members, List.of("n1"));
            members.start();
            awaitComplete(members, expected);
        }
    }

    @Test
    @Tag("slow")
    void aForgottenPropertyRestoresNothingUntilTheLaterClusterIsNamedOrAbandoned() throws IOException {
        try (Members members = members(1)) {
            members.start();
            List<Integer> oldest = add(members, "n1", 1, 10);
            awaitBackup(members);
            loseDisks(members, ALL);
            String forgotten =
                    "raftify.backup.restore=" + newest(files().stream(), 0).orElseThrow();
            restart(members, forgotten);
            List<Integer> earlier = add(members, "n1", 2, 10);
            String chosen = awaitBackup(members);
            add(members, "n1", 5, 10);
            String lost = clusterOf(awaitBackup(members));
            assertThat(warnings(members)).doesNotContainKey("backupsCompete");
            loseDisks(members, ALL);

            assertThatThrownBy(() -> members.start("n1"))
                    .hasMessageContainingAll("a later cluster", "restore=test/" + lost, "abandoned=" + lost + ".");

            // An older backup of the latest cluster is a choice, and no leftover.
            restart(members, "raftify.backup.restore=" + chosen);
            assertThat(members.bean("n1", Documents.class).hashes()).isEqualTo(earlier);
            String third = clusterOf(awaitBackup(members));
            assertThat(awaitWarning(members, "backupsCompete")).contains("test/" + lost, "abandoned=" + lost + " ");
            loseDisks(members, ALL);

            restart(members, forgotten, "raftify.backup.abandoned=" + lost + "," + third);
            assertThat(members.bean("n1", Documents.class).hashes()).isEqualTo(oldest);
            awaitBackup(members);
            assertThat(warnings(members)).doesNotContainKey("backupsCompete");
        }
    }

    @Test
    @Tag("slow")
    void aRecoveryAndARestoreByHandRecordTheirOrigins() throws IOException {
        String name;
        try (Members members = members(2)) {
            members.start();
            add(members, "n1", 1, 10);
            String first = awaitBackup(members).split("/", -1)[1];
            members.stop("n2");
            patiently()
                    .ignoreExceptions()
                    .untilAsserted(() ->
                            members.bean("n1", InternalNode.class).recover().join());
            name = awaitBackupWithOrigin(members, first);
            loseDisks(members, ALL);
        }
        new BackupArchive(location().resolve(name)).restore(directory.resolve("n1"));
        try (Members members = members(1)) {
            members.start().bean("n1", InternalNode.class).recover().join();
            awaitBackupWithOrigin(members, name.split("/", -1)[1]);
        }
    }

    @Test
    @Tag("slow")
    @ExtendWith(OutputCaptureExtension.class)
    void aRehearsalOnlyReadsAndNeverMixesWithARealMember(CapturedOutput output) throws IOException {
        try (Members members = members(1).runs("n1", ReportingApplication.class)) {
            members.start();
            List<Integer> expected = add(members, "n1", 3, 10);
            String rehearse = "raftify.backup.rehearse=" + awaitBackup(members);
            assertThatThrownBy(() -> restart(members, rehearse)).hasMessageContaining("has data");
            loseDisks(members, ALL);
            List<String> before = files();
            assertThatThrownBy(() -> restart(members, "raftify.backup.rehearse=latest"))
                    .hasMessageContaining("one for each lineage")
                    .isInstanceOfSatisfying(
                            InvalidSettingException.class,
                            rejected -> assertThat(rejected.setting()).isEqualTo("raftify.backup.rehearse"));

            for (int start = 0; start < 2; start++) {
                restart(members, rehearse);
                assertThat(members.bean("n1", Documents.class).hashes()).isEqualTo(expected);
                assertThat(warnings(members)).containsKey("rehearsal").doesNotContainKey("paused");
                Reports reports = members.bean("n1", Reports.class);
                reports.poll();
                patiently()
                        .during(Duration.ofSeconds(2))
                        .until(() -> reports.sent().isEmpty());
            }

            assertThat(output.getAll().lines().filter(line -> line.contains("has restored")))
                    .isNotEmpty()
                    .noneMatch(line -> line.contains("raftify.backup.restore"));
            assertThatThrownBy(() -> restart(members)).hasStackTraceContaining("holds a rehearsal");
            assertThat(files()).containsExactlyInAnyOrderElementsOf(before);
        }
    }

    @Test
    @Tag("slow")
    void aRunThatARestoreRepeatsKeepsItsId() throws IOException {
        try (Members members = members(1).runs("n1", ReportingApplication.class)) {
            members.start();
            Reports first = members.bean("n1", Reports.class);
            int earlier = first.sent().size();
            patiently().until(() -> first.sent().size() > earlier + 1);
            String name = awaitBackup(members);
            add(members, "n1", 20, 10);
            int runs = first.sent().size();
            patiently().until(() -> first.sent().size() > runs + 1);
            loseDisks(members, ALL);
            String last = Collections.max(first.sent().keySet());

            restore(members, name);
            Reports second = members.start().bean("n1", Reports.class);
            members.bean("n1", InternalNode.class)
                    .resume(false, Duration.ofMinutes(1))
                    .join();

            patiently().until(() -> second.sent().containsKey(last));
            assertThat(second.sent().get(last)).isEqualTo(first.sent().get(last));
            assertThat(first.sent().values()).doesNotHaveDuplicates();
        }
    }

    private String awaitBackupWithOrigin(Members members, String parent) throws IOException {
        add(members, "n1", 1, 10);
        String name = awaitBackup(members);
        assertThat(location().resolve(name).getParent()).isDirectoryContaining("glob:**/from-" + parent + "-*.origin");
        return name;
    }

    private static String clusterOf(String backup) {
        return backup.split("/", -1)[1];
    }

    private void plant(String name) throws IOException {
        Files.createDirectories(location().resolve(name).getParent());
        Files.createFile(location().resolve(name));
        Files.createFile(location().resolve(name + ".sha256"));
    }

    private static void restart(Members members, String... properties) {
        members.stop("n1");
        members.with("n1", List.of(properties));
        members.start("n1");
    }

    private static Map<String, String> warnings(Members members) {
        return members.bean("n1", InternalNode.class).warnings();
    }

    private static String awaitWarning(Members members, String name) {
        return patiently().until(() -> warnings(members).get(name), Objects::nonNull);
    }

    private static S3ClientBuilder client(String endpoint) {
        return S3Client.builder()
                .endpointOverride(URI.create(endpoint))
                .forcePathStyle(true)
                .region(Region.of(SeaweedFs.REGION))
                .credentialsProvider(StaticCredentialsProvider.create(
                        AwsBasicCredentials.create(SeaweedFs.ACCESS_KEY, SeaweedFs.SECRET_KEY)));
    }

    private Path location() {
        return directory.resolve("backups");
    }

    private Members members(int size) {
        return new Members(
                size,
                directory,
                Application.class,
                "spring.grpc.server.enabled=false",
                "raftify.backup.location=" + location(),
                "raftify.backup.interval=1s");
    }

    private static void restore(Members members, String name) {
        ALL.forEach(id -> members.with(id, List.of("raftify.backup.restore=" + name)));
    }

    private void loseDisks(Members members, List<String> ids) throws IOException {
        for (String id : ids) {
            members.stop(id);
            FileSystemUtils.deleteRecursively(directory.resolve(id));
        }
    }

    /** Returns the whole state afterwards. */
    private static List<Integer> add(Members members, String id, int count, int bytes) {
        System.out.println("seed " + SEED);
        Random random = new Random(SEED);
        Documents documents = members.bean(id, Documents.class);
        for (int i = 0; i < count; i++) {
            byte[] content = new byte[bytes];
            random.nextBytes(content);
            documents.add(content);
        }
        return documents.hashes();
    }

    /** Waits for a backup of this cluster with all commands so far. */
    private String awaitBackup(Members members) {
        InternalNode leader = members.bean(members.leader(), InternalNode.class);
        long index = leader.readIndex(Duration.ofMinutes(1)).join();
        return patiently()
                .ignoreExceptions()
                .until(
                        () -> newest(files().stream().filter(name -> name.contains(leader.clusterId())), index),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static Optional<String> newest(Stream<String> files, long minIndex) {
        return files.filter(name -> name.endsWith(".zip.sha256"))
                .map(name -> name.replace(".sha256", ""))
                .filter(name -> Long.parseLong(name.replaceAll(".*-|\\.zip", "")) >= minIndex)
                .max(Comparator.naturalOrder());
    }

    private List<String> backups() throws IOException {
        return files().stream().filter(name -> name.endsWith(".zip")).toList();
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.walk(location())) {
            return files.map(file -> location().relativize(file).toString().replace('\\', '/'))
                    .toList();
        }
    }

    private static void awaitComplete(Members members, List<Integer> expected) {
        for (String id : ALL) {
            patiently().ignoreExceptions().untilAsserted(() -> {
                assertThat(members.status(id).caughtUp()).isTrue();
                assertThat(members.status(id).peers()).hasSize(2).allMatch(PeerStatus::voter);
                assertThat(members.bean(id, Documents.class).hashes()).isEqualTo(expected);
            });
        }
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(2));
    }
}
