package io.raftify.replication;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads the findings in a log or in the message of a failed start. */
@NullMarked
final class PrintedFindings {

    private static final Pattern PLACE = Pattern.compile("(\\w+\\.java:\\d+),");

    private PrintedFindings() {}

    /** For each place, such as {@code Order.java:42}, its line and the first line of its cause. */
    static Map<String, String> byPlace(String output) {
        Map<String, String> found = new TreeMap<>();
        String cause = "";
        for (String line : output.lines().toList()) {
            Matcher place = PLACE.matcher(line);
            while (place.find()) {
                cause = line.strip().startsWith("also ") ? cause : line;
                found.merge(place.group(1), cause + line, String::concat);
            }
        }
        return found;
    }
}
