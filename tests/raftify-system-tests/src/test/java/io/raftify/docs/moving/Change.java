package io.raftify.docs.moving;

import org.jspecify.annotations.Nullable;

/** A posting, with the rows that it has changed. */
record Change(Posting posting, long balance, @Nullable Hold hold) {}
