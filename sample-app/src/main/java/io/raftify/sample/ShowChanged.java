package io.raftify.sample;

/** Published on every member and client when a seat of the show is held, released, sold or refunded. */
record ShowChanged(int show) {}
