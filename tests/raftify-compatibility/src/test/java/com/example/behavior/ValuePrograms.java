package com.example.behavior;

import static com.example.behavior.Observations.happensWithin;
import static com.example.behavior.Observations.outcomeOf;
import static com.example.behavior.Observations.waitFor;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.HashMultimap;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftNode;
import io.raftify.replication.BulkImport;
import io.raftify.replication.BulkProgress;
import io.raftify.replication.Resync;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serial;
import java.io.Serializable;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/** Arguments, results, events and stored values. */
final class ValuePrograms {

    private static final String LOST_CONTENT = "An argument is rejected instead of arriving without its content";
    private static final String KEPT_SORTING = "keeps sorting additions";

    private ValuePrograms() {}

    /** Gives each program's bean a state. */
    static class Calls {

        @ReplicatedState
        int calls;
    }

    private static <T> T bean(Applications applications, Class<T> type) {
        return applications.member(List.of(type)).getBean(type);
    }

    static class Ranking extends Calls {

        @ReplicatedCommand("ranking.count")
        public int count(SortedSet<String> names) {
            calls++;
            return names.size();
        }
    }

    @Program(
            notices = "is accepted if its order is not used",
            onPreview4 = "UnsupportedArgumentException",
            onPreview5 = "2",
            notRestored = "A correct call was rejected.")
    static String sortedArgumentThatIsOnlyCounted(Applications applications) {
        SortedSet<String> names = new TreeSet<>(Comparator.comparing(String::length));
        names.addAll(List.of("Bo", "Ann"));
        Ranking ranking = bean(applications, Ranking.class);
        return outcomeOf(() -> ranking.count(names));
    }

    record Order(String item) {}

    record OrderWithNote(String item, @Nullable String note) {}

    @Component("orders")
    static class Orders extends Calls {

        @ReplicatedCommand("orders.place")
        public int place(@IdempotencyKey String key, Order order) {
            return ++calls;
        }
    }

    @Component("orders")
    static class OrdersWithNotes extends Calls {

        @ReplicatedCommand("orders.place")
        public int place(@IdempotencyKey String key, OrderWithNote order) {
            return ++calls;
        }
    }

    @Program(
            notices = "has gained a field that is `null`",
            onPreview4 = "IdempotencyKeyReusedException",
            onPreview5 = "2",
            notRestored = "A correct retry was rejected.")
    static String retryAfterAnArgumentHasGainedAField(Applications applications) {
        try (ConfigurableApplicationContext before = applications.member(List.of(Orders.class))) {
            before.getBean(Orders.class).place("first", new Order("ink"));
            before.getBean(Orders.class).place("second", new Order("pen"));
        }
        OrdersWithNotes orders = bean(applications, OrdersWithNotes.class);
        return outcomeOf(() -> orders.place("second", new OrderWithNote("pen", null)));
    }

    /** Eight classes that all refer to each other. */
    static class Links {
        String name = "";

        @Nullable A a;

        @Nullable B b;

        @Nullable C c;

        @Nullable D d;

        @Nullable E e;

        @Nullable F f;

        @Nullable G g;

        @Nullable H h;

        static class A extends Links {}

        static class B extends Links {}

        static class C extends Links {}

        static class D extends Links {}

        static class E extends Links {}

        static class F extends Links {}

        static class G extends Links {}

        static class H extends Links {}
    }

    static class Model extends Calls {

        @ReplicatedCommand("model.save")
        public String save(Links.A entity) {
            calls++;
            return requireNonNull(entity.b).name;
        }
    }

    @Program(
            notices = {"Very large types", "no longer exhaust the heap"},
            onPreview4 = "saved",
            onPreview5 = "saved")
    static String argumentWithManyLinkedClasses(Applications applications) {
        Links.A entity = new Links.A();
        entity.b = new Links.B();
        entity.b.name = "saved";
        Model model = bean(applications, Model.class);
        return outcomeOf(() -> model.save(entity));
    }

    static final class Status {

        static final Status OPEN = new Status("open");

        final String name;

        private Status(String name) {
            this.name = name;
        }
    }

    static class Statuses extends Calls {

        @ReplicatedCommand("statuses.check")
        @SuppressWarnings("ReferenceEquality")
        public String check(Status status) {
            calls++;
            return status == Status.OPEN ? "the constant" : "a copy";
        }
    }

    @Program(notices = LOST_CONTENT, onPreview4 = "a copy", onPreview5 = "the constant")
    static String constantAsAnArgument(Applications applications) {
        Statuses statuses = bean(applications, Statuses.class);
        return outcomeOf(() -> statuses.check(Status.OPEN));
    }

