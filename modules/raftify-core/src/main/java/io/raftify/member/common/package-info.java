/**
 * Resources and constants that several features of a member share: threads, the fail-stop flag, the known leader, the
 * format level and the kinds of peer calls. Nothing here depends on a feature.
 */
@NullMarked
package io.raftify.member.common;

import org.jspecify.annotations.NullMarked;
