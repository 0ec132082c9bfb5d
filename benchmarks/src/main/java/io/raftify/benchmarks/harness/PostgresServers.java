package io.raftify.benchmarks.harness;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** A primary and two standbys on loopback. A commit waits for the fsync of the primary and of either standby. */
public final class PostgresServers implements AutoCloseable {

    private static final boolean ROOT = "root".equals(System.getProperty("user.name"));

    private final Path programs;
    private final Path directory;
    private final String password = UUID.randomUUID().toString();
    private final ServerProcesses servers;
    private final List<Connection> connections = new ArrayList<>();
    private String primaryPort = "";

    public PostgresServers(Path programs, Settings settings) {
        this.programs = programs;
        directory = settings.work().resolve("postgresql");
        servers = new ServerProcesses("PostgreSQL", directory);
    }

    /** The directory of the server's programs: on the PATH, or where Debian installs them. */
    public static Optional<Path> programs() {
        File[] versions = new File("/usr/lib/postgresql").listFiles();
        return Stream.concat(
                        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                                .map(Path::of),
                        Stream.of(versions == null ? new File[0] : versions)
                                .sorted(Comparator.reverseOrder())
                                .map(version -> version.toPath().resolve("bin")))
                .filter(bin -> Stream.of("initdb", "postgres", "pg_isready", "pg_basebackup")
                        .allMatch(program -> Files.isExecutable(bin.resolve(program))))
                .findFirst();
    }

    /** Returns once both standbys are synchronous. */
    public void start() throws Exception {
        Files.writeString(Files.createDirectories(directory).resolve("password"), password);
        if (ROOT) {
            Files.setOwner(
                    directory,
                    directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
        }
        complete("initdb", "-D", "n0", "-U", "postgres", "--auth=password", "--pwfile=password", "--no-locale");
        String port = serve("n0");
        Await.until("PostgreSQL to start", () -> {
            requireRunning();
            Process probe = servers.launch(command("pg_isready", "-h", "127.0.0.1", "-p", port));
            return probe.waitFor() == 0;
        });
        for (String standby : List.of("n1", "n2")) {
            complete(
                    "pg_basebackup",
                    "-D",
                    standby,
                    "-h",
                    "127.0.0.1",
                    "-p",
                    port,
                    "-U",
                    "postgres",
                    "-R",
                    "-c",
                    "fast");
            serve(standby);
        }
        primaryPort = port;
        try (Connection connection = connect();
                PreparedStatement standbys = connection.prepareStatement(
                        "select count(*) from pg_stat_replication where sync_state = 'quorum'")) {
            Await.until("two synchronous standbys", () -> {
                requireRunning();
                return number(standbys) == 2;
            });
        }
    }

    /** Of the primary, with the credentials. */
    public String url() {
        return "jdbc:postgresql://127.0.0.1:" + primaryPort
                + "/postgres?prepareThreshold=1&socketTimeout=60&user=postgres&password=" + password;
    }

    /** Connects to the primary. {@link #close} closes the connection. */
    public Connection connect() throws SQLException {
        Connection connection = DriverManager.getConnection(url());
        connections.add(connection);
        return connection;
    }

    /** Runs a query whose result is one number. */
    public static long number(PreparedStatement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery()) {
            row.next();
            return row.getLong(1);
        }
    }

    /** Returns the server's port. */
    private String serve(String data) throws IOException {
        String port = Ports.nextAddress().replaceFirst(".*:", "");
        servers.serve(command(
                "postgres",
                "-D",
                data,
                "-h",
                "127.0.0.1",
                "-p",
                port,
                "--unix_socket_directories=",
                "--synchronous_standby_names=ANY 1 (*)",
                "--max_connections=300",
                "--shared_buffers=256MB",
                "--checkpoint_timeout=1h",
                "--max_wal_size=4GB"));
        return port;
    }

    /** PostgreSQL refuses to run as root, so root runs it as {@code nobody}. */
    private ProcessBuilder command(String program, String... arguments) {
        List<String> command = new ArrayList<>(
                ROOT ? List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups") : List.of());
        command.add(programs.resolve(program).toAbsolutePath().toString());
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().put("PGPASSWORD", password);
        return builder;
    }

    private void complete(String program, String... arguments) throws Exception {
        Process process = servers.launch(command(program, arguments));
        if (!process.waitFor(5, TimeUnit.MINUTES) || process.exitValue() != 0) {
            throw new IOException(program + " failed. See " + servers.log());
        }
    }

    public void requireRunning() throws IOException {
        servers.requireRunning();
    }

    /** Processor time that the servers have used. */
    public Duration cpu() {
        return servers.all().stream()
                .flatMap(Process::children)
                .map(child -> child.info().totalCpuDuration().orElse(Duration.ZERO))
                .reduce(Target.cpuOf(servers.all().stream()), Duration::plus);
    }

    /** Shuts down in order, since a killed server leaves its shared memory behind. */
    @Override
    public void close() throws SQLException, InterruptedException, IOException {
        for (Connection connection : connections) {
            connection.close();
        }
        for (Process server : servers.all()) {
            server.destroy();
            if (!server.waitFor(1, TimeUnit.MINUTES)) {
                server.destroyForcibly();
            }
        }
        FileSystemUtils.deleteRecursively(directory);
    }
}
