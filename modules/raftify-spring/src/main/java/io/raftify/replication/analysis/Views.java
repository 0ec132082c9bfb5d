package io.raftify.replication.analysis;

import org.jspecify.annotations.NullMarked;

/** The methods of the JDK's collections that return a view. */
@NullMarked
final class Views {

    /** Matches the names of those that show the whole collection. It is a group, so it fits anywhere in a regular expression. */
    static final String OF_WHOLE = "(?:keySet|values|entrySet|reversed|sequenced\\w+)";

    private Views() {}
}
