package io.raftify.cli;

import static io.raftify.cli.DataDirectories.run;
import static io.raftify.cli.DataDirectories.succeeds;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.cli.DataDirectories.Run;
import io.raftify.node.StateSnapshot;
import io.raftify.replication.StoredMap;
import io.raftify.replication.StreamedState;
import io.raftify.testing.Processes;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What {@code dump} prints for intact data. */
@NullMarked
class DumpTests {

    private static final JsonMapper JSON = new JsonMapper();
    private static final UUID ID = UUID.fromString("00112233-4455-6677-8899-aabbccddeeff");
    private static final String TEXT = "ü😀\ud800\n\0\u001b\u2028\"\\";
    private static final String TEXT_JSON = "\"ü😀\\ud800\\n\\u0000\\u001b\\u2028\\\"\\\\\"";
    private static final int CHAIN = 5_000;

    @TempDir
    static Path root;

    private static long index;
    private static Run whileRunning = new Run(0, "", "");

    record Place(DayOfWeek day, @Nullable LocalDate date) {}

    record Key(UUID id, Place place, Instant time, String text, BigDecimal price) {}

    record Value(
            long number,
            BigDecimal price,
            BigInteger large,
            double nan,
            float small,
            Optional<UUID> id,
            Map<Integer, UUID> ids) {
        Value {
            ids = Map.copyOf(ids);
        }
    }

    static class Node {
        float weight = 0.1f;
        List<String> tags = List.of();

        @Nullable Node next;
    }

    static class Shop implements StreamedState {
        @ReplicatedState
        final StoredMap<Key, Value> orders = StoredMap.create();

        @ReplicatedState
        final StoredMap<Long, String> cleared = StoredMap.create();

        @ReplicatedState
        final Map<Long, Node> ring = new LinkedHashMap<>();

        @ReplicatedState
        final List<Node> aliases = new ArrayList<>();

        @ReplicatedState
        Node chain = new Node();

        @ReplicatedState
        final AtomicLong counter = new AtomicLong(Long.MIN_VALUE);

        @ReplicatedState
        byte[] bytes = {0, -1};

        @ReplicatedState
        UUID[] ids = {ID};

        @ReplicatedState
        double[] edges = {Double.NEGATIVE_INFINITY, -0.0};

        @ReplicatedState
        String text = "";

        @ReplicatedCommand("fill")
        public void fill(@Nullable CommandContext context) {
            orders.put(
                    new Key(
                            ID,
                            new Place(DayOfWeek.MONDAY, null),
                            Instant.ofEpochSecond(1, 1),
                            TEXT,
                            new BigDecimal("1.5")),
                    new Value(
                            Long.MAX_VALUE,
                            new BigDecimal("1.50"),
                            BigInteger.TEN.pow(30),
                            Double.NaN,
                            0.1f,
                            Optional.of(ID),
                            Map.of(7, ID)));
            cleared.put(1L, "dropped");
            Node first = new Node();
            first.next = new Node();
            first.next.next = first;
            ring.put(Long.MAX_VALUE, first);
            aliases.add(first);
            for (int i = 1; i < CHAIN; i++) {
                Node head = new Node();
                head.next = chain;
                chain = head;
            }
            text = TEXT;
            Objects.requireNonNull(context).schedule("remind", TEXT, Duration.ofDays(1));
        }

        @ReplicatedCommand("clear")
        public void clear(String reason) {
            cleared.clear();
            cleared.put(2L, reason);
        }

        @LeaderEffect("remind")
        void remind(String key) {}

        @Override
        public StateSnapshot snapshot() {
            return out -> out.write(new byte[] {1, 2, 3});
        }

        @Override
        public void restore(InputStream in) throws IOException {
            in.skipNBytes(3);
        }
    }

    @BeforeAll
    static void recordAll() throws IOException {
        index = recordAt(root.resolve("member"), root.resolve("backup.zip"));
    }

    private static long recordAt(Path dataDir, Path backup) throws IOException {
        try (DumpedMember member = DumpedMember.start(dataDir, Shop.class, "--raftify.snapshot.shutdown-timeout=0")) {
            Shop shop = member.bean(Shop.class);
            shop.fill(null);
            member.snapshot();
            shop.clear("kept");
            long covered = member.snapshot();
            member.backUp(backup);
            shop.clear("only in the log");
            whileRunning = run("dump", dataDir);
            return covered;
        }
    }

    private static List<String> lines(Object... arguments) {
        return succeeds(Stream.concat(Stream.of("dump"), Stream.of(arguments)).toArray())
                .out()
                .lines()
                .toList();
    }

