/** The start of applications with many linked entity classes. */
@NullMarked
package io.raftify.benchmarks.model;

import org.jspecify.annotations.NullMarked;
