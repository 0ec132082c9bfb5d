package io.raftify.engine;

import static io.raftify.storage.Entries.entry;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.util.CRC64;
import io.raftify.node.NodeStartException;
import io.raftify.storage.MemberStore;
import io.raftify.storage.memory.InMemoryMemberStore;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineClassPathTests {

    @TempDir
    Path directory;

    @Test
    void stockEngineIsRejectedOnlyIfItComesFirst() throws IOException {
        for (String name : List.of("rpc/impl/BoltRaftRpcFactory", "util/CRC64")) {
            FileUtils.touch(directory
                    .resolve("com/alipay/sofa/jraft/" + name + ".class")
                    .toFile());
        }
        URL stock = directory.toUri().toURL();
        URL own = CRC64.class.getProtectionDomain().getCodeSource().getLocation();
        try (URLClassLoader stockFirst = new URLClassLoader(new URL[] {stock, own}, null);
                URLClassLoader ownFirst = new URLClassLoader(new URL[] {own, stock}, null)) {
            assertThatThrownBy(() -> EngineClassPath.check(stockFirst))
                    .isInstanceOf(NodeStartException.class)
                    .hasMessageContaining("Exclude com.alipay.sofa:jraft-core");
            assertThatCode(() -> EngineClassPath.check(ownFirst)).doesNotThrowAnyException();
        }
    }

    @Test
    void logWithTheStockChecksumNamesTheCause() {
        LogEntry foreign = entry(1, 1);
        foreign.setChecksum(~foreign.getChecksum());
        try (MemberStore store = new InMemoryMemberStore()) {
            store.log().appendEntry(foreign);
            assertThatThrownBy(() -> StartupCheck.run(directory, store.log())).hasMessageContaining("jraft-core");
        }
    }
}
