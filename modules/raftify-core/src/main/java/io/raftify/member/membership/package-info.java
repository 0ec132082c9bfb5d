/** Adds, removes, promotes and demotes members, and transfers leadership. */
@NullMarked
package io.raftify.member.membership;

import org.jspecify.annotations.NullMarked;
