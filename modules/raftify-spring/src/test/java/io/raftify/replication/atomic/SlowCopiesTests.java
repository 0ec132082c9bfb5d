package io.raftify.replication.atomic;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.StoredMap;
import io.raftify.testnode.SingleMemberNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;

@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class SlowCopiesTests {

    private static final long FAST = 1_000_000;
    private static final long SLOW = FAST + 1;

    private final AtomicLong clock = new AtomicLong();
    private volatile long copyNanos = SLOW;

    static class Bank {

        @ReplicatedState
        private final Map<Integer, Long> balances = new HashMap<>();

        @ReplicatedState
        final Map<Integer, List<String>> notes = new HashMap<>();

        @ReplicatedState
        final StoredMap<Integer, Long> archive = StoredMap.create();

        @ReplicatedCommand("bank.fill")
        public void fill(int accounts, int noted) {
            for (int id = 0; id < accounts; id++) {
                balances.put(id, 0L);
            }
            for (int id = 0; id < noted; id++) {
                notes.put(id, new ArrayList<>(List.of("opened")));
            }
            for (int id = 0; id < 300; id++) {
                archive.put(id, 0L);
            }
        }

        @ReplicatedCommand(value = "bank.deposit", atomic = true)
        public long deposit(long amount) {
            long balance = balances.merge(0, amount, Long::sum);
            if (amount < 0) {
                throw new IllegalArgumentException("negative");
            }
            return balance;
        }

        @ReplicatedCommand(value = "bank.touch", atomic = true)
        public void touch() {
            balances.put(1, 1L);
        }

        @ReplicatedQuery
        public long balance() {
            return balances.getOrDefault(0, 0L);
        }
    }

    private void withBank(int formatLevel, Consumer<Bank> test) {
        context().withBean("bank", Bank.class).run(context -> {
            context.getBean(SingleMemberNode.class).setFormatLevel(formatLevel);
            ReflectionTestUtils.setField(
                    scopesOf(context), "slowCopies", new SlowCopies(() -> clock.addAndGet(copyNanos)));
            test.accept(context.getBean(Bank.class));
        });
    }

    private static Object scopesOf(ApplicationContext context) {
        Object found = context.getBean(ReplicatedBeans.class);
        for (String field : List.of("parts", "analysis", "scopes")) {
            found = Objects.requireNonNull(ReflectionTestUtils.getField(found, field));
        }
        return found;
    }

    private static void repeat(int times, Runnable call) {
        for (int i = 0; i < times; i++) {
            call.run();
        }
    }

    private static List<String> warnings(CapturedOutput output) {
        return output.getAll()
                .lines()
                .filter(line -> line.contains("copies in a row"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theHundredthSlowCopyOfACommandIsLoggedOnce(int formatLevel, CapturedOutput output) {
        withBank(formatLevel, bank -> {
            bank.fill(200, 1);
            repeat(99, () -> bank.deposit(1));
            repeat(99, bank::touch);
            assertThat(warnings(output)).isEmpty();

            assertThat(bank.deposit(1)).isEqualTo(100);
            assertThat(warnings(output))
                    .singleElement()
                    .asString()
                    .contains("'bank.deposit'", "the field 'bank.balances'", "StoredMap.create()");

            copyNanos = FAST;
            bank.deposit(1);
            copyNanos = SLOW;
            repeat(100, () -> bank.deposit(1));
            assertThat(warnings(output)).hasSize(1);

            bank.touch();
            assertThat(warnings(output)).hasSize(2).last().asString().contains("'bank.touch'");
        });
    }

    @Test
    void oneFastCopyRestartsTheCount(CapturedOutput output) {
        withBank(2, bank -> {
            repeat(99, bank::touch);
            copyNanos = FAST;
            bank.touch();
            copyNanos = SLOW;
            repeat(99, bank::touch);
            assertThat(warnings(output)).isEmpty();

            bank.touch();
            assertThat(warnings(output)).hasSize(1);
        });
    }

    @Test
    void namesASerializedFieldAndStillRollsBack(CapturedOutput output) {
        withBank(2, bank -> {
            bank.fill(5, 50);
            repeat(99, () -> bank.deposit(1));

            assertThatIllegalArgumentException().isThrownBy(() -> bank.deposit(-5));

            assertThat(bank.balance()).isEqualTo(99);
            assertThat(warnings(output)).singleElement().asString().contains("the field 'bank.notes'");
        });
    }
}
