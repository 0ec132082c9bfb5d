/** The training run that writes the AOT cache of the sample's image. The application itself does not use this package. */
@NullMarked
package io.raftify.sample.training;

import org.jspecify.annotations.NullMarked;
