/**
 * Connects the {@linkplain io.raftify.replication.agreement.Agreement rules for whose state counts} to a member. It passes them what
 * happens, and performs their actions. It decides nothing itself.
 */
@NullMarked
package io.raftify.replication.deploy;

import org.jspecify.annotations.NullMarked;
