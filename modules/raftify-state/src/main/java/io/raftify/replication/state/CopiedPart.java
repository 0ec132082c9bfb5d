package io.raftify.replication.state;

import java.util.Comparator;

/**
 * One part of a copy for a rollback.
 *
 * @param description names the field or the streamed state, for a message
 * @param size the bytes that were serialized, or the references that were saved. Either takes roughly the same time
 */
public record CopiedPart(String description, long size) {

    static final Comparator<CopiedPart> BY_SIZE = Comparator.comparingLong(CopiedPart::size);

    static CopiedPart of(StateField field, long size) {
        return new CopiedPart("the field '" + field.qualifiedName() + "'", size);
    }

    static CopiedPart streamedBy(BeanState bean, long size) {
        return new CopiedPart("the streamed state of the bean '" + bean.name() + "'", size);
    }
}
