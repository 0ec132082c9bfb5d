package io.raftify.replication.analysis;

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

    /** The calls that wrap their argument. A snapshot stores their result like a copy. */
    static final Pattern UNMODIFIABLE = Pattern.compile(
            "(java/util/Collections|com/google/common/collect/\\w+|org/apache/commons/\\S+) unmodifiable");

    private Views() {}

    static boolean isCreatedBy(String call) {
        return OF_RECEIVER.matcher(call).lookingAt()
                || UNMODIFIABLE.matcher(call).lookingAt();
    }
}
