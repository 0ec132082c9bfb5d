package io.raftify.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftify.testnode.SeaweedFs;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

@Tag("slow")
class S3BackupStoreTests extends BackupStoreContract {

    private static SeaweedFs server;

    private final String prefix = UUID.randomUUID() + "/";
    private final BackupStore store = open();

    @BeforeAll
    static void startServer(@TempDir Path directory) throws IOException {
        server = new SeaweedFs(directory);
        SeaweedFs.CREDENTIALS.forEach(System::setProperty);
    }

    @AfterAll
    static void stopServer() {
        SeaweedFs.CREDENTIALS.keySet().forEach(System::clearProperty);
        if (server != null) {
            server.close();
        }
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    private BackupStore open() {
        BackupProperties.S3 properties = new BackupProperties.S3(server.endpoint(), SeaweedFs.REGION, true);
        return S3Stores.open(SeaweedFs.BUCKET, prefix, properties, new DefaultListableBeanFactory());
    }

    @Override
    BackupStore store() {
        return store;
    }

    @Override
    long incomplete() {
        try (S3Client s3 = client(server.endpoint())) {
            return s3.listMultipartUploads(
                            request -> request.bucket(SeaweedFs.BUCKET).prefix(prefix))
                    .uploads()
                    .size();
        }
    }

    @Override
    int bufferBytes() {
        return S3BackupStore.PART_BYTES;
    }

    @Test
    void worksWithAClientThatHasTheDefaultChecksums() throws IOException {
        try (S3Client s3 = client(server.endpoint())) {
            BackupStore shared =
                    new S3BackupStore(s3, () -> {}, SeaweedFs.BUCKET, prefix, S3BackupStore.REQUEST_TIMEOUT);
            for (int size : new int[] {100, 3 << 20, S3BackupStore.PART_BYTES + 1}) {
                shared.write("shop/a", out -> out.write(new byte[size]));

                assertThat(shared.list("shop")).containsEntry("shop/a", (long) size);
            }
        }
    }

    @Test
    void wrongCredentialsAreAnErrorInsteadOfAnEmptyList() {
        System.setProperty("aws.secretAccessKey", "wrong");
        try (BackupStore denied = open()) {
            assertThatIOException().isThrownBy(() -> denied.list("shop")).withMessageContaining("403");
        } finally {
            SeaweedFs.CREDENTIALS.forEach(System::setProperty);
        }
    }

    @Test
    void everyRequestToASilentServerTimesOut() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                S3Client s3 = client("http://127.0.0.1:" + silent.getLocalPort())) {
            BackupStore stalled = new S3BackupStore(s3, () -> {}, "bucket", "", Duration.ofMillis(500));
            BackupStore.Content[] requests = {
                out -> stalled.list("shop"),
                out -> stalled.read("a", out),
                out -> stalled.delete("a"),
                out -> stalled.discardIncomplete("shop"),
                out -> stalled.write("a", to -> to.write(new byte[S3BackupStore.PART_BYTES])),
                out -> stalled.write("a", to -> to.write(new byte[S3BackupStore.PART_BYTES + 1]))
            };
            for (BackupStore.Content request : requests) {
                assertThatIOException()
                        .isThrownBy(() -> request.writeTo(OutputStream.nullOutputStream()))
                        .withMessageContaining("500 millis");
            }
        }
    }

    private static S3Client client(String endpoint) {
        return S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder().socketTimeout(Duration.ofHours(1)))
                .endpointOverride(URI.create(endpoint))
                .region(Region.of(SeaweedFs.REGION))
                .forcePathStyle(true)
                .build();
    }
}
