package io.raftify.test;

import io.raftify.engine.OfflineReplay;
import io.raftify.internal.DataLayout;
import io.raftify.member.apply.OfflineReplica;
import io.raftify.node.RaftNode;
import io.raftify.replication.HistorySettings;
import io.raftify.replication.ReplicatedFields;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.test.util.AopTestUtils;
import org.springframework.util.FileSystemUtils;

/** Writes a data directory with one version of a bean, and replays it with another. */
record RecordedData<T>(Class<T> beanClass, List<Class<?>> others, List<String> properties, Path directory) {

    void record(Consumer<? super T> calls) throws IOException {
        try (Stream<Path> files = Files.list(Files.createDirectories(directory))) {
            if (files.findAny().isPresent()) {
                throw new IOException(
                        "It is not empty. Record into a new directory, or delete the old recording first.");
            }
        }
        try (BeanContext context = BeanContext.durable(components(), properties, directory)) {
            calls.accept(context.bean(beanClass));
            context.awaitApplied();
            context.bean(RaftNode.class)
                    .snapshot()
                    .orTimeout(1, TimeUnit.MINUTES)
                    .join();
        }
    }

    /** Checks what a restart would do, and then the commands that the snapshot covers, if they are still there. */
    void replay(Consumer<? super T> requirements) throws IOException {
        if (Files.isDirectory(outcomes()) && !Files.isDirectory(directory.resolve(DataLayout.LOG))) {
            throw new IOException("Its log is missing. Check that .gitignore does not exclude log/ or *.log there.");
        }
        OfflineReplay data = new OfflineReplay(directory);
        replay(data, true, requirements);
        if (data.canSkipSnapshot() && Files.isDirectory(outcomes())) {
            replay(data, false, requirements);
        }
    }

    private void replay(OfflineReplay data, boolean fromSnapshot, Consumer<? super T> requirements) throws IOException {
        boolean recorded = Files.isDirectory(outcomes());
        Path copy = Files.createTempDirectory("raftify-replay");
        try (BeanContext context = BeanContext.checking(components(), properties, copy)) {
            if (recorded) {
                FileSystemUtils.copyRecursively(outcomes(), copy);
            }
            try (OfflineReplica replica = new OfflineReplica(context.stateMachine())) {
                long applied = data.applyAfter(fromSnapshot ? data.restore(replica) : 0, replica);
                if (applied > 0 && !recorded) {
                    throw new IOException("Its commands have nothing to be compared with, because " + outcomes()
                            + " is missing. Copy the whole data directory, or use a backup.");
                }
                T bean = beanClass.cast(AopTestUtils.getUltimateTargetObject(context.bean(beanClass)));
                // A stored map is readable only under the read lock.
                ReplicatedFields.read(context.replicatedBeans(), fields -> {
                    requirements.accept(bean);
                    return bean;
                });
            }
        } finally {
            FileSystemUtils.deleteRecursively(copy);
        }
    }

    private Path outcomes() {
        return directory.resolve(HistorySettings.DIRECTORY_NAME);
    }

    private List<Class<?>> components() {
        return Stream.concat(Stream.<Class<?>>of(beanClass), others.stream())
                .distinct()
                .toList();
    }
}
