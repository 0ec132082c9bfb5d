/**
 * Joins the parts of a member for one run, from start to close. It drives their periodic checks, routes the calls of
 * peers and the engine to them, and reports their status.
 */
@NullMarked
package io.raftify.member.running;

import org.jspecify.annotations.NullMarked;
