package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command runs the code of a class that the stored form of its state does not name, and that code writes to another field. */
@NullMarked
@Tag("extended")
class HiddenClassesRollbackTests {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "accounts.getFirst().close(this);",
                "loan.close(this);",
                "coupons.getFirst().redeem(this);",
                "lines.book(this);"
            })
    void writeIsUndone(String call, @TempDir Path directory) throws IOException {
        new CompiledApp(directory, """
                public static class Totals { long fees; }
                public static class Fee { void take(Bank bank) {} }
                public static class High extends Fee { @Override void take(Bank bank) { bank.totals.fees += 9; } }
                public static class Account { void close(Bank bank) {} }
                public static class Premium extends Account { @Override void close(Bank bank) { bank.totals.fees += 5; } }
                public static class Loan { void close(Bank bank) {} }
                public static class Charged extends Loan { Fee fee = new High(); @Override void close(Bank bank) { fee.take(bank); } }
                public enum Sort { FLAT; void book(Bank bank) { bank.totals.fees++; } }
                public static final class Coupon {
                    final Sort sort;
                    Coupon(Sort sort) { this.sort = sort; }
                    void redeem(Bank bank) { sort.book(bank); }
                }
                public static class CouponConverter implements ValueConverter<Coupon, String> {
                    public String toStored(Coupon coupon) { return coupon.sort.name(); }
                    public Coupon fromStored(String name) { return new Coupon(Sort.valueOf(name)); }
                }
                public static class Lines extends ArrayList<Long> { void book(Bank bank) { bank.totals.fees++; } }
                public static class LinesConverter implements ValueConverter<Lines, List<Long>> {
                    public List<Long> toStored(Lines lines) { return new ArrayList<>(lines); }
                    public Lines fromStored(List<Long> stored) { Lines lines = new Lines(); lines.addAll(stored); return lines; }
                }
                public static class Bank {
                    @ReplicatedState Totals totals = new Totals();
                    @ReplicatedState final List<Account> accounts = new ArrayList<>();
                    @ReplicatedState final List<Coupon> coupons = new ArrayList<>();
                    @ReplicatedState Lines lines;
                    @ReplicatedState Loan loan;
                    @ReplicatedCommand("open") public void open() {
                        accounts.add(new Premium()); loan = new Charged(); coupons.add(new Coupon(Sort.FLAT)); lines = new Lines();
                    }
                    @ReplicatedCommand("close") public void close() { %s throw new IllegalStateException(); }
                    @ReplicatedQuery public long fees() { return totals.fees; }
                }
                """.formatted(call), "CouponConverter", "LinesConverter").run("Bank", bank -> {
            bank.call("open");

            assertThatIllegalStateException().isThrownBy(() -> bank.call("close"));

            assertThat(bank.call("fees")).isEqualTo(0L);
        });
    }
}
