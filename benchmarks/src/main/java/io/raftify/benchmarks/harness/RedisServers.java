package io.raftify.benchmarks.harness;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;

/** A primary and two replicas of Redis on loopback. */
public final class RedisServers implements AutoCloseable {

    private static final String HOST = "127.0.0.1";
    private static final int REPLICAS = 2;
    private static final Duration SOCKET_TIMEOUT = Duration.ofMinutes(1);

    private final Path program;
    private final List<String> options;
    private final Path directory;
    private final String password = UUID.randomUUID().toString();
    private final ServerProcesses servers;
    private final List<Integer> ports = new ArrayList<>();
    private final List<Jedis> connections = new ArrayList<>();

    /** @param options for all three servers */
    public RedisServers(Path program, List<String> options, Path directory) {
        this.program = program;
        this.options = options;
        this.directory = directory;
        this.servers = new ServerProcesses("Redis", directory);
    }

    /** The server's program on the PATH. */
    public static Optional<Path> program() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(bin -> Path.of(bin, "redis-server").toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Returns once both replicas follow the primary. */
    public void start() throws Exception {
        serve(List.of());
        for (int replica = 0; replica < REPLICAS; replica++) {
            serve(List.of("--replicaof", HOST, ports.get(0).toString()));
        }
        Await.until("two replicas of Redis; see " + servers.log(), () -> {
            requireRunning();
            try (Jedis primary = open(ports.get(0))) {
                return primary.info("replication")
                                .lines()
                                .filter(line -> line.contains("state=online"))
                                .count()
                        == REPLICAS;
            } catch (JedisConnectionException notListeningYet) {
                return false;
            }
        });
    }

    private void serve(List<String> role) throws IOException {
        Path data = Files.createDirectories(directory.resolve("n" + ports.size()));
        int port = Ports.next();
        List<String> command = new ArrayList<>(List.of(program.toString(), "--bind", HOST, "--port", "" + port));
        command.addAll(List.of("--requirepass", password, "--masterauth", password));
        command.addAll(options);
        command.addAll(role);
        ports.add(port);
        servers.serve(new ProcessBuilder(command).directory(data.toFile()));
    }

    /** Connects to the primary. {@link #close} closes the connection. */
    public Jedis connect() {
        return connect(ports.get(0));
    }

    /** Waits until both replicas have all earlier writes, and connects to each of the three servers. */
    public List<Jedis> connectToAllWhenLevel() throws Exception {
        String marker = UUID.randomUUID().toString();
        connect().set(marker, "written");
        List<Jedis> all = ports.stream().map(this::connect).toList();
        Await.until("the replicas of Redis to catch up", () -> all.stream().allMatch(server -> server.exists(marker)));
        return all;
    }

    private Jedis connect(int port) {
        Jedis connection = open(port);
        connections.add(connection);
        return connection;
    }

    private Jedis open(int port) {
        return new Jedis(
                HOST,
                port,
                DefaultJedisClientConfig.builder()
                        .autoNegotiateProtocol(false)
                        .password(password)
                        .socketTimeoutMillis((int) SOCKET_TIMEOUT.toMillis())
                        .build());
    }

    public void requireRunning() throws IOException {
        servers.requireRunning();
    }

    /** Processor time that the servers have used, without the child processes that write their snapshots. */
    public Duration cpu() {
        return Target.cpuOf(servers.all().stream());
    }

    @Override
    public void close() throws IOException {
        connections.forEach(Jedis::close);
        for (Process server : servers.all()) {
            server.descendants().forEach(ProcessHandle::destroyForcibly);
            server.destroyForcibly().onExit().orTimeout(1, TimeUnit.MINUTES).join();
        }
        FileSystemUtils.deleteRecursively(directory);
    }
}
