package io.raftify.replication.hash;

/** The hash that Jackson 3.1 gives a name in a table with the seed 1. It decides the {@link NameCollisions}, so it must not change. */
final class NameHash {

    private static final int SEED = 1;

    private NameHash() {}

    /** The name must not be empty. */
    static int of(byte[] bytes, int start, int end) {
        int[] words = wordsOf(bytes, start, end);
        return switch (words.length) {
            case 1 -> fold(spread(fold(words[0] ^ SEED, 16), 3), 12);
            case 2 -> ofTwo(words);
            case 3 -> ofThree(words);
            default -> ofMore(words);
        };
    }

    /** Big-endian groups of four bytes. An incomplete group is padded with leading ones. */
    private static int[] wordsOf(byte[] bytes, int start, int end) {
        int[] words = new int[(end - start + Integer.BYTES - 1) / Integer.BYTES];
        words[words.length - 1] = -1;
        for (int at = start; at < end; at++) {
            int word = (at - start) / Integer.BYTES;
            words[word] = (words[word] << Byte.SIZE) | Byte.toUnsignedInt(bytes[at]);
        }
        return words;
    }

    private static int ofTwo(int[] words) {
        int both = flip(fold(words[0], 15), 9) + 33 * words[1];
        return 9 * flip(fold(both ^ SEED, 16), 4);
    }

    private static int ofThree(int[] words) {
        int firstTwo = fold(33 * (31 * fold(words[0] ^ SEED, 9) + words[1]), 15);
        return spread(fold(fold(firstTwo ^ words[2], 4), 15), 9);
    }

    /** The words after the third are only added up, which is why similar paths collide. */
    private static int ofMore(int[] words) {
        int firstTwo = 33 * fold(fold(words[0] ^ SEED, 9) + words[1], 15);
        int sum = fold(firstTwo ^ words[2], 4);
        for (int i = 3; i < words.length; i++) {
            sum += words[i] ^ (words[i] >> 21);
        }
        return spread(fold(65_599 * sum, 19), 5);
    }

    private static int fold(int value, int bits) {
        return value + (value >>> bits);
    }

    private static int flip(int value, int bits) {
        return value ^ (value >>> bits);
    }

    private static int spread(int value, int bits) {
        return value ^ (value << bits);
    }
}
