package io.raftify.backup;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a restored or recovered cluster began. It is the name of a file in that cluster's directory, so one listing shows all lineages.
 *
 * @param parent the id of the cluster whose state it took
 * @param index it has the parent's commands at least up to this log entry
 */
record Origin(String parent, long index) {

    private static final Pattern FILE = Pattern.compile("[^/]+/([^/]+)/from-([^/]+)-(\\d{1,18})\\.origin");

    String fileIn(String directory) {
        return directory + "/from-" + parent + "-" + index + ".origin";
    }

    /** The origins in a listing, by cluster id. A cluster with several has none. */
    static Map<String, Origin> among(Set<String> files) {
        Map<String, Origin> origins = new HashMap<>();
        Set<String> ambiguous = new HashSet<>();
        for (String file : files) {
            Matcher parts = FILE.matcher(file);
            if (parts.matches()
                    && origins.put(parts.group(1), new Origin(parts.group(2), Long.parseLong(parts.group(3))))
                            != null) {
                ambiguous.add(parts.group(1));
            }
        }
        origins.keySet().removeAll(ambiguous);
        return origins;
    }
}
