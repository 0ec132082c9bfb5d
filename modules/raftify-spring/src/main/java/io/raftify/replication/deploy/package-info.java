/** Lets one build of the application decide commands while others run beside it, and switches to the build of the majority. */
@NullMarked
package io.raftify.replication.deploy;

import org.jspecify.annotations.NullMarked;
