package io.raftify.docs.journals;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftify.member.FreePorts;
import io.raftify.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** A MariaDB server on loopback. */
final class MariaDb implements AutoCloseable {

    private static final Path SERVER = Path.of("/usr/sbin/mariadbd");

    private final int port = FreePorts.one();
    private final Process server;

    MariaDb(Path directory) throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(SERVER), "MariaDB is not installed. Install the package mariadb-server.");
        String user = "--user=" + System.getProperty("user.name");
        String data = "--datadir=" + directory.resolve("mariadb");
        Processes.run(new ProcessBuilder("mariadb-install-db", "--no-defaults", user, data), Duration.ofMinutes(2))
                .successfully();
        server = new ProcessBuilder(List.of(
                        SERVER.toString(),
                        "--no-defaults",
                        user,
                        data,
                        "--bind-address=127.0.0.1",
                        "--port=" + port,
                        "--socket=" + directory.resolve("socket"),
                        "--skip-grant-tables"))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("mariadb.log").toFile())
                .start();
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(SQLException.class)
                .untilAsserted(() -> DriverManager.getConnection(url()).close());
    }

    String url() {
        return "jdbc:mariadb://127.0.0.1:" + port + "/test?user=root";
    }

    @Override
    public void close() {
        server.destroyForcibly().onExit().join();
    }
}
