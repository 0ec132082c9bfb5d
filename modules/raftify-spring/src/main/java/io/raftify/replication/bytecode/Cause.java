package io.raftify.replication.bytecode;

import io.raftify.annotation.Deterministic.Kind;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Why something in a replicated bean could make members differ, and what to write instead; and the calls of the JDK and of
 * well-known libraries that do so. Of those there are the {@link Call#key() beginnings}, so that a package, a class or a part
 * of a method's name stands for all of them.
 */
enum Cause {
    CLOCK(
            Kind.CLOCK,
            "reads the clock",
            "each member gets another time, and so does a replay after a restart.",
            "Take the time from CommandContext.time() or an injected ClusterClock.",
            "java/lang/System (currentTimeMillis|nanoTime)",
            "java/time/\\S+ now",
            "java/time/(Clock|InstantSource) (system|tick(Millis|Minutes|Seconds)|instant|millis)",
            "java/util/(Date|GregorianCalendar) <init>\\(\\)",
            "java/util/Calendar getInstance",
            "kotlin(/time|x/datetime)/(Clock\\S*|Instant\\$Companion) now",
            "kotlinx/datetime/ClockKt todayIn",
            "kotlin/time/\\S+ (markNow|elapsedNow|has(Not)?PassedNow)",
            Cause.FURTHER,
            "org/joda/time/(\\S+ (now|currentTimeMillis|is\\w+Now)|(\\w*Date\\w*|LocalTime|Instant|YearMonth) <init>\\((Lorg/joda/time/DateTimeZone;)?\\))"),
    RANDOM(
            Kind.RANDOM,
            "draws random numbers",
            "each member gets other numbers.",
            "Draw them from CommandContext.random().",
            "java/lang/(Strict)?Math random",
            "java/security/SecureRandom ",
            "java/util/Collections shuffle\\(Ljava/util/List;\\)",
            "java/util/(Splittable)?Random (<init>\\(\\)|next|ints|longs|doubles)",
            "java/util/concurrent/ThreadLocalRandom current",
            "java/util/random/RandomGenerator (getDefault|of|next|ints|longs|doubles)",
            Cause.FURTHER,
            "org/apache/commons/\\S+/Random(String)?Utils (random|next)(?!\\S*/Random;)|org/springframework/security/crypto/\\S+ (encode\\(Ljava/lang/CharSequence|generateKey|gensalt)"),
    KOTLIN_RANDOM(
            Kind.RANDOM,
            "draws random numbers",
            "each member gets other numbers.",
            "Use context.random().asKotlinRandom() of a CommandContext as the generator.",
            "kotlin/\\S+ shuffle(?!\\S*/Random;)"),
    UUID(
            Kind.RANDOM,
            "makes a random id",
            "each member gets another id.",
            "Take it from CommandContext.uuid().",
            "java/util/UUID randomUUID",
            "kotlin/uuid/Uuid\\$Companion (random|generateV)",
            "org/springframework/util/IdGenerator generateId",
            Cause.FURTHER,
            "com/fasterxml/uuid/\\S+ generate\\(\\)"),
    THREADS(
            Kind.THREADS,
            "uses other threads",
            "their timing differs between members.",
            "Do the work on the command's own thread, or schedule a @LeaderEffect.",
            "java/lang/Object (wait|notify)",
            "java/lang/Thread(\\$\\S+)? (?!currentThread|get|interrupted|isInterrupted|threadId)",
            "java/util/(Timer |Arrays parallel(Prefix|SetAll)|Collection parallelStream|stream/BaseStream parallel)",
            "java/util/concurrent/(CompletionService|Exchanger|Executor\\w*|ForkJoin\\w+|Phaser|\\w*ThreadPool\\w+) ",
            "java/util/concurrent/\\S+ (acquire|await|lock|park|tryAcquire|tryLock)",
            "java/util/concurrent/(BlockingQueue (put|take)|TimeUnit (sleep|timed))",
            "java/util/concurrent/\\w*Future (get\\(|join|\\w+Async|delayedExecutor|orTimeout|completeOnTimeout)",
            "kotlin/concurrent/(ThreadsKt|TimersKt) ",
            "kotlinx/coroutines/(Dispatchers get(?!Unconfined)|(Delay|Timeout|Executors|ThreadPoolDispatcher)Kt )",
            "kotlinx/coroutines/\\S+Kt (async|flowOn|flux|future|launch|mono|produce)",
            "org/springframework/(core/task|scheduling)/",
            "reactor/core/scheduler/"),
    IO(
            Kind.IO,
            "does I/O",
            "every member repeats it, also after a restart, and may get another result.",
            "To write or send, schedule a @LeaderEffect. To read, do so outside, and store the value with a command of its own.",
            "com/(amazonaws|mongodb|rabbitmq)/",
            "(feign|okhttp3|redis/clients|retrofit2|software/amazon/awssdk)/",
            "io/(grpc|lettuce|r2dbc)/",
            "jakarta/(jms|mail|persistence|ws/rs/client)/",
            "java/io/(Console|File(In|Out)putStream|FileReader|FileWriter|PrintStream|RandomAccessFile) ",
            "java/io/File (can|create|delete|exists|get\\w*Space|isDir|isFile|isHidden|last|length|list|mkdir|rename|set)",
            "java/lang/(Process |ProcessBuilder |Runtime exec|System console)",
            "java/net/(http/|DatagramSocket |InetAddress |NetworkInterface |ServerSocket |Socket |\\w*URLConnection )",
            "java/net/URL (open|getContent)",
            "java/nio/(channels/|file/Files |file/Path toRealPath)",
            "java/sql/(?!Date|Time|Types)",
            "javax/(naming|sql)/",
            "kotlin/io/(ConsoleKt |TextStreamsKt read\\S+Ljava/net/URL;)",
            "kotlin/io/(Files|path/Paths)Kt (append|copy|create|delete|forEach|list|read|use|visit|walk|write)",
            "org/(apache/hc|apache/http|apache/kafka|hibernate|redisson)/",
            "org/springframework/(amqp|http/client|jdbc|jms|kafka|mail|orm|r2dbc)/",
            "org/springframework/data/(?!domain/|util/)",
            "org/springframework/web/(client|reactive/function/client|service)/",
            "org/springframework/core/io/(?!\\S*Resource(Loader|PatternResolver) )",
            Cause.FURTHER,
            "(org/(jooq|jdbi|mybatis|apache/ibatis|springframework/(transaction|messaging/(core|simp)))|com/querydsl/(jpa|sql))/"),
    EVENT(
            Kind.EVENTS,
            "publishes a Spring event",
            "its listeners run inside the command on every member, and again after a restart.",
            "Use CommandContext.publish(event), whose listeners can miss events and then get a Resync. For work that must happen, schedule a @LeaderEffect. To change other state, call the listener's method directly.",
            "org/springframework/context/ApplicationEventPublisher publish",
            Cause.FURTHER,
            "org/springframework/context/event/ApplicationEventMulticaster multicast"),
    LOCALE(
            Kind.ENVIRONMENT,
            "uses the JVM's default locale or charset",
            "members may have other defaults.",
            "Pass a constant, such as Locale.ROOT or StandardCharsets.UTF_8.",
            "java/lang/String (formatted|(getBytes|toLowerCase|toUpperCase)\\(\\)|<init>\\(\\[B\\)|format\\(Ljava/lang/String;)",
            "java/nio/charset/Charset defaultCharset",
            "java/util/Locale getDefault"),
    DEFAULT_ZONE(
            Kind.ENVIRONMENT,
            "uses the JVM's default time zone",
            "members may have other defaults.",
            "Use a constant, such as ZoneOffset.UTC. On a DateFormat, call setTimeZone.",
            "java/time/ZoneId systemDefault",
            "java/util/TimeZone getDefault",
            "kotlinx/datetime/TimeZone\\$Companion currentSystemDefault"),
    PROPERTY(
            Kind.ENVIRONMENT,
            "reads a property",
            "its value may differ between members, or after a restart.",
            "Keep the value in a @ReplicatedState field, and set it with a command of its own.",
            "java/lang/(Boolean getBoolean|Integer getInteger|Long getLong|System (getenv|getPropert))",
            "org/springframework/core/env/PropertyResolver get"),
    COPIED_SETTING(
            Kind.ENVIRONMENT,
            "depends on a property",
            "its value may differ between members, or after a restart.",
            "Keep the value in a @ReplicatedState field, and set it with a command of its own. If it never differs, mark the method that copies it @Deterministic(\"why\")."),
    BUILD_SETTING(
            Kind.ENVIRONMENT,
            "reads a property",
            "a change of it counts as another build, but only after all members have run this code with the same value.",
            "Give every member the same value, and deploy a change like an edit of the code. Keep reading it in the command, so that"
                    + " a retry after a change has the same arguments."),
    MACHINE(
            Kind.ENVIRONMENT,
            "asks about its process or machine",
            "each member gets another answer.",
            "Use a constant, or store the value with a command of its own.",
            "java/lang/(ProcessHandle current|management/|System lineSeparator|Thread (getName|getId|threadId))",
            "java/lang/Runtime (availableProcessors|\\w+Memory|version)",
            "java/nio/file/Path toAbsolutePath"),
    THREAD_VALUE(
            Kind.ENVIRONMENT,
            "reads a value of the caller's thread",
            "a command runs on another thread, which lacks that value.",
            "If every retry has the same value, such as the user's id, pass it as an argument. Keep any other value, such as a trace id, out of the command.",
            Cause.FURTHER,
            "org/springframework/\\S+ContextHolder (get|current)|org/slf4j/MDC get"),
    CACHE(
            Kind.ENVIRONMENT,
            "reads a local cache",
            "each member has other entries.",
            "Compute the value in the command, from the replicated state.",
            Cause.FURTHER,
            "(org/springframework|com/google/common|com/github/benmanes/caffeine)/cache/\\w*Cache (get|asMap)"),
    IDENTITY(
            Kind.IDENTITY,
            "uses the identity of an object",
            "its hash code is another number in every JVM.",
            "Use a value of the object instead, such as its id or an enum constant's name.",
            "java/lang/System identityHashCode",
            "java/lang/(Object|Enum) hashCode"),
    DEFAULT_TEXT(
            Kind.IDENTITY,
            "stores the text of an object that has no toString()",
            "that text contains a number that is another one in every JVM.",
            "Use a value of the object instead, such as its id."),
    ORDER(
            Kind.ORDER,
            "depends on the order of a hash table",
            "members can have the same elements in another order.",
            "Use a LinkedHashMap, TreeMap, LinkedHashSet or TreeSet, or sort first."),
    ARITHMETIC(
            Kind.ARITHMETIC,
            "calls a function whose result depends on the processor",
            "members on other hardware may get another last digit.",
            "Use the method of the same name in StrictMath.",
            "java/lang/Math (a?(cos|sin|tan)|cbrt|exp|hypot|log|pow\\()",
            "kotlin/math/MathKt (a(cos|sin|tan)h|log)"),
    UNREPLICATED_FIELD(
            Kind.UNREPLICATED,
            "changes a field that is not replicated",
            "a restart loses the change.",
            "Mark {} @ReplicatedState."),
    UNREPLICATED_OBJECT(
            Kind.UNREPLICATED,
            "changes an object that is not replicated",
            "a restart loses the change.",
            "Keep that data in a @ReplicatedState field, and change it in a @ReplicatedCommand of its bean."),
    UNREPLICATED_QUEUE(
            Kind.UNREPLICATED,
            "feeds a queue that is not replicated",
            "a member that loads a snapshot skips the commands before it, so its queue lacks their elements.",
            "If only commands and queries use {}, keep it in a @ReplicatedState field. If other code consumes it, replace it. "
                    + Cause.USE_EVENTS),
    SINK(
            Kind.UNREPLICATED,
            "feeds a sink or publisher",
            "a member that loads a snapshot skips the commands before it, so its subscribers miss their values.",
            Cause.USE_EVENTS),
    QUERY_WRITE(
            Kind.LOCAL_CHANGE,
            "changes the replicated state in a query",
            "only the member that answers has the change.",
            "Change a copy, or make the query a @ReplicatedCommand. If the field only caches a value, mark it @Derived."),
    QUERY_INPUT(
            Kind.LOCAL_CHANGE,
            "changes a field in a query that a command reads",
            "each member answers other queries, so the command reads other values.",
            "Let the command compute the value itself."),
    DERIVED_EMPTY(
            Kind.DERIVED,
            "reads a @Derived field without computing it",
            "the field is empty after a restart.",
            "Read it through a method that fills it when it is empty."),
    DERIVED_STALE(
            Kind.DERIVED,
            "changes an input of a @Derived field, and does not reset it",
            "a member that has computed the field keeps the old value.",
            "Set the field to null or zero here."),
    REFLECTION(
            Kind.REFLECTION,
            "runs code by reflection",
            "the startup check cannot see what that code does.",
            "Call the code directly.",
            Cause.FURTHER,
            "java/lang/(reflect/Method|invoke/MethodHandle) invoke|java/lang/reflect/Constructor newInstance|java/util/ServiceLoader load|kotlin/reflect/KCallable call",
            "org/springframework/(util/ReflectionUtils invokeMethod|expression/Expression getValue)"),
    LOOSE_CONSTANT(
            Kind.IDENTITY,
            "uses a constant that loses its identity",
            "an argument or a restart turns it into a copy that does not equal it.",
            "Make it a static final field of its own class, or give that class an equals method."),
    ACCESS_ORDER(
            Kind.ORDER,
            "uses a map in the order of access",
            "a query reorders the map on one member only.",
            "Use the order of insertion, and let a command remove a key and put it again."),
    VALUE_IDENTITY(
            Kind.IDENTITY,
            "compares a value with ==",
            "an argument or a restart turns the value into a copy.",
            "Use equals."),
    GENERATED(
            Kind.IO,
            "calls an interface whose implementation is generated",
            "such a client or repository usually does I/O, which every member would repeat.",
            "Call it in a @LeaderEffect. If the command needs its result, call it outside, and store the result with a command of its own."),
    LOCAL_CHANGE(
            Kind.LOCAL_CHANGE,
            "changes the replicated state outside a command",
            "only this member has the change.",
            "Mark the method @ReplicatedCommand. If only commands call it, make it private or protected."),
    LOCAL_READ(
            Kind.LOCAL_READ,
            "reads the replicated state outside a command or query",
            "a caller may see old data or a half-applied command, and a StoredMap throws.",
            "Mark the method @ReplicatedQuery, or @ReplicatedCommand if it changes the state. If only the bean calls it, make it private or protected."),
    LOCAL_PROPERTY(
            Kind.LOCAL_READ,
            "exposes the replicated state outside a command or query",
            "a caller may see old data or a half-applied command.",
            "Declare the property private, or annotate it with @get:ReplicatedQuery."),
    LAZY(
            Kind.DERIVED,
            "caches replicated state in a lazy property",
            "each member keeps the value of its own first use.",
            "Replace 'by lazy' with a getter."),
    DEFAULT_ARGUMENT(
            Kind.LOCAL_READ,
            "reads a private property",
            "callers evaluate a default argument on the bean's proxy, where the property is null or zero.",
            "Use null as the default, and read the property in the function."),
    LEAK(
            Kind.LOCAL_CHANGE,
            "hands out 'this'",
            "a command that is called on it skips the bean's proxy, and changes only this member.",
            "Hand out the proxy instead: inject an ObjectProvider of the bean's type, and call getObject().");

    /** Precedes the calls that are not well known, and so never fail a start with {@code check=fail}. */
    private static final String FURTHER = "";

    private static final String USE_EVENTS =
            "Call CommandContext.publish(event), and pass the event on in an @EventListener. Also listen for Resync, and then reload"
                    + " with a query. For work that must happen, schedule a @LeaderEffect.";

    private final Kind kind;
    private final String what;
    private final String why;
    private final String remedy;
    private final Pattern wellKnownCalls;
    private final Pattern calls;

    /** @param remedy may have {@code {}} for the field that the detail begins with, which makes each field a cause of its own */
    Cause(Kind kind, String what, String why, String remedy, String... calls) {
        this.kind = kind;
        this.what = what;
        this.why = why;
        this.remedy = remedy;
        this.wellKnownCalls = anyOf(Stream.of(calls).takeWhile(each -> !each.equals(FURTHER)));
        this.calls = anyOf(Stream.of(calls).filter(each -> !each.equals(FURTHER)));
    }

    /** The first alternative never matches, so that a cause can have no calls. */
    private static Pattern anyOf(Stream<String> calls) {
        return Pattern.compile(calls.map("|"::concat).collect(Collectors.joining("", "(?!\\S+Exception )((?!)", ")")));
    }

    /** The causes that list the call, whether it is well known or not. */
    static Stream<Cause> of(String call) {
        return Stream.of(values()).filter(cause -> cause.calls.matcher(call).lookingAt());
    }

    Kind kind() {
        return kind;
    }

    static boolean isClockOrChance(String call) {
        return CLOCK.has(call) || RANDOM.has(call) || UUID.has(call);
    }

    /** Whether it is one of the well-known calls. */
    boolean has(String call) {
        return wellKnownCalls.matcher(call).lookingAt();
    }

    /** @param detail the call or field, for example {@code Instant.now()} */
    Finding.Problem problem(String detail) {
        return new Finding.Problem(
                kind,
                what + " (" + detail + ")",
                detail,
                why,
                remedy.replace("{}", "'" + detail.split(",", 2)[0] + "'"));
    }
}
