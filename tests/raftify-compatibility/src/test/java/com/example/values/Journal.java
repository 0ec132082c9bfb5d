package com.example.values;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.example.values.Observation.Aspect;
import com.example.values.Observation.Step;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Collects the observations of one case. Used by one thread. */
final class Journal {

    private static final int SHOWN_CHARACTERS = 1_000;

    /** What {@code Object.toString} adds to the name of a class. */
    private static final Pattern IDENTITY_HASH = Pattern.compile("@[0-9a-f]{4,8}\\b");

    private record Position(int value, Step step) {}

    private final int caseNumber;
    private final List<Observation> observations = new ArrayList<>();
    private final Map<Long, Position> entries = new HashMap<>();
    private Position position = new Position(Observation.NO_VALUE, Step.START);
    private Descriptions descriptions = new Descriptions();

    Journal(int caseNumber) {
        this.caseNumber = caseNumber;
    }

    void beginValue(int value) {
        position = new Position(value, Step.CREATE);
        descriptions = new Descriptions();
    }

    /** Notes what the action returns or throws, and returns whether it has returned. */
    boolean attempt(Step step, Callable<@Nullable Object> action) {
        position = new Position(position.value(), step);
        Object result;
        try {
            result = action.call();
        } catch (Exception | StackOverflowError thrown) {
            addText(Aspect.THREW, Descriptions.ofFailure(thrown));
            return false;
        }
        addValue(Aspect.RETURNED, result);
        return true;
    }

    void addValue(Aspect aspect, @Nullable Object value) {
        add(position, aspect, descriptions.of(value));
    }

    /** Notes a value that is about to be given to raftify, and returns it. */
    @Nullable Object given(@Nullable Object value) {
        addValue(Aspect.GIVEN, value);
        return value;
    }

    void addText(Aspect aspect, String text) {
        add(position, aspect, IDENTITY_HASH.matcher(text).replaceAll("@hash"));
    }

    void addBytes(Aspect aspect, byte[] bytes) {
        add(position, aspect, new String(bytes, ISO_8859_1));
    }

    /** The current step has written the log entry with this index. */
    void wroteEntry(long index) {
        entries.put(index, position);
    }

    /** Adds a fact to the step that has written an entry. */
    void addToEntry(long index, Aspect aspect, String text) {
        add(entries.get(index), aspect, text);
    }

    List<Observation> observations() {
        return observations;
    }

    private void add(Position at, Aspect aspect, String text) {
        observations.add(new Observation(caseNumber, at.value(), at.step(), aspect, escape(shorten(text))));
    }

    private static String escape(String text) {
        StringBuilder escaped = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each >= ' ' && each <= '~' && each != '\\') {
                escaped.append(each);
            } else if (each <= 0xFF) {
                escaped.append("\\x").append(HexFormat.of().toHexDigits((byte) each));
            } else {
                escaped.append("\\u").append(HexFormat.of().toHexDigits(each));
            }
        }
        return escaped.toString();
    }

    /** The checksum keeps a difference in the remainder visible. */
    private static String shorten(String text) {
        if (text.length() <= SHOWN_CHARACTERS) {
            return text;
        }
        // A charset would replace unpaired surrogates.
        ByteBuffer characters = ByteBuffer.allocate(text.length() * Character.BYTES);
        characters.asCharBuffer().put(text.toCharArray());
        CRC32C checksum = new CRC32C();
        checksum.update(characters);
        return text.substring(0, SHOWN_CHARACTERS) + "... (" + text.length() + " characters, CRC " + checksum.getValue()
                + ")";
    }
}
