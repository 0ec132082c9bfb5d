package io.raftify.cli;

import io.grpc.CallCredentials;
import io.grpc.ChannelCredentials;
import io.grpc.CompositeChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.raftify.client.CallFailedException;
import io.raftify.client.CallFailedException.Fate;
import io.raftify.client.Protocol;
import io.raftify.client.RaftClient;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code call} subcommand. */
@Command(
        name = "call",
        description = "Calls a command of an application's bean, over gRPC, and prints what it returned as JSON.")
final class Call extends Subcommand {

    private static final Duration PATIENCE_WITH_CALLS = Duration.ofSeconds(30);

    private static final int LARGEST_RESULT = 256 << 20;

    /** What gRPC reports if nothing listens on a port, or if its server speaks another protocol or has other services. */
    private static final Pattern NO_SERVICE = Pattern.compile(
            "Network closed|io exception|http2 exception|HTTP status code|UNIMPLEMENTED|First received frame");

    private static final String SERVICE_ADVICE =
            "\nThis command needs the gRPC service of a running member, which is off by default."
                    + " To turn it on, add spring-boot-starter-grpc-server and set raftify.service.enabled=true."
                    + " Give --service the spring.grpc.server.port, not the HTTP port, and https if that port uses TLS.";

    @Parameters(index = "0", paramLabel = "NAME", description = "Of the command; of a query, bean.method.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "ARGUMENTS", defaultValue = "[]", description = "As a JSON array.")
    private String arguments = "";

    @Option(names = "--query", description = "Calls a query instead.")
    private boolean query;

    @Option(names = "--key", description = "Calls with the same key are one call. Default: a new one")
    private @Nullable String key;

    @Option(
            names = "--service",
            paramLabel = "URL",
            defaultValue = "${env:RAFTIFY_SERVICE:-http://localhost:9090}",
            description =
                    "Where a member's gRPC server is; https for TLS. Default: RAFTIFY_SERVICE, or http://localhost:9090")
    private URI service = URI.create("http://localhost:9090");

    @Override
    void run(Raftify cli) {
        if ("".equals(key)) {
            cli.err()
                    .println(
                            "--key is empty, so this call gets a new key, and repeating it applies the command again.");
        }
        String used = key != null && !key.isEmpty() ? key : UUID.randomUUID().toString();
        String json = ArgumentTypes.unquote(arguments);
        try (RaftClient beans = new RaftClient(
                List.of(ArgumentTypes.requireAddress("--service (or RAFTIFY_SERVICE)", service)),
                credentials(cli, service),
                PATIENCE_WITH_CALLS,
                Call::configure)) {
            cli.out().println(query ? beans.query(name, json) : beans.call(name, json, used));
            cli.out().flush();
        } catch (CallFailedException failed) {
            Status.Code code = Status.fromThrowable(failed).getCode();
            boolean denied = code == Status.Code.UNAUTHENTICATED || code == Status.Code.PERMISSION_DENIED;
            if (code == Status.Code.DATA_LOSS || (denied && failed.fate() == Fate.NOT_DONE)) {
                throw new Failure(Failure.NO_ANSWER, String.valueOf(failed.getMessage()));
            }
            throw failed.fate() == Fate.UNKNOWN && !query
                    ? new Failure(
                            Failure.NOT_YET,
                            describe(failed) + "\nWhether it was done is not known. To find out: --key " + used)
                    : new Failure(Failure.REFUSED, describe(failed));
        }
    }

    /** An operator may call commands while the cluster is paused, to adopt newer data. */
    private static void configure(ManagedChannelBuilder<?> channel) {
        Metadata headers = new Metadata();
        headers.put(Protocol.OPERATOR, "true");
        channel.maxInboundMessageSize(LARGEST_RESULT).intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static String describe(CallFailedException failed) {
        String message = String.valueOf(failed.getMessage());
        boolean lacksService =
                failed.fate() != Fate.THROWN && NO_SERVICE.matcher(message).find();
        return lacksService ? message + SERVICE_ADVICE : message;
    }

    private static ChannelCredentials credentials(Raftify cli, URI service) {
        Path authority = cli.authority();
        TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder();
        if (authority != null) {
            tls.trustManager(HttpTarget.trusting(authority));
        }
        ChannelCredentials channel = String.valueOf(service.getScheme()).matches("(?i)https|grpcs")
                ? tls.build()
                : InsecureChannelCredentials.create();
        String authorization = cli.authorization();
        return authorization == null
                ? channel
                : CompositeChannelCredentials.create(channel, new CallCredentials() {
                    @Override
                    public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier headers) {
                        Metadata sent = new Metadata();
                        sent.put(Metadata.Key.of("Authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
                        headers.apply(sent);
                    }
                });
    }
}
