package io.raftify.fuzz;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Ordinary names that fall together in the table in which Jackson's binary parsers keep the names they have read
 * ({@code ByteQuadsCanonicalizer}), whatever its seed: made for the parser's own table, and harmless to everything else.
 */
public final class CollidingNames {

    private static final String LETTERS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    /** The inverse of 33 modulo 2<sup>32</sup>, by which that hash multiplies the second half of a name. */
    private static final int INVERSE_OF_33 = 0x3E0F83E1;

    /** Some 540 fill the table. */
    public static final int ENOUGH = 900;

    private CollidingNames() {}

    /** So many names of eight letters and digits, always the same. */
    public static List<String> of(int count) {
        SplittableRandom random = new SplittableRandom(33);
        Set<String> names = new LinkedHashSet<>();
        while (names.size() < count) {
            int first = 0;
            for (int i = 0; i < 4; i++) {
                first = first << 8 | LETTERS.charAt(random.nextInt(LETTERS.length()));
            }
            int hash = first + (first >>> 15);
            hash ^= hash >>> 9;
            String name = text(first) + text(-hash * INVERSE_OF_33);
            if (name.chars().allMatch(letter -> LETTERS.indexOf(letter) >= 0)) {
                names.add(name);
            }
        }
        return List.copyOf(names);
    }

    private static String text(int quad) {
        return "" + (char) (quad >>> 24) + (char) (quad >>> 16 & 0xff) + (char) (quad >>> 8 & 0xff)
                + (char) (quad & 0xff);
    }
}
