/**
 * What the class files of a replicated bean say: calls that would go past its proxy, changes of state outside commands,
 * and what would make a command do different things on different members. {@link
 * io.raftify.replication.analysis.ApplicationAnalysis} runs the checks; nothing here knows of the log or the cluster.
 */
@NullMarked
package io.raftify.replication.analysis;

import org.jspecify.annotations.NullMarked;
