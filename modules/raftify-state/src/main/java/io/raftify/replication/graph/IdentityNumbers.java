package io.raftify.replication.graph;

/**
 * Numbers of objects on a tape, by their identity. Remembers where an object stands and not the object: a reference that is stored
 * in a large old array costs more than all the rest, since garbage collectors keep account of it.
 */
final class IdentityNumbers {

    private final Tape tape;

    /** An object's hash code, and below it where the object stands, plus one; 0 if the place is free. */
    private long[] objects = new long[1 << 6];

    private int[] numbers = new int[1 << 6];
    private int size;

    IdentityNumbers(Tape tape) {
        this.tape = tape;
    }

    /** The object's number; negative if it has none. */
    int get(Object object) {
        int at = find(object, System.identityHashCode(object));
        return objects[at] != 0 ? numbers[at] : -1;
    }

    /**
     * Gives a number to an object, unless it has one.
     *
     * @param place where the object stands among the references of the tape
     * @return the number that it had; negative if it had none
     */
    int putIfAbsent(Object object, int place, int number) {
        int hash = System.identityHashCode(object);
        int at = find(object, hash);
        if (objects[at] != 0) {
            return numbers[at];
        }
        objects[at] = (long) hash << Integer.SIZE | place + 1;
        numbers[at] = number;
        if (++size > objects.length / 2) {
            grow();
        }
        return -1;
    }

    private int find(Object object, int hash) {
        int at = first(hash, objects.length);
        while (objects[at] != 0
                && !((int) (objects[at] >>> Integer.SIZE) == hash && tape.reference((int) objects[at] - 1) == object)) {
            at = at + 1 & objects.length - 1;
        }
        return at;
    }

    private static int first(int hash, int length) {
        return (hash ^ hash >>> 15) & length - 1;
    }

    private void grow() {
        long[] objectsBefore = objects;
        int[] numbersBefore = numbers;
        objects = new long[4 * objectsBefore.length];
        numbers = new int[objects.length];
        for (int i = 0; i < objectsBefore.length; i++) {
            if (objectsBefore[i] != 0) {
                int at = first((int) (objectsBefore[i] >>> Integer.SIZE), objects.length);
                while (objects[at] != 0) {
                    at = at + 1 & objects.length - 1;
                }
                objects[at] = objectsBefore[i];
                numbers[at] = numbersBefore[i];
            }
        }
    }
}
