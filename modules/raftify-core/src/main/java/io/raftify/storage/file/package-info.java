/** Log and records in files of a data directory. */
@NullMarked
package io.raftify.storage.file;

import org.jspecify.annotations.NullMarked;
