package io.raftify.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftify.member.LoggedWarnings;
import io.raftify.testnode.SeaweedFs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.util.DigestUtils;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** A mock with rules that SeaweedFS lacks: Amazon's for Object Lock and for directory buckets, and MinIO's for listing uploads. */
@Tag("extended")
class StrictS3Tests {

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private BackupStore store;

    @BeforeEach
    void start() throws IOException {
        SeaweedFs.CREDENTIALS.forEach(System::setProperty);
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
        store = open("bucket");
    }

    private BackupStore open(String bucket) {
        String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        return S3Stores.open(
                bucket,
                "",
                new BackupProperties.S3(endpoint, SeaweedFs.REGION, true),
                new DefaultListableBeanFactory());
    }

    @AfterEach
    void stop() {
        store.close();
        server.stop(0);
        SeaweedFs.CREDENTIALS.keySet().forEach(System::clearProperty);
    }

    @Test
    void objectsAndPartsReachABucketWithObjectLock() throws IOException {
        store.write("small", out -> out.write(1));
        store.write("large", out -> out.write(new byte[S3BackupStore.PART_BYTES + 1]));

        assertThat(requests).filteredOn(request -> request.startsWith("PUT")).hasSize(3);
    }

    @Test
    void aDirectoryBucketGetsNoContentMd5() throws IOException {
        try (BackupStore directory = open("directory--usw2-az1--x-s3")) {
            directory.write("large", out -> out.write(new byte[S3BackupStore.PART_BYTES + 1]));
            directory.write("small", out -> out.write(1));
        }

        assertThat(requests).filteredOn(request -> request.startsWith("PUT")).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, S3BackupStore.PART_BYTES + 1})
    void aBucketOfAnyNameRejectsContentMd5OnlyOnce(int size) throws IOException {
        try (BackupStore directory = open("directory")) {
            directory.write("first", out -> out.write(new byte[size]));
            directory.write("second", out -> out.write(1));
        }

        assertThat(requests).containsOnlyOnce("PUT /directory/second");
    }

    @Test
    void anotherUnsupportedRequestDoesNotEndContentMd5() throws IOException {
        assertThatThrownBy(() -> store.write("unsupported", out -> out.write(1)))
                .hasMessageContaining("Not implemented");

        store.write("small", out -> out.write(1));

        assertThat(requests).containsOnlyOnce("PUT /bucket/small");
    }

    /** A former leader has completed or aborted its upload since the listing. */
    @Test
    void anUploadThatHasEndedNeedsNoDiscarding() throws IOException {
        store.discardIncomplete("shop/ab");

        assertThat(requests).contains("DELETE /bucket/shop/ab/2");
    }

    /** This server always answers the header with 100, so its absence is checked too. */
    @Test
    void aRejectedUploadKeepsItsReason() {
        assertThatThrownBy(() -> store.write("denied", out -> out.write(new byte[2 << 20])))
                .hasMessageContaining("The key is disabled");
        assertThat(requests).containsExactly("PUT /bucket/denied");
    }

    @Test
    void theReasonIsFoundIfTheServerClosesTheConnectionInstead() {
        assertThatThrownBy(() -> store.write("closed/denied", out -> out.write(new byte[2 << 20])))
                .hasMessageContaining("The key is disabled");
    }

    @Test
    void discardsOnlyItsOwnUploadsWhereAPrefixFindsNone() throws IOException {
        store.discardIncomplete("shop/a");

        assertThat(requests)
                .filteredOn(request -> request.startsWith("DELETE"))
                .containsExactly("DELETE /bucket/shop/a/1");
    }

    /** No client here sends a request. */
    @Test
    void ignoredPropertiesAndAmbiguousClientsAreReported() {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        BackupProperties.S3 properties = new BackupProperties.S3("", SeaweedFs.REGION, false);
        try (LoggedWarnings log = new LoggedWarnings(S3Stores.class);
                S3Client client = S3Client.builder().region(Region.US_EAST_1).build()) {
            for (String name : List.of("first", "second")) {
                beans.registerSingleton(name, client);
                S3Stores.open("bucket", "", properties, beans).close();
            }

            assertThat(log.lines())
                    .satisfiesExactly(
                            line -> assertThat(line).contains("are ignored"),
                            line -> assertThat(line).contains("@Primary"));
        }
    }

    /** No client here sends a request. */
    @Test
    void ambiguousClientsAreReportedWithoutBeingCreated() {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        for (String name : List.of("first", "second")) {
            beans.registerBeanDefinition(name, new RootBeanDefinition(S3Client.class, () -> {
                throw new IllegalStateException("This client is not configured.");
            }));
        }
        try (LoggedWarnings log = new LoggedWarnings(S3Stores.class)) {
            S3Stores.open("bucket", "", new BackupProperties.S3("", SeaweedFs.REGION, false), beans)
                    .close();

            assertThat(log.lines()).singleElement().asString().contains("@Primary");
        }
    }

    private void handle(HttpExchange exchange) throws IOException {
        String method = exchange.getRequestMethod();
        String path = exchange.getRequestURI().getPath();
        requests.add(method + " " + path + (exchange.getRequestHeaders().containsKey("Expect") ? " Expect" : ""));
        if (method.equals("PUT") && path.contains("closed")) {
            exchange.close();
            return;
        }
        String md5 = Base64.getEncoder().encodeToString(DigestUtils.md5Digest(exchange.getRequestBody()));
        String sentMd5 = exchange.getRequestHeaders().getFirst("Content-MD5");
        boolean directory = path.startsWith("/directory");
        if (path.endsWith("denied")) {
            answer(exchange, 400, "<Error><Message>The key is disabled</Message></Error>");
        } else if (path.endsWith("unsupported")) {
            answer(exchange, 501, "<Error><Message>Not implemented</Message></Error>");
        } else if (path.endsWith("ab/2")) {
            answer(exchange, 404, "<Error><Code>NoSuchUpload</Code></Error>");
        } else if ("session".equals(exchange.getRequestURI().getQuery())) {
            answer(
                    exchange,
                    200,
                    "<Result><Credentials><AccessKeyId>id</AccessKeyId><SecretAccessKey>key</SecretAccessKey>"
                            + "<SessionToken>token</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>"
                            + "</Credentials></Result>");
        } else if (directory && sentMd5 != null) {
            answer(exchange, 501, "<Error><Message>This bucket does not support Content Md5 header</Message></Error>");
        } else if (!directory && method.equals("PUT") && !md5.equals(sentMd5)) {
            answer(exchange, 400, "<Error><Message>Object Lock needs Content-MD5</Message></Error>");
        } else if (method.equals("GET") && !exchange.getRequestURI().getQuery().contains("prefix")) {
            answer(
                    exchange,
                    200,
                    "<Result><Upload><Key>shop/a/1</Key><UploadId>1</UploadId></Upload>"
                            + "<Upload><Key>shop/ab/2</Key><UploadId>2</UploadId></Upload></Result>");
        } else {
            answer(exchange, 200, "<Result><UploadId>1</UploadId></Result>");
        }
    }

    private static void answer(HttpExchange exchange, int status, String xml) throws IOException {
        try (exchange) {
            byte[] body = xml.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
