/** A cluster in containers. Needs {@code org.springframework.boot:spring-boot-testcontainers}. */
@NullMarked
package io.raftify.test.containers;

import org.jspecify.annotations.NullMarked;
