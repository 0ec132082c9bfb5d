/** Generates the source code of types, of their edge values and of beans that use them. {@code com.example.values} runs the result. */
@NullMarked
package io.raftify.compatibility.generated;

import org.jspecify.annotations.NullMarked;
