/**
 * Notices a member that runs but makes no progress, and lets such a leader step aside (decision 62). {@link
 * io.raftify.member.progress.ProgressRule} decides, and {@link io.raftify.member.progress.ProgressWatch} connects it to the member.
 */
@NullMarked
package io.raftify.member.progress;

import org.jspecify.annotations.NullMarked;
