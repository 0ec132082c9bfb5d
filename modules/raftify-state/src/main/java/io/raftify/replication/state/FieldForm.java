package io.raftify.replication.state;

import java.util.List;

/**
 * Describes the digest of one replicated field, so that application versions can tell whether theirs are comparable.
 *
 * @param name {@code bean.field}, or {@code bean} for streamed state
 * @param formerly the field's former names, in the same notation
 * @param layout equal in two versions if equal values have equal digests in both
 * @param initial the {@linkplain StateDigests#shortened digest} of the initial value
 */
public record FieldForm(String name, List<String> formerly, long layout, long initial) {

    /** The layout of streamed state, whose digest is the application's own. */
    public static final long STREAMED = 0;

    /** The same field with another digest of its initial value. */
    public FieldForm withInitial(long digest) {
        return new FieldForm(name, formerly, layout, digest);
    }

    /** Whether the two are one field, in versions before and after a declared rename. */
    public boolean isRenameOf(FieldForm other) {
        return formerly.contains(other.name)
                || other.formerly.contains(name)
                || formerly.stream().anyMatch(other.formerly::contains);
    }
}
