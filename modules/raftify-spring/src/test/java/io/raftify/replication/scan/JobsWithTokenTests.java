package io.raftify.replication.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.leadership.LeaderOnlyAdvisor;
import io.raftify.leadership.Leadership;
import io.raftify.leadership.work.LeaderWork.TokenUse;
import io.raftify.replication.analysis.ClassFiles;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.encoding.format.CborFormat;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/**
 * The search for jobs in an application of three jars, each with its own package root. Each paragraph of a source is a file. Each case
 * runs with a small library, and with one whose call graph is too large to build.
 */
@NullMarked
@Tag("extended")
@ParameterizedClass
@ValueSource(booleans = {false, true})
class JobsWithTokenTests {

    private static final String LIBRARY = """
            interface Listener { void done(); }

            class Renderer { public static void render() { Layout.arrange(); } }

            class Layout { static void arrange() { Phase0.step1(); } PHASES }

            class Fonts { static void load() {} }

            class Payments { public static void charge() { Invoices.create(); } }

            class Invoices { static void create() {} }

            class Printer { public static void print(Listener listener) { Spooler.finish(listener); } }

            class Spooler { static void finish(Listener listener) { listener.done(); } }

            class Retry { public static void attempt(Runnable action) { action.run(); } }

            class Engine {
                private final Registry registry = new Registry();
                public void register(Runnable hook) { registry.hooks.add(hook); }
                public void process() { registry.fire(); }
            }

            class Registry {
                final List<Runnable> hooks = new ArrayList<>();
                void fire() { hooks.forEach(Runnable::run); }
            }

            class Global {
                public static Runnable hook;
                public static void fire() { hook.run(); }
            }

            record Row(int number) {}

            record Step(Runnable action) { public void perform() { action.run(); } }

            class Pipeline {
                private final List<List<Row>> tables = new ArrayList<>();
                private final List<List<Step>> stages = new ArrayList<>();
                public Pipeline() {
                    for (int row = 0; row < 20_000; row++) {
                        if (row % 500 == 0) { tables.add(new ArrayList<>()); }
                        tables.get(row / 500).add(new Row(row));
                    }
                }
                public void add(Step step) { stages.add(new ArrayList<>(List.of(step))); }
                public void process() { stages.get(0).get(0).perform(); }
            }

            class Quiet implements Listener { public void done() {} }

            class Listeners { public static Listener quiet() { return new Quiet(); } }
            """;

    private static final String HELPERS = """
            class Upload { public void send(Object leadership) { Fence.check(leadership); } }

            class Fence { static void check(Object leadership) { ((Leadership) leadership).token(); } }
            """;

    /** Each of these jobs gets a call of {@code Renderer.render()} as its first statement. */
    private static final String APPLICATION = """
            record UsesHelper(Leadership leadership) {
                @LeaderOnly public void job() { new Upload().send(leadership); }
                @LeaderOnly public void plain() {}
            }

            record PassesLambda(Leadership leadership) {
                @LeaderOnly public void job() { Printer.print(() -> leadership.token()); }
                @LeaderOnly public void plain() { Printer.print(() -> {}); }
            }

            record FencedListener(Leadership leadership) implements Listener {
                public void done() { leadership.token(); }
            }

            record PassesNewObject(Leadership leadership) {
                @LeaderOnly public void job() { Printer.print(new FencedListener(leadership)); }
                @LeaderOnly public void plain() { Printer.print(new Quiet()); }
            }

            record PassesBean(Listener listener) {
                @LeaderOnly public void job() { Printer.print(listener); }
                @LeaderOnly public void plain() { Printer.print(Listeners.quiet()); }
            }

            record FencedTask(Leadership leadership) implements Runnable {
                public void run() { leadership.token(); }
            }

            record PassesRunnable(Runnable task) {
                @LeaderOnly public void job() { Retry.attempt(task); }
                @LeaderOnly public void plain() { Retry.attempt(() -> {}); }
            }

            class Registration {
                public Registration(Engine engine, Leadership leadership) { engine.register(() -> leadership.token()); }
            }

            record UsesEngine(Engine engine) {
                @LeaderOnly public void job() { engine.process(); }
            }

            class Steps {
                public Steps(Pipeline pipeline, Leadership leadership) { pipeline.add(new Step(() -> leadership.token())); }
            }

            record UsesPipeline(Pipeline pipeline) {
                @LeaderOnly public void job() { pipeline.process(); }
            }

            class GlobalRegistration {
                public GlobalRegistration(Leadership leadership) { Global.hook = () -> leadership.token(); }
            }

            class UsesGlobal {
                @LeaderOnly public void job() { Global.fire(); }
            }

            class Mailer implements Listener, Runnable {
                @LeaderOnly public void done() {}
                @LeaderOnly public void run() {}
            }

            record CallsMailer(Mailer mailer) {
                @LeaderOnly public void job() { mailer.done(); }
            }

            record Tasks(Runnable next) {}

            record CallsSuppliedTask(Tasks tasks) {
                @LeaderOnly public void job() { tasks.next().run(); }
            }

            class Renders {
                @LeaderOnly public void plain() {}
            }

            class Batches {
                @LeaderOnly public void first() {}
                @LeaderOnly public void second() {}
                @LeaderOnly public void third() {}
                @LeaderOnly public void fourth() {}
                public void pay() { Payments.charge(); }
            }
            """;

