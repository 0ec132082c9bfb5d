package com.example.behavior;

import static com.example.behavior.Observations.happensWithin;
import static com.example.behavior.Observations.startOf;
import static com.example.behavior.Observations.waitFor;

import io.raftify.node.RaftNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.FileSystemUtils;

/** Scheduled backups in a directory. */
final class BackupPrograms {

    private static final String LOCATION = "`raftify.backup.location` expands `~`";
    private static final String EVERY_SECOND = "raftify.backup.interval=1s";

    private BackupPrograms() {}

    @Program(notices = LOCATION, onPreview4 = "starts", onPreview5 = "fails to start")
    static String locationThatLooksLikeAVariable(Applications applications) {
        Path share = applications.directory().resolve("$share");
        return startOf(() -> backUp(applications, share, "raftify.backup.location=" + share));
    }

    /** For example, a profile for development replaces only the location. */
    @Program(notices = LOCATION, onPreview4 = "starts", onPreview5 = "fails to start")
    static String relativeLocationBesideAnEndpoint(Applications applications) {
        return startOf(() -> backUp(
                applications,
                Path.of("local-backups"),
                "raftify.backup.location=local-backups",
                "raftify.backup.s3.endpoint=http://" + applications.service(1)));
    }

    @Program(
            notices = LOCATION,
            onPreview4 = "in a directory named ~",
            onPreview5 = "in the home directory",
            notRestored = "The backups went to another place than the one that was meant.")
    static String locationInTheHomeDirectory(Applications applications) {
        Path home = applications.directory().resolve("home");
        applications
                .member(List.of(Counter.class), "raftify.backup.location=~/backups", "user.home=" + home, EVERY_SECOND)
                .getBean(Counter.class)
                .add(1);
        waitFor(() -> hasBackup(home.toFile()) || hasBackup(new File("~")));
        return hasBackup(home.toFile()) ? "in the home directory" : "in a directory named ~";
    }

    @Program(
            notices = "`notRestored` survives a restart",
            onPreview4 = "no warning",
            onPreview5 = "a warning",
            notRestored =
                    "A restart hid that the cluster had lost its data. raftify.backup.abandoned ends the warning.")
    static String restartAfterAStartOnEmptyDisks(Applications applications) throws IOException {
        Path backups = applications.directory().resolve("backups");
        String location = "raftify.backup.location=" + backups;
        backUp(applications, backups, location).close();
        FileSystemUtils.deleteRecursively(applications.directory().resolve("n1"));
        try (ConfigurableApplicationContext empty =
                applications.member(List.of(Counter.class), location, EVERY_SECOND)) {
            empty.getBean(Counter.class).add(1);
            RaftNode node = empty.getBean(RaftNode.class);
            Path own = backups.resolve(node.status().clusterName()).resolve(String.valueOf(node.clusterId()));
            waitFor(() -> warnsOfOtherBackups(empty) && hasBackup(own.toFile()));
        }

        ConfigurableApplicationContext restarted = applications.member(List.of(Counter.class), location);
        return happensWithin(Duration.ofSeconds(10), () -> warnsOfOtherBackups(restarted)) ? "a warning" : "no warning";
    }

    private static boolean warnsOfOtherBackups(ConfigurableApplicationContext member) {
        return Stream.of("notRestored", "backupsCompete")
                .anyMatch(member.getBean(RaftNode.class).warnings()::containsKey);
    }

    private static ConfigurableApplicationContext backUp(
            Applications applications, Path expected, String... properties) {
        ConfigurableApplicationContext member = applications.member(
                List.of(Counter.class),
                Stream.concat(Stream.of(properties), Stream.of(EVERY_SECOND)).toArray(String[]::new));
        member.getBean(Counter.class).add(1);
        if (!happensWithin(Duration.ofMinutes(2), () -> hasBackup(expected.toFile()))) {
            throw new AssertionError("There is no backup in " + expected);
        }
        return member;
    }

    /** Unlike a walk of the tree, this tolerates files that disappear. */
    private static boolean hasBackup(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.getName().endsWith(".sha256")
                : Stream.of(children).anyMatch(BackupPrograms::hasBackup);
    }
}