    /** Serializes itself, and keeps something in a transient field that no receiver needs. */
    static class Report implements Serializable {

        @Serial
        private static final long serialVersionUID = 1;

        String title = "";
        transient @Nullable Thread author;

        static Report of(String title) {
            Report report = new Report();
            report.title = title;
            report.author = Thread.currentThread();
            return report;
        }

        @Serial
        private void writeObject(ObjectOutputStream out) throws IOException {
            out.defaultWriteObject();
        }
    }

    static class Reports extends Calls {

        @ReplicatedCommand("reports.file")
        public String file(Report report) {
            calls++;
            return report.title;
        }

        @ReplicatedCommand("reports.create")
        public Report create(String title) {
            calls++;
            return Report.of(title);
        }

        @ReplicatedQuery
        public Report draft(String title) {
            return Report.of(title);
        }

        @ReplicatedCommand("reports.publish")
        public void publish(String title, @Nullable CommandContext context) {
            calls++;
            requireNonNull(context).publish(Report.of(title));
        }
    }

    @Program(notices = LOST_CONTENT, onPreview4 = "May", onPreview5 = "UnsupportedArgumentException")
    static String argumentWithATransientFieldThatIsNotUsed(Applications applications) {
        Reports reports = bean(applications, Reports.class);
        return outcomeOf(() -> reports.file(Report.of("May")));
    }

    @Program(notices = LOST_CONTENT, onPreview4 = "May", onPreview5 = "OutcomeUnknownException")
    static String resultWithATransientFieldThatIsNotUsed(Applications applications) {
        Reports reports = bean(applications, Reports.class);
        return outcomeOf(() -> reports.create("May").title);
    }

    @Program(notices = LOST_CONTENT, onPreview4 = "May", onPreview5 = "IllegalStateException")
    static String queryOfAClientWithATransientFieldThatIsNotUsed(Applications applications) {
        applications.member(List.of(Reports.class), "raftify.service.enabled=true");
        Reports reports = applications
                .client(applications.service(1), List.of(Reports.class))
                .getBean(Reports.class);
        return outcomeOf(() -> reports.draft("May").title);
    }

    static class Reader {

        final CompletableFuture<Resync> connected = new CompletableFuture<>();
        final CompletableFuture<Report> received = new CompletableFuture<>();

        @EventListener
        void on(Resync resync) {
            connected.complete(resync);
        }

        @EventListener
        void on(Report report) {
            received.complete(report);
        }
    }

    @Program(notices = LOST_CONTENT, onPreview4 = "May", onPreview5 = "no event")
    static String eventWithATransientFieldThatIsNotUsed(Applications applications) {
        Reports reports = applications
                .member(List.of(Reports.class), "raftify.service.enabled=true")
                .getBean(Reports.class);
        Reader reader = applications
                .client(applications.service(1), List.of(Reports.class, Reader.class))
                .getBean(Reader.class);
        waitFor(reader.connected::isDone);
        reports.publish("May", null);
        return happensWithin(Duration.ofSeconds(5), reader.received::isDone)
                ? reader.received.join().title
                : "no event";
    }

    static class Tags extends Calls {

        @ReplicatedCommand("tags.count")
        public int count(HashMultimap<String, String> tags) {
            calls++;
            return tags.size();
        }
    }

    @Program(
            notices = LOST_CONTENT,
            onPreview4 = "0",
            onPreview5 = "ReplicatedBeanException",
            notRestored = "The command received an empty argument.")
    static String argumentWithOnlyTransientContent(Applications applications) {
        HashMultimap<String, String> tags = HashMultimap.create();
        tags.put("pen", "blue");
        return outcomeOf(() -> bean(applications, Tags.class).count(tags));
    }

    record Article(String name, HashMultimap<String, String> tags) {}

    static class Articles extends Calls {

        @ReplicatedCommand("articles.count")
        public int count(Article article) {
            calls++;
            return article.tags().size();
        }
    }

    @Program(
            notices = LOST_CONTENT,
            onPreview4 = "0",
            onPreview5 = "UnsupportedArgumentException",
            notRestored = "The command received an empty field.")
    static String fieldWithOnlyTransientContent(Applications applications) {
        Article article = new Article("pen", HashMultimap.create());
        article.tags().put("color", "blue");
        return outcomeOf(() -> bean(applications, Articles.class).count(article));
    }

    static class Request {
        Map<String, String> headers = new TreeMap<>();
    }

