package io.raftify.testing;

/** Chooses how often a test repeats its steps. Plain {@code verify} sets {@code raftify.test.rounds=few}. */
public final class TestRounds {

    private TestRounds() {}

    public static int of(int few, int all) {
        String rounds = System.getProperty("raftify.test.rounds", "all");
        return switch (rounds) {
            case "few" -> few;
            case "all" -> all;
            default ->
                throw new IllegalArgumentException("raftify.test.rounds is '" + rounds + "'. Use 'few' or 'all'.");
        };
    }
}
