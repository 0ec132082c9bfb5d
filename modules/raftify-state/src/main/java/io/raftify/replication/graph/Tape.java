package io.raftify.replication.graph;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Numbers and references, one after the other: a copy of many small objects that costs two large arrays and not as many small
 * ones. Written by one thread, then read by any.
 */
final class Tape {

    private static final int BITS = 15;
    private static final int MASK = (1 << BITS) - 1;
    private static final int SMALLEST = 64;

    private final List<long[]> numbers = new ArrayList<>();
    private final List<@Nullable Object[]> references = new ArrayList<>();
    private long[] lastNumbers = {};
    private @Nullable Object[] lastReferences = {};
    private final List<Jump> jumps = new ArrayList<>();
    private long gaps;
    private int numberCount;
    private int referenceCount;

    void add(long number) {
        int at = numberCount & MASK;
        if (at == 0) {
            lastNumbers = new long[numbers.isEmpty() ? SMALLEST : 1 << BITS];
            numbers.add(lastNumbers);
        } else if (at == lastNumbers.length) {
            lastNumbers = Arrays.copyOf(lastNumbers, 2 * at);
            numbers.set(numbers.size() - 1, lastNumbers);
        }
        lastNumbers[at] = number;
        numberCount = Math.incrementExact(numberCount);
    }

    void add(@Nullable Object reference) {
        int at = referenceCount & MASK;
        if (at == 0) {
            lastReferences = new Object[references.isEmpty() ? SMALLEST : 1 << BITS];
            references.add(lastReferences);
        } else if (at == lastReferences.length) {
            lastReferences = Arrays.copyOf(lastReferences, 2 * at);
            references.set(references.size() - 1, lastReferences);
        }
        lastReferences[at] = reference;
        referenceCount = Math.incrementExact(referenceCount);
    }

    /** Adds all of another one, which must not be written any more. */
    void append(Tape other) {
        Jump jump = new Jump(numberCount, numbers.size() << BITS, referenceCount, references.size() << BITS);
        jumps.add(jump);
        numbers.addAll(other.numbers);
        references.addAll(other.references);
        numberCount = Math.addExact(jump.toNumber, other.numberCount);
        referenceCount = Math.addExact(jump.toReference, other.referenceCount);
        lastNumbers = other.lastNumbers;
        lastReferences = other.lastReferences;
        gaps += jump.toNumber - jump.fromNumber + jump.toReference - jump.fromReference;
    }

    /** How much was added. */
    long size() {
        return (long) numberCount + referenceCount - gaps;
    }

    int numbers() {
        return numberCount;
    }

    int references() {
        return referenceCount;
    }

    @Nullable Object reference(int at) {
        return references.get(at >> BITS)[at & MASK];
    }

    /** Where an array was not full when another tape followed. */
    private record Jump(int fromNumber, int toNumber, int fromReference, int toReference) {}

    /** Reads what was added from there on. */
    Reader from(int number, int reference) {
        return new Reader(number, reference);
    }

    final class Reader {

        private int number;
        private int reference;

        /** The next jumps of either. */
        private int numberJump;

        private int referenceJump;

        private Reader(int number, int reference) {
            this.number = number;
            this.reference = reference;
            while (numberJump < jumps.size() && jumps.get(numberJump).toNumber <= number) {
                numberJump++;
            }
            while (referenceJump < jumps.size() && jumps.get(referenceJump).toReference <= reference) {
                referenceJump++;
            }
        }

        long number() {
            while (numberJump < jumps.size() && number == jumps.get(numberJump).fromNumber) {
                number = jumps.get(numberJump++).toNumber;
            }
            long read = numbers.get(number >> BITS)[number & MASK];
            number++;
            return read;
        }

        @Nullable Object reference() {
            while (referenceJump < jumps.size() && reference == jumps.get(referenceJump).fromReference) {
                reference = jumps.get(referenceJump++).toReference;
            }
            return Tape.this.reference(reference++);
        }

        /** Where the reference that was read last stands. */
        int lastReference() {
            return reference - 1;
        }

        int lastNumber() {
            return number - 1;
        }
    }
}
