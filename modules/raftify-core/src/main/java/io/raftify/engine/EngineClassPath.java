package io.raftify.engine;

import io.raftify.node.NodeStartException;
import java.net.URL;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Detects a stock jraft-core beside raftify's build of it. The two compute different checksums for log entries. */
final class EngineClassPath {

    private static final Logger log = LoggerFactory.getLogger(EngineClassPath.class);

    private static final String ONLY_IN_STOCK = "com/alipay/sofa/jraft/rpc/impl/BoltRaftRpcFactory.class";
    private static final String IN_BOTH = "com/alipay/sofa/jraft/util/CRC64.class";

    private EngineClassPath() {}

    /** Rejects a stock engine that hides raftify's, and warns of one that raftify's hides. */
    static void check(ClassLoader loader) {
        URL marker = loader.getResource(ONLY_IN_STOCK);
        if (marker == null) {
            return;
        }
        String stock = marker.toString().replace(ONLY_IN_STOCK, "");
        String conflict = "SOFAJRaft is on the class path twice: in raftify-jraft and in " + stock
                + ". The two cannot share a class loader. Exclude com.alipay.sofa:jraft-core from your dependencies.";
        if (String.valueOf(loader.getResource(IN_BOTH)).equals(stock + IN_BOTH)) {
            throw new NodeStartException(NodeStartException.Reason.ENGINE, conflict);
        }
        log.warn("{} raftify's copy comes first and works, but other users of SOFAJRaft will not.", conflict);
    }
}
