package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.RaftNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** What a command depends on without naming it, with the domain in a jar of another vendor. */
@NullMarked
@Tag("extended")
class IndirectCodeTests {

    /** A line that must be reported ends in a comment with a part of the finding. */
    private static final String DOMAIN = """
            package net.other;
            import io.raftify.annotation.*; import jakarta.validation.*; import jakarta.validation.constraints.*;
            import java.lang.annotation.*; import java.math.*; import java.util.*; import java.util.function.*;
            import org.springframework.beans.factory.annotation.*; import org.springframework.boot.context.properties.*;
            import org.springframework.context.*; import org.springframework.context.annotation.*;
            import org.springframework.context.event.*; import org.springframework.core.env.*;
            public class Domain {
                public static final class Status { static final Status NEW = new Status(); static Status LOOSE = new Status(); private int rank; }
                static class Statuses { static final Status OPEN = new Status(), DONE = new Status(), FIRST = Status.NEW; static final Order.Kept FAR = new Order.Kept(); }
                public static class Order {
                    Status status = Statuses.FIRST;
                    List<Long> lines = new ArrayList<>();
                    long fee;
                    @Derived Long total;
                    public long total() { if (total == null) total = fee + lines.size(); return total; }
                    public void add() { lines.add(1L); total = null; }
                    public void charge() { fee++; } // Order.total
                    boolean open;
                    public void reset() { total = null; }
                    public void remove(Long line) { if (lines.remove(line)) total = null; }
                    public void update(long cents) { if (fee != cents) reset(); fee = cents; }
                    public void adjust() { fee++; if (total != null) total = null; }
                    public void flagged(int n) { boolean any = false; if (n > 0) { fee++; any = true; } if (any) reset(); }
                    public void twice(boolean due) { if (due) fee++; if (due) reset(); }
                    public void either(boolean due) { fee++; if (due) reset(); else total = null; }
                    public void batched(boolean last) { fee++; if (last) reset(); }
                    public void batch() { batched(false); reset(); }
                    boolean drop() { return lines.remove(null); }
                    public void dropped() { if (drop()) reset(); }
                    public void counted() { int size = lines.size(); lines.clear(); if (lines.size() != size) reset(); }
                    public void many(List<Long> more) { for (Long line : more) lines.add(line); if (!more.isEmpty()) reset(); }
                    public void merged(List<Long> more) { lines.addAll(more); if (!more.isEmpty()) reset(); }
                    public void owned(Order owner) { fee++; if (owner != null) owner.reset(); }
                    public void told() { resetIf(lines.remove(null)); }
                    void resetIf(boolean changed) { if (changed) reset(); }
                    public static class Tier { static final Tier TOP = new Tier(); public boolean equals(Object other) { return true; } }
                    public static class Kept { static final Kept ONE = new Kept(); public boolean equals(Object other) { return true; } }
                    public enum Side { LEFT }
                    Kept kept = Kept.ONE;
                    boolean isFar() { return kept == Statuses.FAR; } // Statuses.FAR
                    public boolean isTop(Tier tier) { return tier == Tier.TOP; } // Tier.TOP
                    public boolean isAny(Tier tier, Side side) { return tier == Tier.TOP || Tier.TOP.equals(tier) || kept == Kept.ONE || side == Side.LEFT || isFar(); }
                    List<Long> lines() { return lines; }
                    public void empty() { lines().clear(); } // Order.total
                    public void setFee(long cents) { fee = cents; }
                    public boolean isOpen() { return status == Statuses.OPEN; } // Statuses.OPEN
                    public void loosen() { status = Status.LOOSE; } // Status.LOOSE
                    Map<String, String> recent = new LinkedHashMap<>(8, 1, true); // order of access
                    Map<String, String> all = new LinkedHashMap<>(8, 1, false);
                    record Size(int n) { static final Size NONE = new Size(0); }
                    Size size = Size.NONE;
                    boolean isEmpty() { return size == Size.NONE; } // Size.NONE
                    int hash;
                    public int hashCode() { return hash == 0 ? hash = 7 : hash; } // Order.hash
                    public int rank() { return isEmpty() ? 0 : Statuses.DONE.rank; }
                }

                @Retention(RetentionPolicy.RUNTIME) @Constraint(validatedBy = IsDue.class) public @interface Due {}
                public static class IsDue implements ConstraintValidator<Due, Long> {
                    public boolean isValid(Long time, ConstraintValidatorContext context) { return time < System.nanoTime(); } // reads the clock
                }
                @Retention(RetentionPolicy.RUNTIME) @Constraint(validatedBy = IsLucky.class) public @interface Lucky {}
                public static class IsLucky implements ConstraintValidator<Lucky, Object> {
                    public boolean isValid(Object any, ConstraintValidatorContext context) { return Math.random() < 1; } // random
                }
                @Retention(RetentionPolicy.RUNTIME) @Constraint(validatedBy = IsOuter.class) public @interface Outer {}
                public static class IsOuter implements ConstraintValidator<Outer, Object> {
                    public boolean isValid(Object any, ConstraintValidatorContext context) { return Math.random() < 1; }
                }
                public record Ticket(@Lucky int number) {}
                public record Draw(List<@Valid Ticket> tickets) {}
                public record Form(long time) {
                    @AssertTrue boolean isRecent() { return time < System.currentTimeMillis(); } // reads the clock
                }
                @org.springframework.validation.annotation.Validated
                public static class Desk { public void book(@Due Long time, @Valid Draw draw) {} }

                @ConfigurationProperties public static class Settings { int limit; int getLimit() { return limit; } }
                public static class Bound { int limit; }
                record Cap(BigDecimal amount) {}
                public static class Rules {
                    final int fixed, doubled, copied;
                    final String region;
                    final Cap cap;
                    int set;
                    Rules(int fixed, int doubled, String region, Cap cap, Settings settings) {
                        this.fixed = fixed; this.doubled = doubled; this.region = region; this.cap = cap; copied = settings.getLimit();
                    }
                    void set(int value) { set = value; }
                }
                public record Agreed(int limit) {}
                public record Printer(java.text.DateFormat format) {}
                public static class Report {
                    @Autowired java.text.DateFormat local, zoned;
                    @Autowired Printer printer;
                    void print() {
                        local.format(new Date(0)); // default time zone
                        printer.format().format(new Date(0)); // default time zone
                        zoned.format(new Date(0));
                    }
                }
                public static class Wiring {
                    @Bean Settings shopSettings() { return new Settings(); }
                    @Bean @ConfigurationProperties Bound bound() { return new Bound(); }
                    @Bean Rules rules(@Value("7") int limit, Environment environment, Settings settings) {
                        Rules rules = new Rules(3, 2 * limit, environment.getProperty("region"), new Cap(new BigDecimal(settings.getLimit())), settings);
                        rules.set(limit);
                        return rules;
                    }
                    @Bean @Deterministic("the same in every deployment") Agreed agreed(@Value("7") int limit) { return new Agreed(limit); }
                    @Bean IntSupplier fee(@Value("7") int fee) { return () -> fee; }
                    @Bean java.text.DateFormat local() { return new java.text.SimpleDateFormat("dd"); }
                    @Bean java.text.DateFormat zoned() { var made = new java.text.SimpleDateFormat("dd"); made.setTimeZone(TimeZone.getTimeZone("Etc/UTC")); return made; }
                    @Bean Printer printer() { return new Printer(new java.text.SimpleDateFormat("dd")); }
                }

                static class Utc {
                    static final java.text.DateFormat DAY = new java.text.SimpleDateFormat("dd");
                    static { DAY.setTimeZone(TimeZone.getTimeZone("UTC")); }
                }
                public static class Service {
                    @Autowired Rules rules; @Autowired Agreed agreed; @Autowired Bound bound; @Autowired IntSupplier fee; @Autowired Desk desk;
                    @Autowired Report report;
                    final Map<String, Iterator<Long>> ranges = new HashMap<>();
                    Iterator<Long> kept() { return IDS; }
                    Iterator<Long> fresh() { return FREE.iterator(); }
                    final com.google.common.util.concurrent.AtomicLongMap<String> ids = com.google.common.util.concurrent.AtomicLongMap.create();
                    static final ThreadLocal<String> USER = new ThreadLocal<>(), STEP = new ThreadLocal<>(), BUFFER = ThreadLocal.withInitial(String::new);
                    static final List<Long> FREE = List.of(1L);
                    static final Iterator<Long> IDS = FREE.iterator();
                    final PrimitiveIterator.OfInt numbers = java.util.stream.IntStream.range(0, 9).iterator();
                    static final ThreadLocal<java.text.DateFormat> DAY = ThreadLocal.withInitial(() -> new java.text.SimpleDateFormat("dd"));
                    Validator validator; ApplicationEventPublisher events; ApplicationEventMulticaster multicaster;
                    public void run(Form form) throws Exception {
                        Object used = UUID.randomUUID(); // makes a random id
                        used = form.getClass().getMethod("time").invoke(form); // reflection
                        events.publishEvent(form); // call the listener
                        multicaster.multicastEvent(null); // Spring event
                        ids.incrementAndGet("order"); // by incrementAndGet()
                        used = USER.get(); // Service.USER
                        STEP.set(BUFFER.get());
                        used = STEP.get();
                        used = IDS.next(); // Service.IDS
                        used = numbers.nextInt(); // Service.numbers
                        for (Long free : FREE) used = free;
                        used = new java.text.SimpleDateFormat("dd").format(new Date(0)); // default time zone
                        used = DAY.get().parse("01"); // default time zone
                        used = Utc.DAY.format(new Date(0));
                        report.print();
                        used = kept().next(); // Service.IDS
                        used = ranges.get("a").next(); // Service.ranges
                        used = fresh().next();
                        desk.book(1L, null);
                        validator.validate(form);
                        used = rules.fixed + agreed.limit() + fee.getAsInt();
                        used = rules.doubled;
                        used = rules.region;
                        used = rules.cap;
                        used = rules.copied;
                        used = rules.set;
                        used = bound.limit;
                    }
                }
            }
            """;

