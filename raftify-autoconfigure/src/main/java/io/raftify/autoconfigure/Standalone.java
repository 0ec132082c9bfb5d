package io.raftify.autoconfigure;

import io.raftify.internal.DataLayout;
import io.raftify.node.StorageType;
import io.raftify.replication.lost.CopyWatch;
import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.core.env.Environment;
import org.springframework.util.ResourceUtils;

/** Supplies the settings of a single member: on request, or for an unconfigured application in a test or under DevTools. */
final class Standalone {

    private static final Logger log = LoggerFactory.getLogger(Standalone.class);

    private static final String NAME = "raftify.standalone";
    private static final String NODE_ID = "raftify.node-id";
    private static final String JOIN = "raftify.cluster.join";
    private static final String HOST = "127.0.0.1";
    private static final int PORT = 7400;
    private static final List<String> BUILD_FILES = List.of("pom.xml", "build.gradle", "build.gradle.kts");

    private final PropertyValues values;
    private final Environment environment;
    private final @Nullable ClassLoader classLoader;

    Standalone(PropertyValues values, Environment environment, @Nullable ClassLoader classLoader) {
        this.values = values;
        this.environment = environment;
        this.classLoader = classLoader;
    }

    /** Sets the missing properties if the member is standalone, and returns its peers. */
    Map<String, String> complete(Map<String, String> peers) {
        boolean unconfigured = peers.isEmpty()
                && !values.isTrue(JOIN)
                && Stream.of(NAME, NODE_ID, DataDirProperty.NAME)
                        .allMatch(name -> values.raw(name).isBlank());
        if (!values.isTrue(NAME) && !(unconfigured && (inSpringTest() || underDevTools()))) {
            return peers;
        }
        if (values.get(NODE_ID).isBlank()) {
            values.set(NODE_ID, peers.size() == 1 ? peers.keySet().iterator().next() : "n1");
        }
        if (peers.size() <= 1 && values.raw(CopyWatch.ENABLED).isBlank()) {
            values.set(CopyWatch.ENABLED, "true");
        }
        String nodeId = values.get(NODE_ID);
        boolean disposable = values.get(DataDirProperty.NAME).isBlank() && inSpringTest();
        if (disposable) {
            values.set("raftify.storage.type", StorageType.MEMORY);
        } else if (values.get(DataDirProperty.NAME).isBlank()) {
            useDefaultDirectory("raftify-data/" + nodeId);
        }
        if (unconfigured && !disposable) {
            log.warn(
                    "No cluster is configured, so this DevTools run uses a standalone member. To deploy the application, set '{}=true' or list the members.",
                    NAME);
        }
        return peers.isEmpty() ? Map.of(nodeId, HOST + ":" + port(disposable ? 0 : PORT)) : peers;
    }

    /** A container without a volume, or another working directory, would otherwise lose the data without a word. */
    private void useDefaultDirectory(String directory) {
        File absolute = new File(directory).getAbsoluteFile();
        if (isOnCloudPlatform() && !values.get("raftify.storage.type").strip().equalsIgnoreCase(StorageType.MEMORY)) {
            throw new ConfigurationException(
                    "The property '" + NAME + "' is true, but '" + DataDirProperty.NAME + "' is not set. On "
                            + CloudPlatform.getActive(environment) + ", the data in '" + absolute
                            + "' would be lost with the container.",
                    "Set '" + DataDirProperty.NAME + "' to a directory on a persistent volume. If '" + absolute
                            + "' already has data, name that directory, or copy it to the volume.");
        }
        values.set(DataDirProperty.NAME, directory);
        if (values.isTrue(NAME) && !absolute.exists()) {
            log.warn(
                    "The standalone member starts empty in '{}', below the working directory. In a container, set '{}' to a volume.",
                    absolute,
                    DataDirProperty.NAME);
        }
    }

    private boolean isOnCloudPlatform() {
        CloudPlatform platform = CloudPlatform.getActive(environment);
        return platform != null && platform != CloudPlatform.NONE;
    }

    /** Ignoring the other peers could create one cluster per member. Only a member that has grown may list them. */
    void checkAlone(Map<String, String> peers) {
        if (values.isTrue(NAME)
                && peers.size() > 1
                && !new File(values.get(DataDirProperty.NAME), DataLayout.IDENTITY).exists()) {
            throw new ConfigurationException(
                    "The property '" + NAME + "' is true, but '" + PeersProperty.NAME + "' lists " + peers.keySet()
                            + ".",
                    "To form or join that cluster, set '" + NAME
                            + "=false'. To run alone, remove the other peers, or override them with '"
                            + PeersProperty.NAME + "=" + values.get(NODE_ID) + "=" + HOST + ":" + PORT + "'.");
        }
    }

    /** Test libraries on the class path are not enough: they may have been deployed by accident. */
    private static boolean inSpringTest() {
        return StackWalker.getInstance()
                .walk(frames ->
                        frames.anyMatch(frame -> frame.getClassName().startsWith("org.springframework.test.context.")));
    }

    /** DevTools alone is not enough: it also runs in an image with unpacked classes, if it was deployed by accident. */
    boolean underDevTools() {
        return classLoader instanceof URLClassLoader restarting
                && restarting.getClass().getName().startsWith("org.springframework.boot.devtools.")
                && !isOnCloudPlatform()
                && values.raw("spring.devtools.remote.secret").isEmpty()
                && Stream.of(restarting.getURLs()).anyMatch(Standalone::isInProject);
    }

    private static boolean isInProject(URL classes) {
        try {
            return Stream.iterate(ResourceUtils.getFile(classes), Objects::nonNull, File::getParentFile)
                    .anyMatch(directory -> BUILD_FILES.stream().anyMatch(name -> new File(directory, name).exists()));
        } catch (FileNotFoundException notADirectory) {
            return false;
        }
    }

    private static int port(int preferred) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(InetAddress.getAllByName(HOST)[0], preferred));
            return probe.getLocalPort();
        } catch (IOException unavailable) {
            if (preferred == 0) {
                throw new ConfigurationException(
                        "The standalone member cannot listen on " + HOST + ": " + unavailable.getMessage(),
                        "Set its address in '" + PeersProperty.NAME + "'.",
                        unavailable);
            }
            log.warn(
                    "Port {} is in use, so the standalone member uses a random one. Other members need a fixed address to reach it: set one in '{}'.",
                    preferred,
                    PeersProperty.NAME);
            return port(0);
        }
    }
}
