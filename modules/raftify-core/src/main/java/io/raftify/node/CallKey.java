package io.raftify.node;

/**
 * Names a call by what its caller knows it by, so that the same call made twice, by whomever, is applied once. Kept as the
 * {@link KeyPolicy} says.
 *
 * @param name equal for equal calls, at most 64 bytes
 * @param form how the arguments were written; those of different forms are not compared
 * @param arguments stands for the arguments, at most 64 bytes: a call with the same name and others is refused
 */
@SuppressWarnings("ArrayRecordComponent")
public record CallKey(byte[] name, int form, byte[] arguments) {

    private static final int MOST_BYTES = 64;

    public CallKey {
        if (name.length > MOST_BYTES || arguments.length > MOST_BYTES) {
            throw new IllegalArgumentException("A key has at most " + MOST_BYTES + " bytes; give a hash of it");
        }
    }
}
