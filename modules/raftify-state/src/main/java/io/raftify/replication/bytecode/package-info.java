/**
 * Reads class files, and answers the questions about one class that reflection cannot answer. Serialization and the startup analysis both
 * use it.
 */
@NullMarked
package io.raftify.replication.bytecode;

import org.jspecify.annotations.NullMarked;
