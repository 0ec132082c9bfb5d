/** For work that one member at a time does: who leads, as events, as a question, and as an annotation. */
@NullMarked
package io.raftify.leadership;

import org.jspecify.annotations.NullMarked;
