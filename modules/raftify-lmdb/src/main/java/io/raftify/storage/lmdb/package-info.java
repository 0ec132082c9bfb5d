/** The log store on LMDB. Every acknowledged write is synced, and every value has a checksum. */
@NullMarked
package io.raftify.storage.lmdb;

import org.jspecify.annotations.NullMarked;
