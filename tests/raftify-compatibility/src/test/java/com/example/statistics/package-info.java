/** Code of the programs that is outside the package of their beans. */
@NullMarked
package com.example.statistics;

import org.jspecify.annotations.NullMarked;
