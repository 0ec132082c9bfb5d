/** The application and tests shown in the README, docs/getting-started.md and docs/testing.md. */
@NullMarked
package io.raftify.docs;

import org.jspecify.annotations.NullMarked;
