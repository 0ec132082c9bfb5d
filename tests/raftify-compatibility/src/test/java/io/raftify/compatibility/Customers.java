package io.raftify.compatibility;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.integration.metadata.ConcurrentMetadataStore;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Gives numbered customers a bucket and a metadata entry, on both a release and this version. */
@RestController
class Customers {

    static final List<String> OPTIONS = List.of(
            "--spring.main.sources=" + Customers.class.getName(),
            "--raftify.coordination.enabled=true",
            "--raftify.coordination.bucket4j.enabled=true",
            "--raftify.coordination.metadata-store.enabled=true",
            "--raftify.proposal.timeout=30s",
            "--raftify.read.timeout=30s");

    private static final int CAPACITY = 100;

    private final BeanFactory beans;
    private final ConcurrentMetadataStore metadata;
    private final ProxyManager<String> buckets;

    Customers(BeanFactory beans, ConcurrentMetadataStore metadata, ProxyManager<String> buckets) {
        this.beans = beans;
        this.metadata = metadata;
        this.buckets = buckets;
    }

    /** Safe to repeat, one request at a time. */
    @PostMapping("/customers/{from}/{to}")
    List<Integer> add(@PathVariable int from, @PathVariable int to) throws Exception {
        return failing(from, to, customer -> {
            metadata.putIfAbsent(key(customer), value(customer));
            Bucket bucket = bucket(customer);
            return bucket.getAvailableTokens() < CAPACITY || bucket.tryConsume(consumed(customer));
        });
    }

    /** The customers whose bucket or metadata is not as it was added. */
    @GetMapping("/customers/{from}/{to}")
    List<Integer> wrong(@PathVariable int from, @PathVariable int to) throws Exception {
        return failing(
                from,
                to,
                customer -> value(customer).equals(metadata.get(key(customer)))
                        && bucket(customer).getAvailableTokens() == CAPACITY - consumed(customer));
    }

    /** Whether some rows have yet to move to disk. */
    @GetMapping("/customers/moving")
    Object moving() throws ReflectiveOperationException {
        Object table = beans.getBean("raftifyValues");
        Method query = table.getClass().getMethod("needsSweep");
        query.setAccessible(true);
        return query.invoke(table);
    }

    private static List<Integer> failing(int from, int to, IntPredicate step) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(16);
        try {
            List<Future<Boolean>> results = threads.invokeAll(IntStream.range(from, to)
                    .<Callable<Boolean>>mapToObj(customer -> () -> step.test(customer))
                    .toList());
            List<Integer> failed = new ArrayList<>();
            for (int i = 0; i < results.size(); i++) {
                if (!results.get(i).get()) {
                    failed.add(from + i);
                }
            }
            return failed;
        } finally {
            threads.shutdown();
        }
    }

    private Bucket bucket(int customer) {
        return buckets.getProxy(
                key(customer),
                () -> BucketConfiguration.builder()
                        .addLimit(limit -> limit.capacity(CAPACITY).refillIntervally(CAPACITY, Duration.ofDays(1)))
                        .build());
    }

    /** Every tenth key is longer than a stored map allows. */
    private static String key(int customer) {
        return (customer % 10 == 0 ? "\ud800".repeat(500) : "customer-") + customer;
    }

    private static String value(int customer) {
        return "größe \udc00" + customer;
    }

    private static int consumed(int customer) {
        return 1 + customer % CAPACITY;
    }
}
