/** An application whose log each release records. It is outside raftify's packages, because the checks treat those differently. */
@NullMarked
package com.example.replay;

import org.jspecify.annotations.NullMarked;
