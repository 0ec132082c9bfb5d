package io.raftify.replication.bytecode;

import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The calls of the JDK and of libraries that can behave differently between members. A pattern matches the beginning of a call such as
 * {@code java/lang/System nanoTime()J}, so it can stand for a package, a class or several methods.
 */
@NullMarked
public enum NondeterministicCalls {
    CLOCK(
            "java/lang/System (currentTimeMillis|nanoTime)",
            "java/time/\\S+ now",
            "java/time/(Clock|InstantSource) (system|tick(Millis|Minutes|Seconds)|instant|millis)",
            "java/util/(Date|GregorianCalendar) <init>\\(\\)",
            "java/util/Calendar getInstance",
            "kotlin(/time|x/datetime)/(Clock\\S*|Instant\\$Companion) now",
            "kotlinx/datetime/ClockKt todayIn",
            "kotlin/time/\\S+ (markNow|elapsedNow|has(Not)?PassedNow)",
            NondeterministicCalls.FURTHER,
            "org/joda/time/(\\S+ (now|currentTimeMillis|is\\w+Now)|(\\w*Date\\w*|LocalTime|Instant|YearMonth) <init>\\((Lorg/joda/time/DateTimeZone;)?\\))"),
    RANDOM(
            "java/lang/(Strict)?Math random",
            "java/security/SecureRandom ",
            "java/util/Collections shuffle\\(Ljava/util/List;\\)",
            "java/util/(Splittable)?Random (<init>\\(\\)|next|ints|longs|doubles)",
            "java/util/concurrent/ThreadLocalRandom current",
            "java/util/random/RandomGenerator (getDefault|of|next|ints|longs|doubles)",
            "java/util/random/RandomGeneratorFactory create\\(\\)",
            NondeterministicCalls.FURTHER,
            "org/apache/commons/\\S+/Random(String)?Utils (random|next)(?!\\S*/Random;)|org/springframework/security/crypto/\\S+ (encode\\(Ljava/lang/CharSequence|generateKey|gensalt)"),
    KOTLIN_RANDOM("kotlin/\\S+ shuffle(?!\\S*/Random;)"),
    UUID(
            "java/util/UUID randomUUID",
            "kotlin/uuid/Uuid\\$Companion (random|generateV)",
            "org/springframework/util/IdGenerator generateId",
            NondeterministicCalls.FURTHER,
            "com/fasterxml/uuid/\\S+ generate\\(\\)"),
    THREADS(
            "java/lang/Object (wait|notify)",
            "java/lang/Thread(\\$\\S+)? (?!currentThread|get|interrupted|isInterrupted|threadId)",
            "java/util/(Timer |Arrays parallel(Prefix|SetAll)|Collection parallelStream|stream/BaseStream parallel|stream/Gatherers mapConcurrent)",
            "java/util/concurrent/(CompletionService|Exchanger|Executor\\w*|ForkJoin\\w+|Phaser|StructuredTaskScope|\\w*ThreadPool\\w+) ",
            "java/util/concurrent/\\S+ (acquire|await|lock|park|tryAcquire|tryLock)",
            "java/util/concurrent/(BlockingQueue (put|take)|TimeUnit (sleep|timed))",
            "java/util/concurrent/\\w*Future (get\\(|join|\\w+Async|delayedExecutor|orTimeout|completeOnTimeout)",
            "kotlin/concurrent/(ThreadsKt|TimersKt) ",
            "kotlinx/coroutines/(Dispatchers get(?!Unconfined)|(Delay|Timeout|Executors|ThreadPoolDispatcher)Kt )",
            "kotlinx/coroutines/\\S+Kt (async|flowOn|flux|future|launch|mono|produce)",
            "org/springframework/(core/task|scheduling)/",
            "reactor/core/scheduler/"),
    IO(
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
            NondeterministicCalls.FURTHER,
            "(org/(jooq|jdbi|mybatis|apache/ibatis|springframework/(transaction|messaging/(core|simp)))|com/querydsl/(jpa|sql))/"),
    EVENT(
            "org/springframework/context/ApplicationEventPublisher publish",
            NondeterministicCalls.FURTHER,
            "org/springframework/context/event/ApplicationEventMulticaster multicast"),
    LOCALE(
            "java/lang/String (formatted|(getBytes|toLowerCase|toUpperCase)\\(\\)|<init>\\(\\[B\\)|format\\(Ljava/lang/String;)",
            "java/nio/charset/Charset defaultCharset",
            "java/util/Locale getDefault"),
    DEFAULT_ZONE(
            "java/time/ZoneId systemDefault",
            "java/util/TimeZone getDefault",
            "kotlinx/datetime/TimeZone\\$Companion currentSystemDefault"),
    PROPERTY(
            "java/lang/(Boolean getBoolean|Integer getInteger|Long getLong|System (getenv|getPropert))",
            "org/springframework/core/env/PropertyResolver get"),
    MACHINE(
            "java/lang/(ProcessHandle current|management/|System lineSeparator|Thread (getName|getId|threadId))",
            "java/lang/Runtime (availableProcessors|\\w+Memory|version)",
            "java/nio/file/Path toAbsolutePath"),
    THREAD_VALUE(
            NondeterministicCalls.FURTHER, "org/springframework/\\S+ContextHolder (get|current)|org/slf4j/MDC get"),
    CACHE(
            NondeterministicCalls.FURTHER,
            "(org/springframework|com/google/common|com/github/benmanes/caffeine)/cache/\\w*Cache (get|asMap)"),
    IDENTITY("java/lang/System identityHashCode", "java/lang/(Object|Enum) hashCode"),
    ARITHMETIC(
            "java/lang/Math (a?(cos|sin|tan)|cbrt|exp|hypot|log|pow\\()", "kotlin/math/MathKt (a(cos|sin|tan)h|log)"),
    REFLECTION(
            NondeterministicCalls.FURTHER,
            "java/lang/(reflect/Method|invoke/MethodHandle) invoke|java/lang/reflect/Constructor newInstance|java/util/ServiceLoader load|kotlin/reflect/KCallable call",
            "org/springframework/(util/ReflectionUtils invokeMethod|expression/Expression getValue)");

    /** Precedes the calls that are not well known. */
    private static final String FURTHER = "";

    private final Pattern wellKnownCalls;
    private final Pattern calls;

    NondeterministicCalls(String... calls) {
        this.wellKnownCalls = anyOf(Stream.of(calls).takeWhile(each -> !each.equals(FURTHER)));
        this.calls = anyOf(Stream.of(calls).filter(each -> !each.equals(FURTHER)));
    }

    /** The first alternative never matches, so that a cause can have no calls. */
    private static Pattern anyOf(Stream<String> calls) {
        return Pattern.compile(calls.map("|"::concat).collect(Collectors.joining("", "(?!\\S+Exception )((?!)", ")")));
    }

    public static boolean isClockOrChance(String call) {
        return CLOCK.isWellKnown(call) || RANDOM.isWellKnown(call) || UUID.isWellKnown(call);
    }

    /** Whether the call is listed, also if it is not well known. */
    public boolean contains(String call) {
        return calls.matcher(call).lookingAt();
    }

    public boolean isWellKnown(String call) {
        return wellKnownCalls.matcher(call).lookingAt();
    }
}
