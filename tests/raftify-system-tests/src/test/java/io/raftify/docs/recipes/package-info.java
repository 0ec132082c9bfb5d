/** The recipes of recipes.md, and their tests. The controllers need a profile, because the manual's other application scans this package. */
@NullMarked
package io.raftify.docs.recipes;

import org.jspecify.annotations.NullMarked;
