/** The log in RocksDB: every acknowledged entry is synced; RocksDB has checksums of its own. */
@NullMarked
package io.raftify.storage.rocksdb;

import org.jspecify.annotations.NullMarked;
