/** What Spring's advice does when a command calls an advised method. */
@NullMarked
package io.raftify.replication.advice;

import org.jspecify.annotations.NullMarked;