    /** The only job that does not render. */
    private static final String CHECKOUT = """
            class Checkout {
                @LeaderOnly public void plain() {}
                public void pay() { Payments.charge(); }
            }
            """;

    private static final Pattern TYPE_NAME = Pattern.compile("\\w+ (\\w+)");
    private static final Pattern START_OF_JOB = Pattern.compile("@LeaderOnly[^{]+\\{");
    private static final List<URL> jars = new ArrayList<>();

    private static final class Loader extends URLClassLoader {

        final Set<String> readFiles = new HashSet<>();

        Loader() {
            super(jars.toArray(URL[]::new), JobsWithTokenTests.class.getClassLoader());
        }

        @Override
        public @Nullable InputStream getResourceAsStream(String name) {
            readFiles.add(name);
            return super.getResourceAsStream(name);
        }

        boolean hasLoaded(String name) {
            return findLoadedClass(name) != null;
        }
    }

    private final Loader loader = new Loader();

    @Parameter
    boolean largeLibrary;

    @BeforeParameterizedClassInvocation
    static void buildJars(boolean largeLibrary, @TempDir Path work) throws IOException {
        jars.clear();
        String application = START_OF_JOB.matcher(APPLICATION).replaceAll("$0 Renderer.render();") + "\n" + CHECKOUT;
        String leadership = "import io.raftify.leadership.*;";
        List<String> classPath = new ArrayList<>(List.of(System.getProperty("java.class.path")));
        addJar(work, classPath, "org.paper", "import java.util.*;", library(largeLibrary ? 60 : 12));
        addJar(work, classPath, "net.shared", leadership, HELPERS);
        addJar(work, classPath, "com.shop", leadership + "import org.paper.*; import net.shared.*;", application);
    }

    @AfterEach
    void closeJars() throws IOException {
        loader.close();
    }

