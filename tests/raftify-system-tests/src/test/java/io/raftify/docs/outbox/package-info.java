/** The recipes of database.md, and their tests against PostgreSQL. No class here is a component, so the manual's other application scans none. */
@NullMarked
package io.raftify.docs.outbox;

import org.jspecify.annotations.NullMarked;
