package io.raftify.builds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftify.member.FreePorts;
import io.raftify.testing.Processes;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applications that are compiled, prepared or run in other ways than most, each in a process of its own. */
@Tag("slow")
class OtherBuildsTests {

    private static final String APPLICATION = CountingApplication.class.getName();
    private static final String AOT = "-Dspring.aot.enabled=true";

    private static final Path COMPILERS = Path.of("target", "compilers").toAbsolutePath();

    @TempDir
    Path directory;

    private final String port = Integer.toString(FreePorts.one());

    @Test
    void withAContextThatWasPreparedAheadOfTime() throws Exception {
        String classPath = processAheadOfTime();

        String said = java(classPath, run(AOT, APPLICATION));

        assertThat(said).contains("counted 100 on a ").doesNotContain("Spring AOT fixed");
    }

    @Test
    void memberThatWasPreparedAheadOfTimeReportsPropertiesThatItWouldIgnore() throws Exception {
        String classPath = processAheadOfTime();

        assertThat(failure(classPath, client())).contains("'raftify.client.members' is in use, but was unset");
        assertThat(failure(classPath, "--raftify.service.coordination=true"))
                .contains("'raftify.service.coordination' is in use, but was unset", "process-aot");
        assertThat(java(classPath, run(AOT, APPLICATION, "--raftify.service.enabled=true")))
                .contains("'raftify.service.enabled' is in use, but was unset", "counted 100 on a ");
    }

    @Test
    void clientThatWasPreparedAheadOfTimeStartsOnlyAsAClient() throws Exception {
        String classPath = processAheadOfTime(client());

        assertThat(failure(classPath)).contains("'raftify.client.members' is unset or off, but was in use");
        assertThat(java(classPath, run(AOT, "-Dspring.context.exit=onRefresh", APPLICATION, client())))
                .doesNotContain("Spring AOT fixed");
    }

    private String client() {
        return "--raftify.client.members=127.0.0.1:" + port;
    }

    /** Returns the class path with the generated code. */
    private String processAheadOfTime(String... properties) throws Exception {
        Path sources = directory.resolve("sources");
        Path classes = Files.createDirectories(directory.resolve("classes"));
        List<String> process = new ArrayList<>(List.of(
                "org.springframework.boot.SpringApplicationAotProcessor",
                APPLICATION,
                sources.toString(),
                classes.toString(),
                classes.toString(),
                "io.raftify",
                "counting"));
        process.addAll(settings());
        process.addAll(List.of(properties));
        java(classPath(), process);
        javac(classes, classPath(), sources);
        return classPath(classes.toString());
    }

    /** The output of a start with the generated code, which must fail. */
    private String failure(String classPath, String... properties) throws Exception {
        Processes.Exited exited = Processes.run(
                Processes.java(List.of("-Xmx512m", AOT), classPath, CountingApplication.class, run(properties)),
                Duration.ofMinutes(3));
        assertThat(exited.code()).as(exited.output()).isNotZero();
        return exited.output();
    }

    /** An AOT cache where Java has one, else an archive for class data sharing. */
    @Test
    void withClassesFromACache() throws Exception {
        Path cache = directory.resolve("cache");
        Path loaded = directory.resolve("loaded.txt");
        String jars = jars();
        java(jars, run("-XX:AOTCacheOutput=" + cache, APPLICATION));
        assertThat(cache).exists();

        String said = java(jars, run("-XX:AOTCache=" + cache, "-Xlog:class+load:file=" + loaded, APPLICATION));

        assertThat(said).as("a hundred more").contains("counted 200 on a ");
        assertThat(loaded).content().contains("io.raftify.replication.ReplicatedBeans source: shared objects file");
    }

    @Test
    void onVirtualThreads() throws Exception {
        String said = java(classPath(), run("-Dspring.threads.virtual.enabled=true", APPLICATION));

        assertThat(said).contains("counted 100 on a VirtualThread");
    }

