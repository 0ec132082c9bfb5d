package io.raftify.replication.bytecode;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Why something in a replicated bean could make members differ, and what to write instead; and the calls of the JDK and of
 * well-known libraries that do so. Of those there are the {@link Call#key() beginnings}, so that a package, a class or a part
 * of a method's name stands for all of them.
 */
enum Cause {
    CLOCK(
            "reads the clock (%s): each member applies the command at another time, and again after a restart. "
                    + "Take the time from CommandContext.time(), or pass it as an argument.",
            "java/lang/System (currentTimeMillis|nanoTime)",
            "java/time/\\S+ now",
            "java/time/(Clock|InstantSource) (system|tick(Millis|Minutes|Seconds)|instant|millis)",
            "java/util/(Date|GregorianCalendar) <init>\\(\\)",
            "java/util/Calendar getInstance",
            "kotlin(/time|x/datetime)/(Clock\\S*|Instant\\$Companion) now",
            "kotlinx/datetime/ClockKt todayIn",
            "kotlin/time/\\S+ (markNow|elapsedNow|has(Not)?PassedNow)"),
    RANDOM(
            "draws random numbers (%s): each member draws others. Draw them from CommandContext.random(), or "
                    + "pass them as arguments.",
            "java/lang/(Strict)?Math random",
            "java/security/SecureRandom ",
            "java/util/Collections shuffle\\(Ljava/util/List;\\)",
            "java/util/(Splittable)?Random (<init>\\(\\)|next|ints|longs|doubles)",
            "java/util/concurrent/ThreadLocalRandom current",
            "java/util/random/RandomGenerator (getDefault|of|next|ints|longs|doubles)"),
    KOTLIN_RANDOM(
            "draws random numbers (%s): each member draws others. Use context.random().asKotlinRandom() of a "
                    + "CommandContext as the generator, or pass the numbers as arguments.",
            "kotlin/\\S+ shuffle(?!\\S*/Random;)"),
    UUID(
            "makes a random id (%s): each member makes another. Take it from CommandContext.uuid(), or pass it "
                    + "as an argument.",
            "java/util/UUID randomUUID",
            "kotlin/uuid/Uuid\\$Companion (random|generateV)",
            "org/springframework/util/IdGenerator generateId"),
    THREADS(
            "uses other threads (%s): what they do is no part of the command, and in no order. Do the work in "
                    + "the command itself, or outside it, before or after the call.",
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
            "does I/O (%s): it is done on every member, again after a restart, and may end differently on one of "
                    + "them. Do it before the call and pass the result as an argument, or schedule a @LeaderEffect.",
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
            "org/springframework/(amqp|core/io|http/client|jdbc|jms|kafka|mail|orm|r2dbc)/",
            "org/springframework/data/(?!domain/|util/)",
            "org/springframework/web/(client|reactive/function/client|service)/"),
    EVENT(
            "publishes a Spring event (%s): its listeners run inside the command, again on replay, and an exception in one of them makes members diverge. Use CommandContext.publish(event). To change other state, call the listener's method directly.",
            "org/springframework/context/ApplicationEventPublisher "),
    ENVIRONMENT(
            "reads the surroundings of the process (%s): they may differ between members. Pass the value as an "
                    + "argument or make it a constant, such as Locale.ROOT, ZoneOffset.UTC or "
                    + "StandardCharsets.UTF_8.",
            "java/lang/(Boolean getBoolean|Integer getInteger|Long getLong|ProcessHandle current|management/)",
            "java/lang/Runtime (availableProcessors|\\w+Memory|version)",
            "java/lang/String (formatted|(getBytes|toLowerCase|toUpperCase)\\(\\)|<init>\\(\\[B\\)|format\\(Ljava/lang/String;)",
            "java/lang/System (getenv|getPropert|lineSeparator)",
            "java/lang/Thread (getName|getId|threadId)",
            "java/nio/(charset/Charset defaultCharset|file/Path toAbsolutePath)",
            "java/time/ZoneId systemDefault",
            "java/util/(Locale|TimeZone) getDefault",
            "kotlinx/datetime/TimeZone\\$Companion currentSystemDefault",
            "org/springframework/core/env/PropertyResolver get"),
    IDENTITY(
            "uses the identity of an object (%s): it is another number in every JVM. Use what the object says of "
                    + "itself, such as an id or an enum constant's name.",
            "java/lang/System identityHashCode", "java/lang/(Object|Enum) hashCode"),
    ORDER("depends on the order of a hash table (%s): members may have the same content in another order, "
            + "after a restart or by other hash codes. Use a LinkedHashMap, TreeMap, LinkedHashSet or "
            + "TreeSet, or sort first; if the order cannot matter, as in a sum, mark the method "
            + "@Deterministic(\"why\")."),
    ARITHMETIC(
            "calculates with a method of Math whose result may depend on the processor (%s): members on other "
                    + "hardware may get another last digit. Use the method of the same name in StrictMath.",
            "java/lang/Math (a?(cos|sin|tan)|cbrt|exp|hypot|log|pow\\()", "kotlin/math/MathKt (a(cos|sin|tan)h|log)"),
    UNREPLICATED_FIELD(
            "changes a field that is not replicated (%s): it is in no snapshot, so a member that was restored "
                    + "from one has another value. Mark the field @ReplicatedState; if no command depends on it, "
                    + "mark the method @Deterministic(\"why\")."),
    UNREPLICATED_OBJECT(
            "changes an object that is not replicated (%s): it is in no snapshot, so it has another value after a restart. Keep it in a @ReplicatedState field, and change it in a @ReplicatedCommand; if no command depends on it, mark the method @Deterministic(\"why\")."),

    QUERY_WRITE(
            "changes the replicated state in a query (%s): only the member that answers changes, and the members diverge. Change a copy; or, if the field only caches a value, mark it @Derived."),

    QUERY_INPUT(
            "changes a field in a query that a command reads (%s): it depends on the queries that each member has answered. Let the command compute the value itself."),

    DERIVED_EMPTY(
            "reads a @Derived field without computing it (%s): it is empty in a restored object. Read it through a method that fills it when it is empty."),

    DERIVED_STALE(
            "changes an input of a @Derived field, on a path that does not reset it (%s): each member keeps the value of its own first use. Set the field to null or zero here."),

    REFLECTION(
            "runs code by reflection (%s): the check cannot follow it. Call that code directly; or review it, and mark the method @Deterministic(\"why\")."),
    COPIED_SETTING(
            "depends on a property (%s): it may differ between members, or at a replay. Pass the value as an argument, or keep it in the replicated state; if it never differs, mark the method that copies it @Deterministic(\"why\")."),
    LOOSE_CONSTANT(
            "uses a constant that loses its identity (%s): an argument or a restart turns it into a copy that does not equal it. Make it a static final field of its own class, or give that class an equals method."),
    ACCESS_ORDER(
            "uses a map in the order of access (%s): queries reorder it on one member, and a restore loses that setting. Use the order of insertion, and let a command remove a key and put it again."),
    VALUE_IDENTITY("compares a value by identity (%s): an argument or a restart turns it into a copy. Use equals."),
    DEFAULT_ZONE(
            "uses a date format in the default time zone (%s): it may differ between members. Call setTimeZone, or use a DateTimeFormatter with a zone."),
    GENERATED(
            "calls an interface whose implementation is generated (%s): it usually does I/O, on every member and again after a restart. Call it before the command and pass the result as an argument, or in a @LeaderEffect."),

    LOCAL_CHANGE("changes the replicated state outside a command (%s): this member alone changes. Change the state in "
            + "a @ReplicatedCommand; helpers of commands may be private or protected."),
    LOCAL_READ(
            "reads the replicated state outside a command or query (%s): it may be old, and half of a command, and a StoredMap throws. Only its result is copied: a change to any other object that it hands out makes the members diverge. "
                    + "Mark the method @ReplicatedQuery, with ReadConsistency.LOCAL if it may be old."),
    LOCAL_PROPERTY(
            "exposes the replicated state outside a command or query (%s): a caller may see old state, or half of a "
                    + "command. Declare the property private, or annotate it with @get:ReplicatedQuery."),
    LAZY("caches replicated state in a lazy property (%s): each member keeps the value of its own first use. Replace "
            + "'by lazy' with a getter."),
    DEFAULT_ARGUMENT(
            "reads a private property (%s): callers evaluate a default argument on the proxy, where the property is "
                    + "null or zero. Use null as the default, and read the property in the function."),
    LEAK("hands out 'this' (%s): commands called on it go past the proxy and stay local. Hand out the proxy "
            + "instead: inject ObjectProvider of the bean's type and call getObject().");

    private final String text;
    private final @Nullable Pattern calls;

    Cause(String text, String... calls) {
        this.text = text;
        this.calls = calls.length == 0 ? null : Pattern.compile("(?!\\S+Exception )(" + String.join("|", calls) + ")");
    }

    /**
     * What is wrong with a call of a method that is not the user's own: by the class that the call names, and by what that is,
     * since a class may be a thread, a repository or a client by what it extends.
     */
    static Optional<Cause> of(Call call, BeanClasses classes) {
        boolean named = call.isStatic() || call.name().equals("<init>");
        return Stream.concat(
                        Stream.of(call.owner()), named ? Stream.empty() : classes.supertypes(call.owner()).stream())
                .filter(owner -> !owner.startsWith("org/springframework/") || classes.find(owner) == null)
                .map(owner -> owner + " " + call.name() + call.descriptor())
                .flatMap(key -> Stream.of(values()).filter(each -> each.has(key)))
                .findFirst();
    }

    boolean has(String call) {
        return calls != null && calls.matcher(call).lookingAt();
    }

    /** @param detail the call or field, for example {@code Instant.now()} */
    String describe(String detail) {
        return text.formatted(detail);
    }
}
