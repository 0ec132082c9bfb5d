package io.raftify.replication.support;

import org.jspecify.annotations.NullMarked;

/**
 * The bean that marks a run under DevTools, where a developer edits the code between most starts. Such a member continues after a replay
 * that it cannot verify. Internal to raftify.
 */
@NullMarked
public final class DevToolsRun {}
