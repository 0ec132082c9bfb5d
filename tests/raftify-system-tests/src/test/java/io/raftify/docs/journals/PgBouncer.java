package io.raftify.docs.journals;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftify.docs.outbox.Postgres;
import io.raftify.member.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.springframework.web.util.UriComponentsBuilder;

/** A PgBouncer on loopback that lends a connection for one transaction at a time. */
final class PgBouncer implements AutoCloseable {

    private static final Path PROGRAM = Path.of("/usr/sbin/pgbouncer");

    private final int port = FreePorts.one();
    private final Process pool;

    PgBouncer(Postgres postgres, Path directory) throws IOException {
        assumeTrue(Files.isExecutable(PROGRAM), "PgBouncer is not installed. Install the package pgbouncer.");
        URI server = URI.create(postgres.url().substring("jdbc:".length()));
        String password =
                UriComponentsBuilder.fromUri(server).build().getQueryParams().getFirst("password");
        Path settings =
                Files.writeString(directory.resolve("pgbouncer.ini"), """
                [databases]
                postgres = host=127.0.0.1 port=%d user=shop password=%s

                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %d
                unix_socket_dir =
                auth_type = any
                pool_mode = transaction
                ignore_startup_parameters = extra_float_digits
                """.formatted(server.getPort(), password, port));
        List<String> command = new ArrayList<>(List.of(PROGRAM.toString(), settings.toString()));
        if ("root".equals(System.getProperty("user.name"))) {
            command.add("--user=postgres");
        }
        pool = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("pgbouncer.log").toFile())
                .start();
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(SQLException.class)
                .untilAsserted(() -> DriverManager.getConnection(url()).close());
    }

    /** Before version 1.21, PgBouncer cannot keep prepared statements. */
    String url() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=shop&prepareThreshold=0";
    }

    @Override
    public void close() {
        pool.destroyForcibly().onExit().join();
    }
}