    @Test
    void withBeansAndValuesInKotlin() throws Exception {
        assumeCompilers();
        Path source = Files.writeString(directory.resolve("Shop.kt"), """
                package shop

                import io.raftify.annotation.*
                import org.springframework.boot.autoconfigure.EnableAutoConfiguration
                import org.springframework.boot.runApplication
                import org.springframework.context.annotation.Import

                data class Item(val name: String, val price: Int = 3, val tags: List<String> = emptyList(), val of: Item? = null)

                open class Shop {
                    @ReplicatedState
                    private val items = mutableMapOf<String, Item>()

                    @ReplicatedCommand("shop.put")
                    open fun put(item: Item): Item? = items.put(item.name, item)

                    @ReplicatedQuery
                    open fun all(): List<Item> = items.values.toList()
                }

                @EnableAutoConfiguration
                @Import(Shop::class)
                open class Application

                fun main(args: Array<String>) {
                    runApplication<Application>(*args).use {
                        val shop = it.getBean(Shop::class.java)
                        val before = shop.put(Item("pen", tags = listOf("blue"), of = Item("set")))
                        println("before $before, now ${shop.all()}")
                    }
                }
                """);
        Path classes = directory.resolve("classes");
        String compilers = COMPILERS + File.separator + "*";
        java(
                compilers,
                List.of(
                        "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler",
                        "-no-stdlib",
                        "-no-reflect",
                        // as with Boot's plugins
                        "-java-parameters",
                        "-jvm-target",
                        "25",
                        "-cp",
                        classPath(COMPILERS.resolve("kotlin-stdlib.jar").toString()),
                        "-d",
                        classes.toString(),
                        source.toString()));

        String pen = "Item(name=pen, price=3, tags=[blue], of=Item(name=set, price=3, tags=[], of=null))";
        assertThatStateIsKept(classes, "shop.ShopKt", pen);
    }

    @Test
    void withBeansAndValuesByLombok() throws Exception {
        assumeCompilers();
        Files.writeString(directory.resolve("Application.java"), """
                package shop;

                import io.raftify.annotation.*;
                import java.util.*;
                import lombok.*;
                import org.springframework.boot.SpringApplication;
                import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
                import org.springframework.context.annotation.Import;

                @Data @NoArgsConstructor @AllArgsConstructor class Item { private String name; private int price; }

                @Value @Builder class Order { String by; @Singular List<Item> items; }

                @RequiredArgsConstructor class Shop {
                    @ReplicatedState private final Map<String, Order> orders = new TreeMap<>();

                    @ReplicatedCommand("shop.put")
                    public Order put(@NonNull Order order) { return orders.put(order.getBy(), order); }

                    @ReplicatedQuery
                    public List<Order> all() { return List.copyOf(orders.values()); }
                }

                @EnableAutoConfiguration
                @Import(Shop.class)
                public class Application {
                    public static void main(String[] args) {
                        try (var context = SpringApplication.run(Application.class, args)) {
                            Shop shop = context.getBean(Shop.class);
                            Order before = shop.put(Order.builder().by("me").item(new Item("pen", 3)).build());
                            System.out.println("before " + before + ", now " + shop.all());
                        }
                    }
                }
                """);
        Path classes = directory.resolve("classes");
        javac(classes, classPath(COMPILERS.resolve("lombok.jar").toString()), directory);

        assertThatStateIsKept(classes, "shop.Application", "Order(by=me, items=[Item(name=pen, price=3)])");
    }

