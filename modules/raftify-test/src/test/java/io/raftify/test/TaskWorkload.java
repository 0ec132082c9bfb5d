package io.raftify.test;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.Deterministic;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.node.ClusterClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Import;

/** The application of {@link TaskRounds}. It needs a {@link TaskReceiver} bean that all members share. */
@NullMarked
@Import({TaskWorkload.Shop.class, TaskWorkload.Ticks.class, TaskWorkload.Effects.class})
final class TaskWorkload {

    static final String PRICE = "shop.copy-price";
    static final String EVENT = "shop.send-event";
    static final String LETTER = "shop.send-letter";

    /** Of every recurring task. */
    static final Duration PERIOD = Duration.ofSeconds(10);

    static final List<String> CATCHING_UP =
            List.of("timer.rate.all", "timer.cron.all", "effect.rate.all", "effect.cron.all");
    static final List<String> SKIPPING =
            List.of("timer.rate.latest", "timer.cron.latest", "effect.rate.latest", "effect.cron.latest");

    private static final String RATE = "10s";
    private static final String CRON = "*/10 * * * * *";

    private TaskWorkload() {}

    record Event(String key, long due) {}

    static class Shop {
        @ReplicatedState
        private final Map<String, Long> prices = new TreeMap<>();

        @ReplicatedState
        private final List<Event> events = new ArrayList<>();

        @ReplicatedCommand("shop.raise")
        public long raise(String item, Duration delay, @Nullable CommandContext context) {
            Objects.requireNonNull(context).schedule(PRICE, item, delay);
            return prices.merge(item, 1L, Long::sum);
        }

        @ReplicatedCommand("shop.emit")
        public void emit(List<Duration> delays, @Nullable CommandContext context) {
            for (Duration delay : delays) {
                // The keys do not sort in the order of the calls.
                String key = Objects.requireNonNull(context).random().nextInt(10) + "-" + events.size();
                context.schedule(EVENT, key, delay);
                events.add(new Event(key, context.time().plus(delay).toEpochMilli()));
            }
        }

        @ReplicatedCommand("shop.write")
        public void write(String letter, @Nullable CommandContext context) {
            Objects.requireNonNull(context).schedule(LETTER, letter, Duration.ZERO);
        }

        @ReplicatedQuery
        public Map<String, Long> prices() {
            return Map.copyOf(prices);
        }

        /** In the order in which they become due. */
        @ReplicatedQuery
        public List<String> events() {
            return events.stream()
                    .sorted(Comparator.comparingLong(Event::due))
                    .map(Event::key)
                    .toList();
        }
    }

    /** The handlers report to the receiver, because one that throws should leave no trace in the state. */
    @Deterministic(
            value = "the test records each run",
            ignore = {Deterministic.Kind.ENVIRONMENT, Deterministic.Kind.UNREPLICATED})
    static class Ticks {
        private final TaskReceiver receiver;

        @ReplicatedState
        private long count;

        Ticks(TaskReceiver receiver) {
            this.receiver = receiver;
        }

        @ReplicatedTimer(value = "timer.rate.all", fixedRate = RATE, catchUp = true)
        void rateAll(String key, CommandContext context) {
            tick("timer.rate.all", key, context);
        }

        @ReplicatedTimer(value = "timer.rate.latest", fixedRate = RATE)
        void rateLatest(String key, CommandContext context) {
            tick("timer.rate.latest", key, context);
        }

        @ReplicatedTimer(value = "timer.cron.all", cron = CRON, zone = "Asia/Kolkata", catchUp = true)
        void cronAll(String key, CommandContext context) {
            tick("timer.cron.all", key, context);
        }

        @ReplicatedTimer(value = "timer.cron.latest", cron = CRON)
        void cronLatest(String key, CommandContext context) {
            tick("timer.cron.latest", key, context);
        }

        private void tick(String task, String key, CommandContext context) {
            receiver.checkRun(task, key, "entry " + context.index(), context.time());
            receiver.addRun(task, key);
            if (TaskReceiver.oneIn(3, task + key)) {
                throw new IllegalStateException("injected");
            }
            count++;
        }

        @ReplicatedQuery
        public long count() {
            return count;
        }
    }

    static class Effects {
        private final TaskReceiver receiver;
        private final Shop shop;
        private final ClusterClock clock;

        private interface Work {
            void run() throws InterruptedException, ExecutionException;
        }

        Effects(TaskReceiver receiver, Shop shop, ClusterClock clock) {
            this.receiver = receiver;
            this.shop = shop;
            this.clock = clock;
        }

        @LeaderEffect(value = PRICE, timeout = "5m")
        void copyPrice(String item, Attempt attempt) throws Exception {
            run(PRICE, item, attempt, () -> {
                long price = Objects.requireNonNull(shop.prices().get(item));
                TaskReceiver.Hold hold = receiver.takeHold(item);
                if (hold != null) {
                    hold.reached().complete(true);
                    hold.released().get();
                } else {
                    TimeUnit.MILLISECONDS.sleep(price * 7 % 50); // The receiver's latency.
                    failSometimes(8, item + price, attempt);
                }
                receiver.putPrice(item, price, attempt.position());
            });
        }

        @LeaderEffect(value = EVENT, ordered = true)
        void sendEvent(String event, Attempt attempt) throws Exception {
            run(EVENT, event, attempt, () -> {
                failSometimes(12, "request " + event, attempt);
                receiver.addEvent(event, attempt.position());
                failSometimes(12, "response " + event, attempt);
            });
        }

        @LeaderEffect(value = LETTER, maxAttempts = "2")
        void sendLetter(String letter, Attempt attempt) throws Exception {
            run(LETTER, letter, attempt, () -> receiver.addLetter(letter));
        }

        @LeaderEffect(value = "effect.rate.all", fixedRate = RATE, catchUp = true)
        void rateAll(String key, Attempt attempt) throws Exception {
            recur("effect.rate.all", key, attempt);
        }

        @LeaderEffect(value = "effect.rate.latest", fixedRate = RATE)
        void rateLatest(String key, Attempt attempt) throws Exception {
            recur("effect.rate.latest", key, attempt);
        }

        @LeaderEffect(value = "effect.cron.all", cron = CRON, catchUp = true)
        void cronAll(String key, Attempt attempt) throws Exception {
            recur("effect.cron.all", key, attempt);
        }

        @LeaderEffect(value = "effect.cron.latest", cron = CRON, zone = "America/New_York")
        void cronLatest(String key, Attempt attempt) throws Exception {
            recur("effect.cron.latest", key, attempt);
        }

        private void recur(String task, String key, Attempt attempt) throws Exception {
            run(task, key, attempt, () -> {
                receiver.checkRun(task, key, attempt.id(), clock.instant());
                // Without catch-up, the next run replaces one that never succeeds.
                if (SKIPPING.contains(task) && TaskReceiver.oneIn(4, key)) {
                    throw new IllegalStateException("injected");
                }
                failSometimes(3, task + key, attempt);
                receiver.addRun(task, key);
            });
        }

        private static void failSometimes(int oneIn, String subject, Attempt attempt) {
            if (attempt.number() == 1 && TaskReceiver.oneIn(oneIn, subject)) {
                throw new IllegalStateException("injected");
            }
        }

        private void run(String task, String key, Attempt attempt, Work work) throws Exception {
            TaskReceiver.Run run = new TaskReceiver.Run(this, task, key, attempt);
            boolean success = false;
            receiver.begin(run);
            try {
                work.run();
                success = true;
            } finally {
                receiver.end(run, success);
            }
        }
    }
}