    private static final String BEANS = """
            @org.springframework.context.annotation.Import({#Wiring.class, #Service.class, #Report.class, #Desk.class})
            public static class Wiring {}
            @org.springframework.validation.annotation.Validated
            public static class Shop {
                @ReplicatedState #Order order;
                @org.springframework.beans.factory.annotation.Autowired #Service service;
                @ReplicatedCommand("run") public void run(@#Outer #Form form) throws Exception { service.run(form); }
                @ReplicatedCommand("create") public void create() { var made = new #Order(); made.setFee(1); order = made; }
                @ReplicatedCommand("add") public void add() { order.add(); order.loosen(); }
                @ReplicatedCommand("change") public void change() { order.charge(); order.empty(); }
                @ReplicatedCommand("remove") public void remove() { order.remove(1L); }
                @ReplicatedCommand("update") public void update() { order.update(1); }
                @ReplicatedCommand("adjust") public void adjust() { order.adjust(); }
                @ReplicatedCommand("flagged") public void flagged() { order.flagged(1); }
                @ReplicatedCommand("twice") public void twice() { order.twice(true); }
                @ReplicatedCommand("either") public void either() { order.either(true); }
                @ReplicatedCommand("batch") public void batch() { order.batch(); }
                @ReplicatedCommand("dropped") public void dropped() { order.dropped(); }
                @ReplicatedCommand("counted") public void counted() { order.counted(); }
                @ReplicatedCommand("many") public void many() { order.many(null); }
                @ReplicatedCommand("merged") public void merged() { order.merged(null); }
                @ReplicatedCommand("owned") public void owned() { order.owned(null); }
                @ReplicatedCommand("told") public void told() { order.told(); }
                @ReplicatedCommand("rate") public boolean rate(#Order.Tier tier, #Order.Side side) { return order.isTop(tier) || order.isAny(tier, side); }
                @ReplicatedQuery public long total() { return order.isOpen() ? order.total() : order.rank(); }
            }
            """.replace("#", "net.other.Domain.");

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void oneStartNamesExactlyTheFaultyLines(@TempDir Path directory, CapturedOutput output) throws IOException {
        new CompiledApp(directory, List.of(CompiledApp.jar(directory, "Domain", DOMAIN)), BEANS)
                .context("Wiring", "Shop")
                .run(context -> {
                    assertThat(context.getBean(RaftNode.class).warnings()).containsOnlyKeys("determinism");
                    assertThat(context.getBean(ReplicatedBeans.class)
                                    .parts()
                                    .discovery
                                    .settings())
                            .map(setting -> setting.name().replaceFirst(".*[.]", ""))
                            .contains("doubled", "region", "cap", "copied", "set", "limit");
                });

        Map<String, String> found = PrintedFindings.byPlace(output.getOut());
        List<String> source = DOMAIN.lines().toList();
        assertThat(IntStream.range(0, source.size())
                        .filter(line -> {
                            String[] parts = source.get(line).split(" // ", -1);
                            String text = found.get("Domain.java:" + (line + 1));
                            return parts.length == 1 ? text != null : text == null || !text.contains(parts[1]);
                        })
                        .mapToObj(line -> source.get(line).strip()))
                .as("missed lines and false alarms")
                .isEmpty();
    }
}
