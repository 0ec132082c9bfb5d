package io.raftify.docs.outbox;

import static org.junit.jupiter.api.Assumptions.abort;

import io.raftify.member.FreePorts;
import io.raftify.testing.Processes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

/** A PostgreSQL server on loopback, with its data in a temporary directory. */
public final class Postgres {

    /** PostgreSQL does not run as root. Its packages create this account. */
    private static final String ACCOUNT = "postgres";

    private static final boolean ROOT = "root".equals(System.getProperty("user.name"));

    private final Path programs = findOrSkip();
    private final int port = FreePorts.one();
    private final String password = UUID.randomUUID().toString();
    private final Path directory;
    private final Path data;
    private final Path backup;

    public Postgres() throws IOException {
        directory = Files.createTempDirectory("raftify-postgres");
        data = directory.resolve("data");
        backup = directory.resolve("backup");
    }

    private static Path findOrSkip() {
        // Debian keeps the server's programs outside the PATH.
        Stream<File> debian = Stream.of(
                        Objects.requireNonNullElse(new File("/usr/lib/postgresql").listFiles(), new File[0]))
                .map(version -> new File(version, "bin"));
        Stream<File> path = Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(File::new);
        return Stream.concat(path, debian)
                .filter(bin -> new File(bin, "initdb").canExecute() && new File(bin, "postgres").canExecute())
                .map(File::toPath)
                .findFirst()
                .orElseGet(() -> abort("The PostgreSQL server is not installed. Install the package postgresql."));
    }

    public void create() throws IOException, InterruptedException {
        Path passwordFile = Files.writeString(directory.resolve("password"), password);
        if (ROOT) {
            execute(List.of("chown", "-R", ACCOUNT, directory.toString()));
        }
        run("initdb", "--no-sync", "--no-locale", "--username=shop", "--auth=password", "--pwfile=" + passwordFile);
        start();
    }

    public void start() throws IOException, InterruptedException {
        String options = "-p " + port + " -c listen_addresses=127.0.0.1 -c unix_socket_directories=''";
        run("pg_ctl", "start", "--wait", "--log=" + directory.resolve("log"), "-o", options);
    }

    /** Stops without a checkpoint, so the next start recovers as after a crash. */
    public void crash() throws IOException, InterruptedException {
        run("pg_ctl", "stop", "--wait", "--mode=immediate");
    }

    /** Copies the data of the stopped server. */
    public void backUp() throws IOException, InterruptedException {
        execute(List.of("cp", "-a", data.toString(), backup.toString()));
    }

    /** Replaces the data of the stopped server with the copy of {@link #backUp}. */
    public void restore() throws IOException {
        FileSystemUtils.deleteRecursively(data);
        Files.move(backup, data);
    }

    public void delete() throws IOException, InterruptedException {
        if (Files.exists(data.resolve("postmaster.pid"))) {
            crash();
        }
        FileSystemUtils.deleteRecursively(directory);
    }

    public String url() {
        return urlOf("shop");
    }

    /** Creates a user who has only the rights of the role, and returns the URL for that user. */
    public String createUser(String user, String role) {
        jdbc().sql("CREATE USER " + user + " PASSWORD '" + password + "' IN ROLE " + role)
                .update();
        return urlOf(user);
    }

    private String urlOf(String user) {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=" + user + "&password=" + password;
    }

    public JdbcClient jdbc() {
        return JdbcClient.create(new DriverManagerDataSource(url()));
    }

    private void run(String program, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(ROOT ? List.of("runuser", "-u", ACCOUNT, "--") : List.of());
        command.addAll(List.of(programs.resolve(program).toString(), "--pgdata=" + data));
        command.addAll(List.of(arguments));
        execute(command);
    }

    private static void execute(List<String> command) throws IOException, InterruptedException {
        File temporary = new File(System.getProperty("java.io.tmpdir"));
        Processes.run(new ProcessBuilder(command).directory(temporary), Duration.ofMinutes(2))
                .successfully();
    }
}
