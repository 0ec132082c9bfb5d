package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.analysis.SourceValue;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Tells which steps of a {@code Stream} have the same outcome for every order of its elements. */
@NullMarked
record Pipelines(Reach reach) {

    /** The JDK's classes whose objects are interchangeable if they are equal or tie in natural order. {@code BigDecimal} is not one. */
    private static final String VALUE = "java/(lang/(String|Boolean|Character|Byte|Short|Integer|Long)|util/UUID"
            + "|time/(Duration|Instant|LocalDate|LocalDateTime|LocalTime|Year|YearMonth))";

    private static final Pattern RETURNS_VALUE = Pattern.compile("\\S+ \\S+\\)([ZCBSIJ]|L" + VALUE + ";)$");
    private static final Pattern COMPARES_VALUES = Pattern.compile(VALUE + " compare(To)?\\(");
    private static final Pattern NATURAL_ORDER = Pattern.compile("java/util/Comparator (natural|reverse)Order\\(");
    private static final Pattern BREAKS_TIES = Pattern.compile(
            "java/util/(Comparator thenComparing|Map\\$Entry comparingByKey\\(\\)|Collections reverseOrder\\(\\))");
    private static final Pattern SORTS_LIST = Pattern.compile("java/util/\\w*List sort\\(");

    private static final Pattern OPENS = Pattern.compile("java/util/(Collection|\\w*(List|Set)) stream\\(\\)");
    private static final Pattern PER_ELEMENT = Pattern.compile("java/util/stream/Stream (filter|map|flatMap)\\(");
    private static final Pattern EXTREME = Pattern.compile("java/util/stream/Stream (min|max)\\(");
    private static final Pattern COUNTS = Pattern.compile("java/util/stream/Stream count\\(");
    private static final Pattern COLLECTS = Pattern.compile("java/util/stream/Stream collect\\(Ljava/util/stream/");
    private static final Pattern LISTS = Pattern.compile("java/util/stream/Stream toList\\(");
    private static final Pattern TO_LIST = Pattern.compile("java/util/stream/Collectors to(Unmodifiable)?List\\(");
    private static final Pattern TO_COLLECTION = Pattern.compile("java/util/stream/Collectors toCollection\\(");
    private static final Pattern TO_SET = Pattern.compile("java/util/stream/Collectors to(Unmodifiable)?Set\\(");

    /** Without a merge function, a repeated key fails in every order. */
    private static final Pattern TO_MAP =
            Pattern.compile("java/util/stream/Collectors to(Unmodifiable)?Map\\(([^;]+;){2}\\)");

    /** Whether the call is a {@code min} or {@code max} that cannot have a tie between different elements. */
    boolean findsUniqueExtreme(Call call) {
        return call.is(EXTREME) && !call.isLater() && hasNoTies(call) && hasOnlyPureSteps(call.receiver());
    }

    /** Whether the call creates a comparator for the natural order, or one with a further criterion for ties. */
    static boolean avoidsTies(Call comparator) {
        return comparator.is(COMPARES_VALUES) || comparator.is(NATURAL_ORDER) || comparator.is(BREAKS_TIES);
    }

    boolean sortsInNaturalOrder(Call call) {
        if (call.is(SORTS_LIST) && !call.isLater()) {
            return reach.sources(call.passed().getFirst())
                    .allMatch(order -> order.opcode() == Opcodes.ACONST_NULL
                            || (order instanceof Call comparator && comparator.is(NATURAL_ORDER)));
        }
        return call.key().equals("java/util/Collections sort(Ljava/util/List;)V");
    }

    /** Whether the call ends a stream with a list that has the same elements for every order. */
    boolean collectsList(Call call) {
        boolean lists = call.is(LISTS)
                || collectsWith(
                        call,
                        collector -> collector.is(TO_LIST)
                                || (collector.is(TO_COLLECTION) && HashOrder.fillsSequence(collector, reach)));
        return lists && !call.isLater() && hasOnlyPureSteps(call.receiver());
    }

    /** Whether the call returns a stream, and treats each element on its own. */
    boolean isPureStep(Call call) {
        return !call.isLater() && (call.is(OPENS) || (call.is(PER_ELEMENT) && takesPureFunctions(call)));
    }

    /** Whether the call ends a stream with a number or a hash table. The check follows the order of that table separately. */
    boolean dropsOrder(Call call) {
        return call.is(COUNTS)
                || collectsWith(call, collector -> collector.is(TO_MAP) && takesPureFunctions(collector))
                || collectsWith(call, collector -> collector.is(TO_SET) && hasValues(call.receiver()));
    }

    private boolean hasNoTies(Call extreme) {
        return isResultOf(
                extreme.passed().get(0),
                comparator -> comparator.isLater()
                        ? comparator.is(COMPARES_VALUES)
                        : comparator.is(NATURAL_ORDER) && hasValues(extreme.receiver()));
    }

    /** Whether the last step of the stream maps its elements to a {@link #VALUE}. */
    private boolean hasValues(SourceValue stream) {
        return isResultOf(
                stream,
                step -> step.is(PER_ELEMENT)
                        && step.name().equals("map")
                        && isResultOf(
                                step.passed().get(0), function -> function.isLater() && function.is(RETURNS_VALUE)));
    }

    private boolean hasOnlyPureSteps(SourceValue stream) {
        return hasOnlyPureSteps(stream, new HashSet<>());
    }

    /** @param followed ends a loop that adds steps to a stream */
    private boolean hasOnlyPureSteps(SourceValue stream, Set<Call> followed) {
        return isResultOf(
                stream,
                step -> !followed.add(step)
                        || (isPureStep(step) && (step.is(OPENS) || hasOnlyPureSteps(step.receiver(), followed))));
    }

    private boolean takesPureFunctions(Call call) {
        return call.passed().stream().allMatch(new PureFunctions(reach)::isPure);
    }

    private boolean collectsWith(Call call, Predicate<Call> collector) {
        return call.is(COLLECTS) && isResultOf(call.passed().get(0), collector);
    }

    /** Whether the value can only come from accepted calls in its own method. */
    private boolean isResultOf(SourceValue value, Predicate<Call> accepted) {
        return !value.insns.isEmpty()
                && reach.sources(value).allMatch(source -> source instanceof Call call && accepted.test(call));
    }
}
