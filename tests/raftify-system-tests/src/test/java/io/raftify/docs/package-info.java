/** Checks of the manual, and the application and tests that it shows. */
@NullMarked
package io.raftify.docs;

import org.jspecify.annotations.NullMarked;
