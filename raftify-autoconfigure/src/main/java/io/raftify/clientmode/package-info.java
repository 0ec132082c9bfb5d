/** Spring Boot's side of client mode: properties, connection and health. */
@NullMarked
package io.raftify.clientmode;

import org.jspecify.annotations.NullMarked;
