package io.raftify.docs.journals;

/** What a caller knows about a posting. */
record Amount(long account, long cents) {}