    @Test
    void withAStoredMapOfValuesByLombok() throws Exception {
        assumeCompilers();
        Files.writeString(directory.resolve("Application.java"), """
                package shop;

                import io.raftify.annotation.*;
                import io.raftify.replication.*;
                import java.time.YearMonth;
                import java.util.*;
                import lombok.*;
                import org.springframework.boot.SpringApplication;
                import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
                import org.springframework.context.annotation.Import;

                @Value class OrderId { YearMonth month; int number; }

                @Value @Builder class Order { @NonNull String by; @Singular List<String> items; byte[] scan; }

                @Value class ByBuyer { String by; }

                class Shop {
                    @ReplicatedState private final StoredMap<OrderId, Order> orders = StoredMap.create();
                    private final StoredIndex<ByBuyer, OrderId, Order> byBuyer = orders.index(ByBuyer.class);

                    @ReplicatedCommand("shop.put")
                    public Order put(OrderId id, Order order) { return orders.put(id, order); }

                    @ReplicatedQuery
                    public List<Order> of(String by) { return byBuyer.get(new ByBuyer(by)).map(Map.Entry::getValue).toList(); }
                }

                @EnableAutoConfiguration
                @Import(Shop.class)
                public class Application {
                    public static void main(String[] args) {
                        try (var context = SpringApplication.run(Application.class, args)) {
                            Shop shop = context.getBean(Shop.class);
                            Order order = Order.builder().by("me").item("pen").scan(new byte[] {7}).build();
                            Order before = shop.put(new OrderId(YearMonth.of(2026, 1), 1), order);
                            System.out.println("before " + before + ", now " + shop.of("me"));
                        }
                    }
                }
                """);
        Path classes = directory.resolve("classes");
        javac(classes, classPath(COMPILERS.resolve("lombok.jar").toString()), directory);

        assertThatStateIsKept(classes, "shop.Application", "Order(by=me, items=[pen], scan=[7])");
    }

    private static void assumeCompilers() {
        assumeTrue(Files.isDirectory(COMPILERS), "the compilers come with -Pfull");
    }

    /** Through the log, and back from the disk. */
    private void assertThatStateIsKept(Path classes, String main, String value) throws Exception {
        String classPath = classPath(
                classes.toString(),
                COMPILERS.resolve("kotlin-stdlib.jar").toString(),
                COMPILERS.resolve("kotlin-reflect.jar").toString());
        assertThat(java(classPath, run(main, "--raftify.storage.type=file")))
                .contains("before null, now [" + value + "]");
        assertThat(java(classPath, run(main, "--raftify.storage.type=file")))
                .contains("before " + value + ", now [" + value + "]");
    }

    /** The arguments of Java, then the main class and those of the application. */
    private List<String> run(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(settings());
        return all;
    }

    private List<String> settings() {
        return List.of(
                "--raftify.node-id=n1",
                "--raftify.cluster.peers.n1=127.0.0.1:" + port,
                "--raftify.data-dir=" + directory.resolve("data"),
                "--raftify.proposal.timeout=60s",
                "--spring.main.web-application-type=none");
    }

    /** That of an application, without Mockito, whose agent would interfere with a cache. */
    private static String classPath(String... first) {
        return Stream.concat(Stream.of(first), Stream.of(Processes.classPath().split(File.pathSeparator)))
                .filter(each -> !each.contains("mockito"))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** A cache holds classes of jars alone. */
    private String jars() throws Exception {
        List<String> jars = new ArrayList<>();
        for (String each : classPath().split(File.pathSeparator)) {
            if (Files.isDirectory(Path.of(each))) {
                String jar = directory.resolve(jars.size() + ".jar").toString();
                jdk("jar", List.of("-cf", jar, "-C", each, "."));
                jars.add(jar);
            } else {
                jars.add(each);
            }
        }
        return String.join(File.pathSeparator, jars);
    }

    private void javac(Path classes, String classPath, Path sources) throws Exception {
        List<String> arguments =
                new ArrayList<>(List.of("-parameters", "-proc:full", "-d", classes.toString(), "-cp", classPath));
        try (Stream<Path> files = Files.walk(sources)) {
            files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
        }
        jdk("javac", arguments);
    }

    private String java(String classPath, List<String> arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of("-Xmx512m", "-cp", classPath));
        all.addAll(arguments);
        return jdk("java", all);
    }

    /** What a tool says that ends well. */
    private String jdk(String tool, List<String> arguments) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(Processes.jdkTool(tool));
        builder.command().addAll(arguments);
        return Processes.run(builder, Duration.ofMinutes(3)).successfully();
    }
}
