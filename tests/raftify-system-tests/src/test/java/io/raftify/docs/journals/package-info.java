/** The ledger of journals.md, and its tests against PostgreSQL. Its components have a condition, so the manual's other application skips them. */
@NullMarked
package io.raftify.docs.journals;

import org.jspecify.annotations.NullMarked;
