package io.raftify.replication;

import io.raftify.replication.scan.OtherContexts;
import java.util.List;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * The replicated beans of the application and their commands. Filled once, when all singletons exist and before the
 * member starts; lazy beans with replicated members are created then, since the log may need them at any time.
 */
public final class ReplicatedBeans implements SmartInitializingSingleton {

    /** Its name in an application context. */
    public static final String BEAN_NAME = OtherContexts.REPLICATED_BEANS;

    private final ReplicationParts parts;

    ReplicatedBeans(ReplicationParts parts) {
        this.parts = parts;
    }

    /** The commands of all replicated beans, by name. */
    public List<ReplicatedMethod> commands() {
        return parts.catalog.commands();
    }

    /** @throws ReplicatedBeanException if a bean cannot be replicated as it stands */
    @Override
    public void afterSingletonsInstantiated() {
        parts.start();
    }

    /** For the entry points in this package, whose public signatures take this bean. */
    ReplicationParts parts() {
        return parts;
    }
}
