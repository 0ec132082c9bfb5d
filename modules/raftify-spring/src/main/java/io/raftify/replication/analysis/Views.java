package io.raftify.replication.analysis;

import io.raftify.asm.tree.analysis.SourceValue;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The methods that return a view of a collection. */
@NullMarked
final class Views {

    /** Matches the names of those that show the whole collection. It is a group, so it fits anywhere in a regular expression. */
    static final String OF_WHOLE = "(?:keySet|values|entrySet|reversed|sequenced\\w+)";

    /** The calls whose result shows its receiver, or a range of it. */
    static final Pattern OF_RECEIVER = Pattern.compile(
            "java/util/\\S+ (" + OF_WHOLE
                    + "|navigableKeySet|(sub|head|tail|descending)\\w+)\\(.*\\)Ljava/util/\\S*(Collection|List|Set|SetView|Deque|Map);");

    /** The calls whose result shows their arguments, and that neither a snapshot nor a rollback can fill again. */
    static final Pattern COMPUTED = Pattern.compile(
            "com/google/common/collect/(Collections2|Lists|Maps|Sets) (filter|transform|asMap|reverse|partition)");

    /**
     * The calls whose result shows their arguments. A snapshot stores an unmodifiable result like a copy. It refuses a modifiable one, or
     * fills it in place if a field begins with it.
     */
    static final Pattern OF_ARGUMENTS = Pattern.compile(
            "(java/util/Collections|com/google/common/collect/\\w+|org/apache/commons/\\S+) unmodifiable"
                    + "|java/util/Arrays asList"
                    + "|com/google/common/collect/Sets (union|intersection|difference|symmetricDifference)"
                    + "|" + COMPUTED.pattern());

    private Views() {}

    static boolean isCreatedBy(String call) {
        return OF_RECEIVER.matcher(call).lookingAt()
                || OF_ARGUMENTS.matcher(call).lookingAt();
    }

    /** The operands that the view may show, given the call that creates it. */
    static List<SourceValue> originalsOf(Call creation) {
        return creation.is(OF_ARGUMENTS)
                ? creation.arguments()
                : List.of(creation.arguments().getFirst());
    }
}
