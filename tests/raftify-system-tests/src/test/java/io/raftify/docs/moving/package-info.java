/** The payments service of moving.md, and its tests against PostgreSQL. */
@NullMarked
package io.raftify.docs.moving;

import org.jspecify.annotations.NullMarked;
