/** The leader's rule for the order of waiting commands, and for refusing one that would be answered too late. It has no clock or lock. */
@NullMarked
package io.raftify.member.overload;

import org.jspecify.annotations.NullMarked;