    @Test
    void findsAHelperThatIsNoBeanInAnotherJarAndPackageRoot() throws Exception {
        assertThat(search("UsesHelper")).isEqualTo(Map.of("job", TokenUse.OWN));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PassesLambda",
                "PassesNewObject",
                "PassesBean FencedListener",
                "PassesRunnable FencedTask",
                "UsesEngine org.paper.Engine Registration",
                "UsesPipeline org.paper.Pipeline Steps",
                "UsesGlobal GlobalRegistration"
            })
    void findsACallbackThroughALibrary(String beans) throws Exception {
        assertThat(search(beans)).isEqualTo(Map.of("job", TokenUse.OWN));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CallsMailer Mailer",
                "PassesBean Mailer",
                "PassesRunnable Mailer",
                "CallsSuppliedTask Tasks Mailer"
            })
    void findsANestedJob(String beans) throws Exception {
        assertThat(search(beans)).isEqualTo(Map.of("job", TokenUse.BY_NESTED_JOB));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Renders FencedListener", "UsesEngine org.paper.Engine FencedTask", "UsesGlobal"})
    void findsNoJobThatCannotReachTheToken(String beans) throws Exception {
        assertThat(search(beans)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Renders UsesHelper",
                "UsesEngine org.paper.Engine PassesLambda",
                "Renders PassesBean FencedListener"
            })
    void findsAJobAfterTheSearchOfAnotherBean(String beans) throws Exception {
        assertThat(search(beans)).isEqualTo(Map.of("job", TokenUse.OWN));
    }

    /** A call graph loads every class that it reaches. */
    @ParameterizedTest
    @ValueSource(strings = {"Renders", "UsesHelper", "CallsMailer Mailer"})
    void completesTheCallGraphOfALibraryOnlyIfItIsSmall(String beans) throws Exception {
        search(beans);

        assertThat(loader.hasLoaded("org.paper.Fonts")).isEqualTo(!largeLibrary);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Checkout", "Checkout Renders", "Renders Checkout"})
    void readsNoLibraryThatOnlyAnotherMethodOfTheBeanUses(String beans) throws Exception {
        assertThat(search(beans)).isEmpty();

        assertThat(loader.readFiles)
                .contains("com/shop/Checkout.class")
                .doesNotContain("org/paper/Payments.class", "org/paper/Invoices.class");
    }

    /** Only the relevant classes need the file of {@code Payments}. */
    @Test
    void allJobsShareOneBudgetOfMethods() throws Exception {
        assertThat(search("Batches")).isEmpty();

        assertThat(loader.readFiles).contains("org/paper/Payments.class");
    }

    /** Returns the jobs that are found in a context of these beans, by the name of their method. */
    private Map<String, TokenUse> search(String beans) throws ClassNotFoundException {
        List<Class<?>> types = new ArrayList<>();
        for (String name : beans.split(" ", -1)) {
            types.add(loader.loadClass(name.contains(".") ? name : "com.shop." + name));
        }
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            Leadership leadership = new Leadership(null);
            context.setClassLoader(loader);
            context.registerBean(Leadership.class, () -> leadership);
            context.registerBean(LeaderOnlyAdvisor.class, () -> new LeaderOnlyAdvisor(() -> leadership));
            types.forEach(context::register);
            context.refresh();
            Codecs codecs = new Codecs(new CborCommandCodec(new CborFormat()), List.of());
            ContextObjects objects = new ContextObjects(context.getBeanFactory(), List.of(), codecs);
            Map<String, TokenUse> found = new TreeMap<>();
            JobsWithToken.find(context, types, objects, new ClassFiles())
                    .forEach((job, use) -> found.put(job.method().getName(), use));
            return found;
        }
    }

    /** {@code Layout} runs this many classes of 50 methods before it reaches {@code Fonts}. */
    private static String library(int classes) {
        StringBuilder phases = new StringBuilder();
        for (int phase = 0; phase < classes; phase++) {
            phases.append("static class Phase%s {".formatted(phase));
            for (int step = 1; step < 50; step++) {
                phases.append("static void step%s() { step%s(); }".formatted(step, step + 1));
            }
            String next = phase + 1 < classes ? "Phase%s.step1()".formatted(phase + 1) : "Fonts.load()";
            phases.append("static void step50() { %s; } }".formatted(next));
        }
        return LIBRARY.replace("PHASES", phases);
    }

    private static void addJar(Path work, List<String> classPath, String packageName, String imports, String source)
            throws IOException {
        Path directory = Files.createDirectory(work.resolve(packageName));
        String classes = directory.resolve("classes").toString();
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-cp", String.join(File.pathSeparator, classPath), "-d", classes));
        for (String type : source.split("\n\n", -1)) {
            String name =
                    TYPE_NAME.matcher(type).results().findFirst().orElseThrow().group(1);
            Path file = directory.resolve(name + ".java");
            Files.writeString(file, "package " + packageName + ";" + imports + "public " + type);
            arguments.add(file.toString());
        }
        Path jar = work.resolve(packageName + ".jar");
        run("javac", arguments.toArray(String[]::new));
        run("jar", "cf", jar.toString(), "-C", classes, ".");
        classPath.add(jar.toString());
        jars.add(jar.toUri().toURL());
    }

    private static void run(String tool, String... arguments) {
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
                .as(tool)
                .isZero();
    }
}