    static class Requests extends Calls {

        @ReplicatedCommand("requests.host")
        public String host(Request request) {
            calls++;
            return String.valueOf(request.headers.get("Host"));
        }
    }

    @Program(notices = LOST_CONTENT, onPreview4 = "shop", onPreview5 = "shop")
    static String argumentThatIgnoresCaseAndIsReadByExactKeys(Applications applications) {
        Request request = new Request();
        request.headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        request.headers.put("Host", "shop");
        Requests requests = bean(applications, Requests.class);
        return outcomeOf(() -> requests.host(request));
    }

    static class Login {
        String user = "ann";
        Set<DayOfWeek> days = EnumSet.of(DayOfWeek.FRIDAY);
        transient @Nullable String password;
    }

    static class Logins extends Calls {

        @ReplicatedCommand("logins.record")
        public String record(Login login) {
            calls++;
            return login.password == null ? "omitted" : "in the log";
        }
    }

    @Program(
            notices = "with cycles, business constructors",
            onPreview4 = "omitted",
            onPreview5 = "in the log",
            wrongOnPreview5 = "It wrote a secret to disk.")
    static String transientPasswordBesideAnEnumSet(Applications applications) {
        Login login = new Login();
        login.password = "secret";
        return bean(applications, Logins.class).record(login);
    }

    static class Recent extends LinkedHashMap<String, String> {

        @Serial
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, String> eldest) {
            return size() > 1;
        }
    }

    static class History extends Calls {

        @ReplicatedCommand("history.add")
        public int add(Map<String, String> recent) {
            calls++;
            recent.put("new", "");
            return recent.size();
        }
    }

    @Program(
            notices = "stop evicting its eldest entries",
            onPreview4 = "2 entries, no warning",
            onPreview5 = "2 entries, a warning",
            notRestored = "The result is wrong, and nothing said so.")
    static String argumentThatEvictsItsEldestEntry(Applications applications) {
        ApplicationContext member = applications.member(List.of(History.class));
        Map<String, String> recent = new Recent();
        recent.put("old", "");
        int entries = member.getBean(History.class).add(recent);
        boolean warns = member.getBean(RaftNode.class).warnings().containsKey("inexactValues");
        return entries + " entries, " + (warns ? "a warning" : "no warning");
    }

    static class Days extends Calls {

        @ReplicatedCommand("days.open")
        public Set<DayOfWeek> open() {
            calls++;
            return EnumSet.of(DayOfWeek.FRIDAY);
        }

        @ReplicatedCommand("days.first")
        public DayOfWeek first(Map<DayOfWeek, Integer> hours) {
            calls++;
            return hours.keySet().iterator().next();
        }
    }

    @Program(
            notices = KEPT_SORTING,
            onPreview4 = "[FRIDAY, MONDAY]",
            onPreview5 = "[MONDAY, FRIDAY]",
            notRestored = "The caller got another kind of set than the command had returned.")
    static String additionToASortedResult(Applications applications) {
        Set<DayOfWeek> days = bean(applications, Days.class).open();
        days.add(DayOfWeek.MONDAY);
        return days.toString();
    }

    @Program(notices = KEPT_SORTING, onPreview4 = "MONDAY", onPreview5 = "FRIDAY")
    static String orderOfAnArgumentWithEnumKeys(Applications applications) {
        Map<DayOfWeek, Integer> hours = new LinkedHashMap<>();
        hours.put(DayOfWeek.FRIDAY, 4);
        hours.put(DayOfWeek.MONDAY, 8);
        return bean(applications, Days.class).first(hours).name();
    }

    sealed interface Step {}

    record Open() implements Step {}

    record Close() implements Step {}

    static class Steps extends Calls {

        @ReplicatedState
        private BulkImport load = new BulkImport();

        @ReplicatedCommand("steps.load")
        public BulkProgress load(BulkImport.Batch<Step> batch) {
            return load.accept(batch, step -> calls++);
        }
    }

    @Program(
            notices = "tells subtypes without fields apart",
            onPreview4 = "DONE",
            onPreview5 = "IllegalStateException",
            notRestored = "An import reported success for items that it had not imported.")
    static String importThatIsResumedWithOtherItems(Applications applications) {
        Steps steps = bean(applications, Steps.class);
        BulkImport.<Step>send("job", List.of(new Open()).iterator(), steps::load);
        return outcomeOf(() -> BulkImport.<Step>send("job", List.of(new Close()).iterator(), steps::load)
                .state());
    }
}
