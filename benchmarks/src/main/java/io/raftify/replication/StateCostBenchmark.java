package io.raftify.replication;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.state.StateDigests;
import io.raftify.replication.state.StateImage;
import io.raftify.replication.support.Proxies;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** What a map of so many entries costs, beside the commands that change it. Of the package it measures. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(jvmArgsAppend = "-Xmx3g")
@SuppressWarnings("NullAway.Init") // JMH calls the set-up method before all others
public class StateCostBenchmark {

    private static final int SHARED = 1_000;

    @Param({"0", "100", "10000", "1000000"})
    public int entries;

    /** Whether an entry's value can change, and what it refers to. */
    @Param({"immutable", "mutable", "listed", "sharing", "owning", "parents"})
    public String values;

    private AnnotationConfigApplicationContext context;
    private StateImage image;
    private StateDigests digests;

    @Setup
    public void start() {
        context = new AnnotationConfigApplicationContext(Application.class);
        // Not through commands, which would each cost what is to be measured.
        Sales bean = (Sales) Proxies.target(context.getBean(Sales.class));
        List<Basket> shared = IntStream.range(0, SHARED).mapToObj(Basket::new).toList();
        for (int i = 0; i < entries; i++) {
            String key = "sale-" + i;
            switch (values) {
                case "immutable" -> bean.immutable.put(key, new Sale("customer-" + i % 1000, i, "note " + i));
                case "mutable" -> bean.mutable.put(key, new Basket(i));
                case "listed" -> bean.listed.put(key, new Listed(List.of("a " + i, "b " + i, "c " + i)));
                case "sharing" -> bean.pairs.put(key, new Pair(shared.get(i % SHARED), shared.get(i * 7 % SHARED)));
                case "owning" -> bean.pairs.put(key, new Pair(new Basket(i), new Basket(i)));
                default -> bean.parents.put(key, new Parent());
            }
        }
        ReplicatedBeans beans = context.getBean(ReplicatedBeans.class);
        image = new StateImage(beans.parts().state, List.of());
        digests = new StateDigests(beans.parts().state);
    }

    @TearDown
    public void stop() {
        context.close();
    }

    /** For as long commands wait when a snapshot is taken. */
    @Benchmark
    public Object captureImage() {
        return image.capture();
    }

    /** The same, and what is done beside the commands. */
    @Benchmark
    public void captureAndWriteImage() throws IOException {
        image.capture().writeTo(OutputStream.nullOutputStream());
    }

    /** For as long commands wait when digests are taken. */
    @Benchmark
    public Object captureForDigests() {
        return digests.capture();
    }

    /** The same, and what is done beside the commands. */
    @Benchmark
    public Object captureAndDigest() {
        return digests.capture().digests();
    }

    record Sale(String customer, long cents, String note) {}

    static final class Basket {
        String customer;
        long cents;
        String note;

        Basket(int number) {
            customer = "customer-" + number % 1000;
            cents = number;
            note = "note " + number;
        }
    }

    static final class Listed {
        List<String> notes;

        Listed(List<String> notes) {
            this.notes = new ArrayList<>(notes);
        }
    }

    static final class Pair {
        Basket first;
        Basket second;

        Pair(Basket first, Basket second) {
            this.first = first;
            this.second = second;
        }
    }

    /** Knows a child that knows it, so that any number may be within each other. */
    static final class Parent {
        Child child = new Child(this);
    }

    static final class Child {
        Parent parent;

        Child(Parent parent) {
            this.parent = parent;
        }
    }

    /** Only one of its maps is filled. */
    static class Sales {

        @ReplicatedState
        final Map<String, Sale> immutable = new HashMap<>();

        @ReplicatedState
        final Map<String, Basket> mutable = new HashMap<>();

        @ReplicatedState
        final Map<String, Listed> listed = new HashMap<>();

        @ReplicatedState
        final Map<String, Pair> pairs = new HashMap<>();

        @ReplicatedState
        final Map<String, Parent> parents = new HashMap<>();

        @ReplicatedCommand("sales.any")
        public void any() {}
    }

    @Configuration(proxyBeanMethods = false)
    @Import({ReplicationConfiguration.class, Sales.class})
    static class Application {

        @Bean
        ReplicationSettings settings() {
            return new ReplicationSettings("n1", Duration.ofSeconds(5), Duration.ofSeconds(5));
        }
    }
}
