/** Scheduled backups to a directory or S3, and the restore of one at startup. */
@NullMarked
package io.raftify.backup;

import org.jspecify.annotations.NullMarked;
