package io.raftify.testnode;

import io.raftify.leadership.LeaderOnly;

/** Has a method that a proxy in another package cannot override. */
public class LeaderOnlyInAnotherPackage {

    @LeaderOnly
    void run() {}
}
