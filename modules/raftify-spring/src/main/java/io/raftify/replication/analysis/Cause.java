package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic.Kind;
import io.raftify.replication.bytecode.NondeterministicCalls;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Why something in a replicated bean could make members differ, and what to write instead. */
enum Cause {
    CLOCK(
            Kind.CLOCK,
            "reads the clock",
            "each member gets another time, and so does a replay after a restart.",
            "Take the time from CommandContext.time() or an injected ClusterClock.",
            NondeterministicCalls.CLOCK),
    RANDOM(
            Kind.RANDOM,
            "draws random numbers",
            "each member gets other numbers.",
            "Draw them from CommandContext.random().",
            NondeterministicCalls.RANDOM),
    KOTLIN_RANDOM(
            Kind.RANDOM,
            "draws random numbers",
            "each member gets other numbers.",
            "Use context.random().asKotlinRandom() of a CommandContext as the generator.",
            NondeterministicCalls.KOTLIN_RANDOM),
    UUID(
            Kind.RANDOM,
            "makes a random id",
            "each member gets another id.",
            "Take it from CommandContext.uuid().",
            NondeterministicCalls.UUID),
    THREADS(
            Kind.THREADS,
            "uses other threads",
            "their timing differs between members.",
            "Do the work on the command's own thread, or schedule a @LeaderEffect. " + Finding.Problem.RULE_FOR_EFFECTS,
            NondeterministicCalls.THREADS),
    IO(
            Kind.IO,
            "does I/O",
            "every member repeats it, also after a restart, and may get another result.",
            "To write or send, schedule a @LeaderEffect. To read, do so outside, and store the value with a command of its own. "
                    + Finding.Problem.RULE_FOR_EFFECTS,
            NondeterministicCalls.IO),
    EVENT(
            Kind.EVENTS,
            "publishes a Spring event",
            "its listeners run inside the command on every member, and again after a restart.",
            "Use CommandContext.publish(event), whose listeners can miss events and then get a Resync. For work that must happen, schedule a @LeaderEffect. To change other state, call the listener's method directly.",
            NondeterministicCalls.EVENT),
    LOCALE(
            Kind.ENVIRONMENT,
            "uses the JVM's default locale or charset",
            "members may have other defaults.",
            "Pass a constant, such as Locale.ROOT or StandardCharsets.UTF_8.",
            NondeterministicCalls.LOCALE),
    DEFAULT_ZONE(
            Kind.ENVIRONMENT,
            "uses the JVM's default time zone",
            "members may have other defaults.",
            "Use a constant, such as ZoneOffset.UTC. On a DateFormat, call setTimeZone.",
            NondeterministicCalls.DEFAULT_ZONE),
    PROPERTY(
            Kind.ENVIRONMENT,
            "reads a property",
            "its value may differ between members, or after a restart.",
            "Keep the value in a @ReplicatedState field, and set it with a command of its own.",
            NondeterministicCalls.PROPERTY),
    COPIED_SETTING(
            Kind.ENVIRONMENT,
            "depends on a property",
            "its value may differ between members, or after a restart.",
            "Keep the value in a @ReplicatedState field, and set it with a command of its own. If it never differs, mark the method that copies it @Deterministic(\"why\")."),
    MACHINE(
            Kind.ENVIRONMENT,
            "asks about its process or machine",
            "each member gets another answer.",
            "Use a constant, or store the value with a command of its own.",
            NondeterministicCalls.MACHINE),
    THREAD_VALUE(
            Kind.ENVIRONMENT,
            "reads a value of the caller's thread",
            "a command runs on another thread, which lacks that value.",
            "If every retry has the same value, such as the user's id, pass it as an argument. Keep any other value, such as a trace id, out of the command.",
            NondeterministicCalls.THREAD_VALUE),
    CACHE(
            Kind.ENVIRONMENT,
            "reads a local cache",
            "each member has other entries.",
            "Compute the value in the command, from the replicated state.",
            NondeterministicCalls.CACHE),
    IDENTITY(
            Kind.IDENTITY,
            "uses the identity of an object",
            "its hash code is another number in every JVM.",
            "Use a value of the object instead, such as its id or an enum constant's name.",
            NondeterministicCalls.IDENTITY),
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
    DEQUE_LOOP(
            Kind.ORDER,
            "changes an ArrayDeque within a loop over it",
            "whether the loop throws depends on the deque's array, which a restart changes, so it can fail on some members only.",
            "Loop over a copy, such as List.copyOf(deque). To visit the added elements too, call poll() until the deque is empty."),
    REMOVED_ENTRY(
            Kind.ORDER,
            "reads an entry of a TreeMap after its removal",
            "the entry can then show the next key and value. That depends on the shape of the tree, which a restart changes, so members can differ.",
            "Read the key and the value before the removal."),
    ARITHMETIC(
            Kind.ARITHMETIC,
            "calls a function whose result depends on the processor",
            "members on other hardware may get another last digit.",
            "Use the method of the same name in StrictMath.",
            NondeterministicCalls.ARITHMETIC),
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
    ALIAS(
            Kind.UNREPLICATED,
            "reaches an object of the state through a field that is not replicated",
            "a member that loads a snapshot gets a new object, and that field keeps the old one.",
            "Get the object from its replicated field in each call, and pass it as an argument."),
    SHARED_ENTITY(
            Kind.UNREPLICATED,
            "uses an object of a field outside the state as a part of the state",
            "a command can change it there. A rollback can miss that change, and a restart separates the field from the state.",
            "Use a new object, for example from a factory method, or make the class immutable."),
    COMPARED_ELEMENT(
            Kind.IDENTITY,
            "stores an object of a field outside the state, and the code compares such objects",
            "a restart turns the stored object into a copy that does not equal the original.",
            "Make the class a record or an enum, or give it an equals method."),
    SUBCLASS_FIELD(
            Kind.UNREPLICATED,
            "changes a field of a subclass of a collection",
            "a snapshot holds only the elements of that collection, so a restart or a rollback can give the field another value.",
            "Use an ordinary class that has the elements and that field as its fields, instead of extending a collection."),
    NEW_STORED_MAP(
            Kind.UNREPLICATED,
            "creates a StoredMap",
            "only the map with which a bean's replicated field begins is stored and rolled back.",
            "Use a TreeMap, or one StoredMap whose key is a record of both keys."),
    STATE_OF_HELPER(
            Kind.UNREPLICATED,
            "uses a @ReplicatedState field of an object that is no replicated bean",
            "the annotation has no effect there, so a restart loses the value.",
            "Mark the bean's field that holds the object instead, or make the object a bean."),
    DERIVED_OF_HELPER(
            Kind.DERIVED,
            "uses a @Derived field of an object outside the state",
            "neither a rollback nor a snapshot empties it there, so it keeps an outdated value.",
            "Move the field into an object of the state, or compute the value in each call."),
    UNREPLICATED_QUEUE(
            Kind.UNREPLICATED,
            "feeds a queue that is not replicated",
            "a member that loads a snapshot skips the commands before it, so its queue lacks their elements.",
            "If only commands and queries use {}, keep it in a @ReplicatedState field. If other code consumes it, replace it. "
                    + Cause.USE_EVENTS + " " + Finding.Problem.RULE_FOR_EFFECTS),
    SINK(
            Kind.UNREPLICATED,
            "feeds a sink or publisher",
            "a member that loads a snapshot skips the commands before it, so its subscribers miss their values.",
            Cause.USE_EVENTS),
    QUERY_WRITE(
            Kind.LOCAL_CHANGE,
            "changes the replicated state in a query",
            "only the member that answers has the change.",
            "Change a copy, or make the query a @ReplicatedCommand. If the field only caches a value, mark it @Derived."
                    + " The methods toString, equals, hashCode and compareTo count as queries, because any collection can call them."),
    COMPARATOR_WRITE(
            Kind.LOCAL_CHANGE,
            "changes the replicated state in a comparator or a clock",
            "a rollback can miss that change, and members can make different numbers of comparisons.",
            "Make the change in the command itself. If the field only caches a value, mark it @Derived."),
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
            NondeterministicCalls.REFLECTION),
    LOOSE_CONSTANT(
            Kind.IDENTITY,
            "uses a constant that loses its identity",
            "an argument or a restart turns it into a copy that does not equal it.",
            "Make it a static final field of its own class, or give that class an equals method."),
    ACCESS_ORDER(
            Kind.ORDER,
            "uses a map in the order of access",
            "a query reorders the map on one member only, and a restart turns it into the order of insertion.",
            "Use the order of insertion, and let a command remove a key and put it again."),
    WEAK_OR_IDENTITY_MAP(
            Kind.IDENTITY,
            "uses a WeakHashMap or an IdentityHashMap",
            "such a map loses its keys to the garbage collector, or compares them by identity, so members would differ.",
            "Use a HashMap."),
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
    CAUGHT_AFTER_WRITE(
            Kind.ATOMIC,
            "catches the exception of a command that can fail after a write",
            "only the outermost command is rolled back. So either it fails although it catches the exception, or half of the inner one stays.",
            "Let the inner command make all checks before its first write. Otherwise let the exception leave the outer command, also from a"
                    + " future, or send one command for each item."),
    CAUGHT_ON_THIS(
            Kind.ATOMIC,
            "catches unexpected exceptions of a command that it calls on 'this'",
            "such a call passes no proxy, so raftify cannot see the exception, and half of the inner command stays.",
            "Catch only an exception class of your own, which the inner command throws before its first write."),
    NESTED_ATOMIC(
            Kind.ATOMIC,
            "calls an atomic command inside one with atomic = false",
            "only the outermost command is rolled back, so the inner one keeps its changes if it throws.",
            "Remove atomic = false from the outer command, or let the inner one make all checks before its first write."),
    NESTED_KEEPING(
            Kind.ATOMIC,
            "calls a command with atomic = false inside an atomic one",
            "an exception of the outer command also undoes the changes that the inner one is meant to keep.",
            "Send the inner command on its own, or give both commands the same value of atomic."),
    COLLECTION_IDENTITY(
            Kind.IDENTITY,
            "compares two collections of the state by identity",
            "a generated subclass can stand in for a collection during a command, so members can get different answers.",
            "Use equals, or compare the keys or ids of the objects that hold the collections."),
    COLLECTION_CLASS(
            Kind.IDENTITY,
            "asks a collection of the state for its class",
            "a generated subclass can stand in for a collection during a command, so members can get different answers.",
            "Use instanceof, or 'is' in Kotlin."),
    DEFAULT_TYPING(
            Kind.IDENTITY,
            "writes JSON with default typing",
            "a generated subclass can stand in for a collection of the state during a command, and the JSON would name that class.",
            "Use a mapper without default typing, and @JsonTypeInfo on your own types. Or write the JSON outside the command."),
    IN_TRANSACTION(
            Kind.TRANSACTION,
            "calls a command inside a database transaction",
            "a rollback does not undo the command, and its effects can run before the commit.",
            "Call the command before the transaction, and write the rows from an effect or a journal. Otherwise insert a row into an"
                    + " outbox table and relay it, or call the command in afterCommit. If the method writes no rows, remove @Transactional."
                    + " See docs/database.md."),
    SCHEDULED_COMMAND(
            Kind.REPEAT,
            "is a command that Spring schedules",
            "every member sends it, so it runs once for each member.",
            "Add @LeaderOnly, and let it return void. If no run may be skipped or repeated, make it a @ReplicatedTimer with a cron expression instead."),
    RETRIED_COMMAND(
            Kind.REPEAT,
            "is a command without an idempotency key that Spring retries",
            "after a timeout the command may have run, so the retry runs it twice.",
            "Add a parameter with @IdempotencyKey. Otherwise retry only on ProposalRejectedException, after which the command has not run."),
    RETRIED_CALL(
            Kind.REPEAT,
            "calls a command without a stable idempotency key inside a @Retryable method",
            "after a timeout the command may have run, so the retry runs it twice.",
            "Pass an @IdempotencyKey that is the same in each attempt. Otherwise retry only on ProposalRejectedException, after which the"
                    + " command has not run."),
    IGNORED_KEY(
            Kind.REPEAT,
            "passes an idempotency key inside a command that has none",
            "only the key of the outermost command counts, so a retry runs both commands again.",
            "Give the outer command a parameter with @IdempotencyKey. If it may run twice, pass a literal null as the inner key."),
    COMMAND_IN_LISTENER(
            Kind.REPEAT,
            "calls a command for the event of another command",
            "every member runs the listener, so the command runs once for each member, or is rejected on the listener's own thread.",
            "Call it from the first command, or schedule a @ReplicatedTimer or @LeaderEffect there. An @Async listener may also pass an"
                    + " @IdempotencyKey that it takes from the event."),
    TRANSACTIONAL_LISTENER(
            Kind.EVENTS,
            "waits for a transaction before it handles the event of a command",
            "such an event has no transaction, so the listener is never called.",
            "Annotate it with @TransactionalEventListener(fallbackExecution = true), and it runs on every member. If that replaces"
                    + " @ApplicationModuleListener, also add @Async and @Transactional(propagation = REQUIRES_NEW). For work that must"
                    + " happen once, such as a mail, schedule a @LeaderEffect in the command instead."),
    CACHE_WITHOUT_RESYNC(
            Kind.EVENTS,
            "updates a cache for the event of a command",
            "a member can miss events, and nothing listens for Resync, so the cache stays stale.",
            "Add a method with @EventListener(Resync.class) that clears the cache, or reloads it with a query."),
    STORED_VIEW(
            Kind.UNREPLICATED,
            "stores a view of a field of the state",
            "neither a snapshot nor a rollback keeps the link between the two, so the view stops following the original.",
            "Create the view in a method instead of storing it. To keep the present content, store a copy, such as List.copyOf."),
    STORED_LOCAL_VIEW(
            Kind.UNREPLICATED,
            "stores a view of another collection",
            "neither a snapshot nor a rollback can restore such a view.",
            "Store a copy, such as new ArrayList<>(view) or new TreeSet<>(view)."),
    UNMODIFIABLE_WRITE(
            Kind.UNREPLICATED,
            "writes to an unmodifiable map",
            "a rollback does not undo that write.",
            "Store a modifiable map, or replace the unmodifiable one with a changed copy."),
    UNCOPIED_RESULT(
            Kind.LOCAL_CHANGE,
            "is a query that returns an iterator or a function",
            "such a result cannot be copied, so its caller can read or change the state of one member while commands run.",
            "Return a list or a record instead."),
    LEAK(
            Kind.LOCAL_CHANGE,
            "hands out 'this'",
            "a command that is called on it skips the bean's proxy, and changes only this member.",
            "Hand out the proxy instead: inject an ObjectProvider of the bean's type, and call getObject().");

    private static final String USE_EVENTS =
            "Call CommandContext.publish(event), and pass the event on in an @EventListener. Also listen for Resync, and then reload"
                    + " with a query. For work that must happen, schedule a @LeaderEffect.";

    private static final Pattern CHANGES_CASE = Pattern.compile("java/lang/String to(Lower|Upper)Case\\(\\)");

    /** The JDK changes the case of letters alike in all other languages. */
    private static final Set<String> LANGUAGES_WITH_OWN_CASES = Set.of("tr", "az", "lt");

    private final Kind kind;
    private final String what;
    private final String why;
    private final String remedy;
    private final List<NondeterministicCalls> calls;

    /** @param remedy may have {@code {}} for the field that the detail begins with, which makes each field a cause of its own */
    Cause(Kind kind, String what, String why, String remedy, NondeterministicCalls... calls) {
        this.kind = kind;
        this.what = what;
        this.why = why;
        this.remedy = remedy;
        this.calls = List.of(calls);
    }

    /** The causes that list the call, whether it is well known or not. */
    static Stream<Cause> of(String call) {
        if (CHANGES_CASE.matcher(call).lookingAt()
                && !LANGUAGES_WITH_OWN_CASES.contains(Locale.getDefault().getLanguage())) {
            return Stream.empty();
        }
        return Stream.of(values()).filter(cause -> cause.calls.stream().anyMatch(each -> each.contains(call)));
    }

    Kind kind() {
        return kind;
    }

    /** Whether it is one of the well-known calls. */
    boolean has(String call) {
        return calls.stream().anyMatch(each -> each.isWellKnown(call));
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
