package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No snapshot can store an object of a concrete class's subclass, but commands still run while the state holds one. */
@NullMarked
@Tag("extended")
class SubclassRollbackTests {

    @Test
    void writeOfAnOverridingMethodIsUndone(@TempDir Path directory) throws IOException {
        new CompiledApp(directory, """
                public static class Totals { long fees; }
                public static class Account { void close(Bank bank) {} }
                public static class Premium extends Account { @Override void close(Bank bank) { bank.totals.fees += 5; } }
                public static class Bank {
                    @ReplicatedState Totals totals = new Totals();
                    @ReplicatedState final List<Account> accounts = new ArrayList<>();
                    @ReplicatedCommand("open") public void open() { accounts.add(new Premium()); }
                    @ReplicatedCommand("close") public void close() { accounts.getFirst().close(this); throw new IllegalStateException(); }
                    @ReplicatedQuery public long fees() { return totals.fees; }
                }
                """).run("Bank", bank -> {
            bank.call("open");

            assertThatIllegalStateException().isThrownBy(() -> bank.call("close"));

            assertThat(bank.call("fees")).isEqualTo(0L);
        });
    }
}
