package io.raftify.replication.journal;

import org.jspecify.annotations.NullMarked;

/**
 * Lets a test leave out the receivers of its journals, whose entries then stay unsent. Only the test kit declares this bean.
 *
 * @since 0.1.0
 */
@NullMarked
public final class OptionalReceivers {}
