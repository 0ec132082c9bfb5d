/**
 * Runs generated types and values through one release, and writes down all that can be observed. It uses only the supported API of
 * the last release and the stored formats. It is outside {@code io.raftify}, so that raftify treats it like any application.
 */
@NullMarked
package com.example.values;

import org.jspecify.annotations.NullMarked;
