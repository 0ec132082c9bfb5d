package io.raftify.benchmarks.model;

import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Starts a generated application, calls its first command, and writes the figures to the file that the first argument names. */
public final class ModelProcess {

    private ModelProcess() {}

    public static void main(String[] arguments) throws Exception {
        try (ConfigurableApplicationContext context = SpringApplication.run(Class.forName("shop.Shop"), arguments)) {
            long start = ManagementFactory.getRuntimeMXBean().getUptime();
            long cpu = ProcessHandle.current()
                    .info()
                    .totalCpuDuration()
                    .orElseThrow()
                    .toMillis();
            long before = System.nanoTime();
            context.getBean("firstCommand", Runnable.class).run();
            long command = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - before);
            System.gc();
            long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20;
            Files.write(
                    Path.of(arguments[0]),
                    Stream.of(start, cpu, command, heap).map(String::valueOf).toList());
        }
    }
}
