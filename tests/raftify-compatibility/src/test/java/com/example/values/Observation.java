package com.example.values;

/**
 * One fact about a release.
 *
 * @param value the number of the value in its case, or {@link #NO_VALUE}
 * @param step what was done with the value
 * @param aspect what was looked at
 * @param text one line of ASCII
 */
public record Observation(int caseNumber, int value, Step step, Aspect aspect, String text) {

    public static final int NO_VALUE = -1;

    /** The name of the file that holds the observations of a release, one on each line. */
    public static final String FILE = "observations.tsv";

    /** What is done with a value, in this order. */
    public enum Step {
        START,
        CREATE,
        ARGUMENT,
        TWO_ARGUMENTS,
        KEYED_CALL,
        RESULT,
        PUT,
        GET,
        QUERY_ROW,
        SAVE,
        KEEP,
        QUERY_FIELD,
        DIGEST,
        SNAPSHOT,
        RESTORE,
        AFTER_RESTORE,
        ROLLBACK,
        END
    }

    /** What is looked at. */
    public enum Aspect {
        GIVEN,
        ENTRY,
        KEY,
        RECEIVED,
        OUTCOME,
        FOLLOWER_OUTCOME,
        OUTCOME_HASHES,
        ROW,
        RETURNED,
        THREW,
        LOGGED
    }

    public static Observation parse(String line) {
        String[] columns = line.split("\t", 5);
        return new Observation(
                Integer.parseInt(columns[0]),
                Integer.parseInt(columns[1]),
                Step.valueOf(columns[2]),
                Aspect.valueOf(columns[3]),
                columns[4]);
    }

    String toLine() {
        return caseNumber + "\t" + value + "\t" + step + "\t" + aspect + "\t" + text;
    }
}
