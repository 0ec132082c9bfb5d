package io.raftify.coordination;

import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Scheduled;

/** The examples of the manual. */
@Configuration(proxyBeanMethods = false)
@EnableSchedulerLock(defaultLockAtMostFor = "10m")
class Examples {

    static void export(RaftLocks locks, LongConsumer storage) throws InterruptedException {
        Duration ttl = Duration.ofSeconds(30);
        Duration wait = Duration.ofSeconds(5);
        try (Lease lease = locks.acquire("export", ttl, wait).orElseThrow()) {
            storage.accept(lease.token());
        }
    }

    static void runImport(RaftLocks locks, Duration ttl, Duration wait, Future<?> job)
            throws InterruptedException, ExecutionException {
        try (Lease lease = locks.acquire("import", ttl, wait).orElseThrow()) {
            lease.limitHoldTime(Duration.ofMinutes(10));
            lease.onLost(() -> job.cancel(true));
            job.get();
        }
    }

    static boolean allow(ProxyManager<String> buckets, String customer) {
        BucketConfiguration quota = BucketConfiguration.builder()
                .addLimit(limit -> limit.capacity(100).refillIntervally(100, Duration.ofDays(1)))
                .build();
        return buckets.getProxy(customer, () -> quota).tryConsume(1);
    }

    @Bean
    Reports reports() {
        return new Reports();
    }

    static class Reports {

        private final AtomicInteger sent = new AtomicInteger();

        @Scheduled(cron = "0 0 * * * *")
        @SchedulerLock(name = "report", lockAtLeastFor = "5m")
        public void sendReport() {
            sent.incrementAndGet();
        }

        public int sent() {
            return sent.get();
        }
    }
}
