package io.raftify.chaos.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftify.chaos.process.Wire.Answer;
import io.raftify.chaos.process.Wire.Request;
import io.raftify.chaos.round.Reply;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The socket at which a member or client process takes the rig's requests. */
final class RigSocket {

    private final Path socket;
    // Calls end on the library's threads, which must wait neither for the rig to read nor for a cold JVM's first JSON.
    private final ExecutorService answers = Executors.newSingleThreadExecutor();

    RigSocket(Path socket) {
        this.socket = socket;
    }

    /** Keeps the process alive until it is killed. */
    void listen(BiConsumer<Request, SocketChannel> handler) {
        try {
            Files.deleteIfExists(socket);
            ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            server.bind(UnixDomainSocketAddress.of(socket));
            new Thread(() -> accept(server, handler), "chaos-socket").start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void accept(ServerSocketChannel server, BiConsumer<Request, SocketChannel> handler) {
        try {
            while (true) {
                SocketChannel channel = server.accept();
                Thread connection = new Thread(() -> serve(channel, handler), "chaos-connection");
                connection.setDaemon(true);
                connection.start();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void serve(SocketChannel channel, BiConsumer<Request, SocketChannel> handler) {
        try (BufferedReader in = new BufferedReader(new InputStreamReader(Channels.newInputStream(channel), UTF_8))) {
            String line;
            while ((line = in.readLine()) != null) {
                handler.accept(Wire.JSON.readValue(line, Request.class), channel);
            }
        } catch (IOException rigHasGone) {
            System.out.println("The rig has gone: " + rigHasGone);
        }
    }

    void answer(long number, CompletableFuture<Reply> call, SocketChannel channel) {
        var unused = call.handle((reply, offence) -> {
            answers.execute(() -> send(channel, outcome(number, reply, offence)));
            return null;
        });
    }

    private static Answer outcome(long number, @Nullable Reply reply, @Nullable Throwable offence) {
        return reply == null
                ? new Answer(
                        number,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        String.valueOf(offence instanceof CompletionException ? offence.getCause() : offence))
                : new Answer(number, reply.fate(), reply.result(), reply.reason(), null, null, null, null, null, null);
    }

    static void send(SocketChannel channel, Answer answer) {
        ByteBuffer bytes = ByteBuffer.wrap((Wire.JSON.writeValueAsString(answer) + "\n").getBytes(UTF_8));
        try {
            synchronized (channel) {
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
            }
        } catch (IOException rigHasGone) {
            System.out.println("The rig has gone: " + rigHasGone);
        }
    }
}