    private static List<String> ofType(String type, List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith("{\"type\":\"" + type + "\""))
                .toList();
    }

    private static String json(String singleQuoted) {
        return singleQuoted.replace('\'', '"').replace("TEXT", TEXT_JSON).replace("ID", '"' + ID.toString() + '"');
    }

    private static void assertWhole(List<String> lines) {
        assertThat(ofType("entry", lines))
                .hasSize(3)
                .contains(
                        json("{'type':'entry','bean':'shop','field':'cleared','key':2,'value':'kept'}"),
                        json(
                                "{'type':'entry','bean':'shop','field':'orders','key':{'id':ID,'place':{'day':'MONDAY','date':null},"
                                        + "'time':'1970-01-01T00:00:01.000000001Z','text':TEXT,'price':1.5},'value':{'number':9223372036854775807,"
                                        + "'price':1.50,'large':1000000000000000000000000000000,'nan':'NaN','small':0.1,'id':ID,'ids':{'7':ID}}}"));
        assertThat(ofType("field", lines))
                .anyMatch(line -> line.endsWith(json("'value':-9223372036854775808}")))
                .anyMatch(line -> line.endsWith(json("'javaType':'byte[]','value':'AP8='}")))
                .anyMatch(line -> line.endsWith(json("'value':[ID]}")))
                .anyMatch(line -> line.endsWith(json("'value':['-Infinity',-0.0]}")))
                .anyMatch(line -> line.endsWith(json("'value':TEXT}")));
        assertThat(ofType("stream", lines))
                .containsExactly(json("{'type':'stream','bean':'shop','offset':0,'bytes':'AQ") + "ID\"}");
        assertThat(ofType("timer", lines)).singleElement().asString().contains(json("'task':'remind','key':TEXT"));
    }

    @Test
    void directoryAndBackupGiveEveryValueUnchanged() throws IOException {
        Map<Path, String> before = DataDirectories.fingerprint(root);
        List<String> directory = lines(root.resolve("member"));
        List<String> backup = lines(root.resolve("backup.zip"));

        assertWhole(directory);
        assertThat(backup.subList(1, backup.size() - 1)).isEqualTo(directory.subList(1, directory.size() - 1));
        assertThat(backup.get(0))
                .isEqualTo(json("{'type':'snapshot','index':" + index + ",'formatLevel':5,'commandsAfter':0}"));
        assertThat(DataDirectories.fingerprint(root)).isEqualTo(before);
    }

    @Test
    void sharedObjectsAndCyclesKeepTheirIdentity() {
        List<String> lines = lines(root.resolve("backup.zip"), "--field", "aliases", "--field", "shop.ring");
        JsonNode element = JSON.readTree(ofType("element", lines).get(0)).path("value");
        JsonNode entry = JSON.readTree(ofType("entry", lines).get(0)).path("value");
        JsonNode whole = element.has("$id") ? element : entry;
        String reference = json("{'$ref':" + whole.path("$id") + "}");

        assertThat(whole)
                .hasToString(json("{'$id':" + whole.path("$id")
                        + ",'weight':0.1,'tags':[],'next':{'weight':0.1,'tags':[],'next':" + reference + "}}"));
        assertThat(element.has("$id") ? entry : element).hasToString(reference);
    }

    @Test
    void aLongChainIsSplitIntoLinesThatParsersAccept() {
        List<String> lines = lines(root.resolve("backup.zip"), "--field", "chain");
        Map<JsonNode, JsonNode> objects = ofType("object", lines).stream()
                .map(line -> JSON.readTree(line).path("value"))
                .collect(Collectors.toMap(object -> object.path("$id"), object -> object));

        int length = 0;
        for (JsonNode node = JSON.readTree(lines.get(1)).path("value"); !node.isNull(); node = node.get("next")) {
            node = node.has("$ref") ? Objects.requireNonNull(objects.get(node.path("$ref"))) : node;
            length++;
        }
        assertThat(length).isEqualTo(CHAIN);
    }

    @Test
    void commandsAfterTheSnapshotAreCountedAndCanBePrinted() {
        Run dump = succeeds("dump", root.resolve("member"), "--commands");
        List<String> lines = dump.out().lines().toList();
        List<String> commands = ofType("command", lines);

        assertThat(commands).anyMatch(line -> line.endsWith(json("'arguments':['only in the log']}")));
        assertThat(lines.get(0)).contains("\"index\":" + index, "\"commandsAfter\":" + commands.size());
        assertThat(dump.err()).contains("lacks the effects of " + commands.size() + " command", "raftify backup");
    }

    @Test
    void aFilterSelectsAndAMisspelledOneIsRejected() {
        assertThat(lines(root.resolve("backup.zip"), "--bean", "shop", "--field", "cleared"))
                .map(line -> JSON.readTree(line).path("type").asString())
                .containsExactly("snapshot", "field", "entry", "end");

        Run misspelled = run("dump", root.resolve("backup.zip"), "--field", "order");
        assertThat(misspelled.exitCode()).isEqualTo(1);
        assertThat(misspelled.out()).isEmpty();
        assertThat(misspelled.err()).contains("--field order matches nothing", "shop.orders");
    }

    @Test
    void otherSourcesAreRejectedWithTheirCause(@TempDir Path work) throws IOException {
        assertThat(whileRunning.exitCode()).isEqualTo(1);
        assertThat(whileRunning.err()).contains("in use by a running member");
        assertThat(run("dump", work).err()).contains("is not a data directory");
        assertThat(run("dump", work.resolve("absent")).err()).contains("does not exist");
        assertThat(run("dump", Files.writeString(work.resolve("text"), "text")).err())
                .contains("holds no snapshot");
    }

    @Test
    void aDirectoryOfPreview1IsDumpedAfterItsMigration(@TempDir Path work) throws IOException {
        Path old = DataDirectories.unpack("ledger", work).resolve("n2");
        Run rejected = run("dump", old);
        assertThat(rejected.exitCode()).isEqualTo(1);
        assertThat(rejected.err()).contains("raftify migrate");

        succeeds("migrate", old, work.resolve("new"));
        assertThat(ofType("entry", lines(work.resolve("new"), "--field", "accounts")))
                .isNotEmpty()
                .allMatch(line -> line.contains("\"amount\":"));
    }

    /** With {@code --doubtful}, the garbage reaches the readers of schemas, graphs, values and timers. */
    @Test
    @Tag("extended")
    void aGarbledStateFileGivesValidJsonAndNoWrongLine(@TempDir Path work) throws IOException {
        long seed = Long.getLong("raftify.test.seed", 40);
        System.out.println("Seed: " + seed);
        Random random = new Random(seed);
        FileSystemUtils.copyRecursively(root.resolve("member"), work);
        Path state = work.resolve("snapshots/snapshot_" + index + "/state");
        byte[] intact = Files.readAllBytes(state);
        Set<String> heap = lines(work).stream().filter(DumpTests::isOfTheHeap).collect(Collectors.toSet());

        for (int round = Integer.getInteger("raftify.test.round-count", 60); round > 0; round--) {
            byte[] garbled = intact.clone();
            for (int left = 1 + random.nextInt(3); left > 0; left--) {
                int distance = random.nextInt(random.nextInt(4) == 0 ? intact.length : 2_500);
                garbled[random.nextBoolean() ? distance : intact.length - 1 - distance] = (byte) random.nextInt();
            }
            Files.write(state, garbled);
            Run dump = run("dump", work, "--doubtful");
            List<String> lines = dump.out().lines().toList();

            assertThat(dump.exitCode())
                    .as(dump.err())
                    .isEqualTo(ofType("gap", lines).isEmpty() ? 0 : 1);
            assertThat(ofType("end", lines)).hasSize(1);
            assertThat(lines).allMatch(line -> JSON.readTree(line).has("type"));
            assertThat(lines.stream().filter(DumpTests::isOfTheHeap).collect(Collectors.toSet()))
                    .isEqualTo(dump.exitCode() == 0 ? heap : Set.of());
        }
    }

    private static boolean isOfTheHeap(String line) {
        return line.matches("\\{\"type\":\"(field|element|object|stream)\".*");
    }

    /** Of Spring, the executable jar has only the core. */
    @Test
    @Tag("extended")
    void aProcessWithoutSpringWritesUtf8AndStopsAtAClosedPipe() throws Exception {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> !entry.contains("springframework") || entry.contains("spring-core"))
                .collect(Collectors.joining(File.pathSeparator));
        Path err = Files.createTempFile("dump", ".err");
        ProcessBuilder command = Processes.java(
                        List.of("-Dfile.encoding=US-ASCII"),
                        classPath,
                        Raftify.class,
                        List.of("dump", "--commands", root.resolve("member")))
                .redirectErrorStream(false)
                .redirectError(err.toFile());

        for (boolean toTheEnd : List.of(true, false)) {
            Process process = command.start();
            try {
                try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
                    assertThat(out.readLine()).as(Files.readString(err)).contains("snapshot");
                    if (toTheEnd) {
                        assertWhole(out.lines().toList());
                    }
                }
                assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
                assertThat(process.exitValue()).as(Files.readString(err)).isZero();
                assertThat(Files.readString(err).contains("Dumped the state")).isEqualTo(toTheEnd);
            } finally {
                process.destroyForcibly();
            }
        }
        Files.delete(err);
    }
}
