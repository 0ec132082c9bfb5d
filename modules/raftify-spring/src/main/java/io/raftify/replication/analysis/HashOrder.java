package io.raftify.replication.analysis;

import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The order of the elements of a hash table: which containers have it, which calls hand it on, and which make something of it
 * that can be seen. Of calls there are the {@link Call#key() beginnings}.
 */
final class HashOrder {

    private static final Pattern TABLE = Pattern.compile(
            "^java/util/(?:concurrent/)?((?!Linked)\\w*Hash(?:Map|Set|table)|Properties)(?: <init>| newHash|$)");

    private static final String GUAVA = "com/google/common/collect/";

    private static final Pattern GUAVA_TABLE = Pattern.compile(
            GUAVA + "(?:(HashMultimap|ArrayListMultimap|HashMultiset) create|(?:Maps|Sets) new(HashMap|HashSet))");

    /** The values of one key have a hash order only if they are a set. */
    private static final Pattern GUAVA_VIEW = Pattern.compile(
            GUAVA
                    + "(\\w*Multi(map|set) (asMap|elementSet|entries|entrySet|keys|keySet|stream|values)|(Hash|Set)Multimap (get|removeAll))\\(");

    private static final Pattern GUAVA_SHOWS =
            Pattern.compile(GUAVA + "\\w*Multi(map|set) (forEach\\w*|iterator|toArray|toString)\\(");

    /** One entry alone has no order. */
    private static final Pattern IMMUTABLE = Pattern.compile("java/util/(Set|Map) (copyOf|ofEntries"
            + "|of\\((?!\\)|Ljava/lang/Object;\\)|Ljava/lang/Object;Ljava/lang/Object;\\)Ljava/util/Map;))");

    /** Those that are not told which container to make. */
    private static final Pattern COLLECTED = Pattern.compile("java/util/stream/Collectors (to\\w*Set"
            + "|to\\w*Map\\(([^;]+;){2,3}\\)|groupingBy\\w*\\(([^;]+;){1,2}\\))");

    private static final Pattern OF_RECEIVER =
            Pattern.compile("java/util/(?!stream/)\\S+ (clone|descending|parallelStream|stream|" + Views.OF_WHOLE + ")"
                    + "|java/util/stream/\\w+ (?!sorted)\\S+\\)Ljava/util/stream/");
    private static final Pattern OF_LAST = Pattern.compile("java/util/(stream/\\w+ collect|\\S+ computeIfAbsent)");

    /** Of a stream, also steps that let only some elements through, and sums that are rounded at each term. */
    private static final Pattern SHOWS_RECEIVER = Pattern.compile(
            "java/util/(?!stream/)\\S+ (elements|forEach|iterator|keys"
                    + "|listIterator|search|spliterator|toArray|toString)|java/util/stream/(\\w+ (dropWhile|find|forEach|gather|iterator|limit"
                    + "|reduce|skip|spliterator|takeWhile|toArray|toList)|Stream (min|max)|DoubleStream (sum|average))");

    private static final Pattern SHOWS_ARGUMENTS =
            Pattern.compile("java/util/(concurrent/)?(Array|ConcurrentLinked|CopyOn|Deque|Linked"
                    + "|List|Queue|Vector)\\w* (<init>|addAll|putAll|copyOf)|java/lang/String(Builder)? (append|join|valueOf)"
                    + "|java/lang/invoke/StringConcatFactory ");
    private static final Pattern IN_ORDER =
            Pattern.compile("java/util/stream/Collectors (joining|reducing|to\\w*List)");

    private static final Pattern TAKES_FACTORY =
            Pattern.compile("java/util/stream/Collectors (toCollection|toMap|groupingBy)\\(");
    private static final Pattern SEQUENCE =
            Pattern.compile("java/util/(concurrent/)?(Array|ConcurrentLinked|CopyOn|Linked|Stack|Vector)");
    private static final Pattern EXTREME =
            Pattern.compile("java/util/Collections (min|max)\\(Ljava/util/Collection;Ljava/util/Comparator;");

    private static final Pattern KOTLIN_TABLE = Pattern.compile("kotlin/\\S+Kt (hash(Map|Set)Of|toHashSet)");
    private static final Pattern KOTLIN_VIEW =
            Pattern.compile("kotlin/(collections|sequences)/\\w+Kt as(Iterable|Sequence)\\(");

    /** Kotlin's functions on collections show the order of their arguments, except for these. */
    private static final Pattern KOTLIN_SHOWS = Pattern.compile("kotlin/(collections|sequences)/\\w+Kt "
            + "(?!any|as(Iterable|Sequence)|collectionSize|contains|count|getOr|getValue|hash|(max|min)Or|none|removeAll"
            + "|retainAll|single|sorted|sumOf(Byte|Int|Long|Short)|toHashSet|toSorted|\\w+Of(NotNull)?\\()");

    private static final Pattern KOTLIN_ADD = Pattern.compile("kotlin/collections/\\w+Kt (add|put)All");
    private static final Pattern KOTLIN_FILTER =
            Pattern.compile("kotlin/(collections|sequences)/\\w+Kt (intersect|minus|subtract)");
    private static final Pattern KOTLIN_LOOP =
            Pattern.compile("(java/lang/Iterable|kotlin/sequences/Sequence) (iterator|forEach)");

    /** The variable that marks the lambda of an inline function whose result does not depend on the order. */
    private static final Pattern KOTLIN_AGGREGATE =
            Pattern.compile("\\$i\\$a\\$-(all|any|count|none|sumOf(Int|Long)?)-.*");

    private HashOrder() {}

    /** Which table is made there, for example {@code a HashMap}; nothing if none is. */
    static Stream<String> madeBy(Site site) {
        if (site instanceof Call call && call.is(IMMUTABLE)) {
            return Stream.of("an immutable " + call.type());
        }
        if (site instanceof Call call && (call.is(COLLECTED) || call.is(KOTLIN_TABLE))) {
            return Stream.of(call.name().contains("Set") ? "a HashSet" : "a HashMap");
        }
        String made = site instanceof Call call
                ? call.key()
                : site.instruction() instanceof TypeInsnNode type ? type.desc : "";
        return Stream.concat(
                        TABLE.matcher(made).results(), GUAVA_TABLE.matcher(made).results())
                .map(each -> "a " + Objects.requireNonNullElseGet(each.group(1), () -> each.group(2)));
    }

    /** The operands from which the result of a call has its order. */
    static List<SourceValue> handedOn(Call call) {
        if (call.is(KOTLIN_VIEW)) {
            return call.passed();
        } else if (call.is(OF_RECEIVER) || call.is(GUAVA_VIEW)) {
            return List.of(call.receiver());
        }
        return call.is(OF_LAST) ? List.of(call.arguments().get(call.arguments().size() - 1)) : List.of();
    }

    /** The operands whose order a call makes visible, if they have one. */
    static List<SourceValue> seenBy(Call call, Reach reach) {
        if (call.is(EXTREME)) {
            boolean canTie = reach.sources(call.passed().get(1))
                    .noneMatch(each -> each instanceof Call comparator && Pipelines.avoidsTies(comparator));
            return canTie ? call.passed().subList(0, 1) : List.of();
        }
        if (call.is(GUAVA_SHOWS) || new OrderedCallbacks(reach).recordsOrder(call)) {
            return List.of(call.receiver());
        }
        if (call.is(KOTLIN_FILTER)) {
            return call.passed().subList(0, 1);
        }
        if (call.is(KOTLIN_ADD)) {
            return call.passed().subList(1, 2);
        }
        if (call.is(SHOWS_ARGUMENTS) || call.is(KOTLIN_SHOWS)) {
            return call.passed();
        }
        if (call.code().isKotlin() && (call.name().equals("iterator") || call.is(KOTLIN_LOOP))) {
            return isInlinedAggregate(call) ? List.of() : List.of(call.receiver());
        }
        boolean collects = call.name().equals("collect")
                && reach.sources(call.passed().get(0))
                        .anyMatch(
                                each -> each instanceof Call made && (made.is(IN_ORDER) || fillsSequence(made, reach)));
        return !call.isStatic() && (collects || call.is(SHOWS_RECEIVER)) ? List.of(call.receiver()) : List.of();
    }

    /** Whether the collector has a factory for a container that keeps the order of insertion. */
    static boolean fillsSequence(Call collector, Reach reach) {
        return collector.is(TAKES_FACTORY)
                && collector
                        .passedAs("java/util/function/Supplier"::equals)
                        .flatMap(reach::sources)
                        .anyMatch(source -> source instanceof Call factory && createsSequence(factory, reach));
    }

    private static boolean createsSequence(Call factory, Reach reach) {
        return factory.is(SEQUENCE)
                || reach.targets(factory).stream()
                        .flatMap(Code::results)
                        .flatMap(reach::sources)
                        .anyMatch(result -> result.instruction() instanceof TypeInsnNode created
                                && SEQUENCE.matcher(created.desc).lookingAt());
    }

    /** Whether the loop that begins here is that of Kotlin's {@code any}, {@code count} or the like. */
    private static boolean isInlinedAggregate(Call iterator) {
        for (AbstractInsnNode next = iterator.instruction().getNext(); next != null; next = next.getNext()) {
            if (next instanceof MethodInsnNode call && call.name.equals("iterator")) {
                return false;
            }
            List<String> lambdas = iterator.code()
                    .variablesFrom(next)
                    .filter(name -> name.startsWith("$i$a$"))
                    .toList();
            if (!lambdas.isEmpty()) {
                return lambdas.stream().allMatch(KOTLIN_AGGREGATE.asMatchPredicate());
            }
        }
        return false;
    }
}
