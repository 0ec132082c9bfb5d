/** Tests of the Helm chart. All but one need Helm on the PATH, and are skipped without it. */
@NullMarked
package io.raftify.chart;

import org.jspecify.annotations.NullMarked;
