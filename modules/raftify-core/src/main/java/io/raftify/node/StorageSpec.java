package io.raftify.node;

import java.nio.file.Path;
import java.util.ServiceLoader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The store type and its options as one string, such as {@code lmdb;map-size=1048576}. {@link RaftNodeSettings} holds
 * both in one component, because a new record component would break the record patterns of existing programs.
 */
final class StorageSpec {

    static final long DEFAULT_MAP_SIZE = 256L << 20;

    private static final Pattern WITH_MAP_SIZE = Pattern.compile("(.*);map-size=([1-9][0-9]{0,17})");
    private static final long MAX_MAP_SIZE = 1L << 50;

    private StorageSpec() {}

    static String of(String type, long mapSize) {
        if (mapSize <= 0 || mapSize > MAX_MAP_SIZE) {
            throw new InvalidSettingException(
                    "lmdbMapSize",
                    "The map size must be greater than zero and at most 1 PiB, but is " + mapSize + " bytes.");
        }
        return mapSize == DEFAULT_MAP_SIZE ? type : type + ";map-size=" + mapSize;
    }

    static String type(String spec) {
        Matcher matcher = WITH_MAP_SIZE.matcher(spec);
        return matcher.matches() ? matcher.group(1) : spec;
    }

    static long mapSize(String spec) {
        Matcher matcher = WITH_MAP_SIZE.matcher(spec);
        return matcher.matches() ? Long.parseLong(matcher.group(2)) : DEFAULT_MAP_SIZE;
    }

    /** The type that the directory already holds, or else the file store. */
    static String defaultType(@Nullable Path dataDir) {
        if (dataDir == null) {
            return StorageType.FILE;
        }
        return ServiceLoader.load(RaftNodeProvider.class, RaftNode.class.getClassLoader())
                .findFirst()
                .map(provider -> provider.recordedStorageType(dataDir))
                .orElse(StorageType.FILE);
    }
}
