package io.raftify.replication.scan;

/** Marks the proxy of an imported interface, which has the annotations of a replicated bean but no state. */
public interface ImportedBean {}
