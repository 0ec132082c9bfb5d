package io.raftify.replication.undo;

import io.raftify.replication.encoding.containers.Tracked;

/** The methods that each generated class has besides those of its collection. */
interface Facade extends Tracked {

    Watcher raftifyWatcher();

    /** Creates another facade of this class. */
    Facade raftifyNew(Object target, Watcher watcher);
}
