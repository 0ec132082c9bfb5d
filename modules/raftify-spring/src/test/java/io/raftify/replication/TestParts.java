package io.raftify.replication;

import io.raftify.replication.admission.ApplicationBuild;
import io.raftify.replication.analysis.BuildCode;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.deploy.Exposure;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.state.ApplicationState;
import org.jspecify.annotations.NullMarked;

/** Opens some of the {@link ReplicationParts} to the tests in other packages. */
@NullMarked
public final class TestParts {

    private TestParts() {}

    public static ApplicationState state(ReplicatedBeans beans) {
        return beans.parts().state;
    }

    public static BeanCatalog catalog(ReplicatedBeans beans) {
        return beans.parts().catalog;
    }

    public static Exposure exposure(ReplicatedBeans beans) {
        return beans.parts().gate.exposure();
    }

    public static Codecs codecs(ReplicatedBeans beans) {
        return beans.parts().codecs;
    }

    public static ApplicationBuild build(ReplicatedBeans beans) {
        return beans.parts().build();
    }

    public static BuildCode buildCode(ReplicatedBeans beans) {
        return beans.parts().buildCode();
    }
}
