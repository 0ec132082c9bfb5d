package io.raftify.docs.journals;

record Posting(long account, long cents, long balance) {}
