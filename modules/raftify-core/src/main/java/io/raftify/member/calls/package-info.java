/**
 * The path of commands and reads from a caller to the leader and back, including retries, deadlines and admission to the
 * log. The format upgrade is such a call.
 */
@NullMarked
package io.raftify.member.calls;

import org.jspecify.annotations.NullMarked;
