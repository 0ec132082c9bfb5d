/**
 * The API for applications with replicated beans, and the entry points that connect the runtime to a Spring context.
 * The subpackages are internal; each holds one feature.
 */
@NullMarked
package io.raftify.replication;

import org.jspecify.annotations.NullMarked;
