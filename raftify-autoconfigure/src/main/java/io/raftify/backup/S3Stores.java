package io.raftify.backup;

import static io.raftify.backup.BackupProperties.invalid;

import java.net.URI;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ClassUtils;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Finds or creates the client of an {@link S3BackupStore}. Loaded only if the AWS SDK is present. */
final class S3Stores {

    private static final Logger log = LoggerFactory.getLogger(S3Stores.class);

    private S3Stores() {}

    static BackupStore open(String bucket, String prefix, BackupProperties.S3 properties, ListableBeanFactory beans) {
        // The application's client would ignore the endpoint, and send the backups to another server.
        S3Client shared = properties.endpoint().isEmpty() ? applicationClient(properties, beans) : null;
        if (shared != null) {
            return new S3BackupStore(shared, () -> {}, bucket, prefix, S3BackupStore.REQUEST_TIMEOUT);
        }
        if (!ClassUtils.isPresent(
                "software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient", S3Stores.class.getClassLoader())) {
            throw invalid(
                    "location",
                    "S3 needs an HTTP client. Add the dependency software.amazon.awssdk:url-connection-client.");
        }
        S3Client own = OwnClient.create(properties);
        return new S3BackupStore(own, own::close, bucket, prefix, S3BackupStore.REQUEST_TIMEOUT);
    }

    private static @Nullable S3Client applicationClient(BackupProperties.S3 properties, ListableBeanFactory beans) {
        S3Client unique = beans.getBeanProvider(S3Client.class).getIfUnique();
        String[] names = BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, S3Client.class, true, false);
        if (unique == null && names.length > 1) {
            log.warn(
                    "Backups use a client with the AWS SDK's defaults, because there are several S3Client beans. To use one, mark it @Primary.");
        } else if (unique != null && (!properties.region().isEmpty() || properties.pathStyle())) {
            // Another client would lack the bean's endpoint and credentials, with which backups may work today.
            log.warn(
                    "raftify.backup.s3.region and path-style are ignored, because backups use the application's S3Client bean."
                            + " Remove them, or also set raftify.backup.s3.endpoint.");
        }
        return unique;
    }

    /** With this header, {@code HttpURLConnection} drops the body of a rejection, and so the server's reason. */
    private static final class WithoutExpectHeader implements ExecutionInterceptor {

        @Override
        public SdkHttpRequest modifyHttpRequest(Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
            return context.httpRequest().toBuilder().removeHeader("Expect").build();
        }
    }

    /** Separate, because an application with its own client may lack this HTTP client. */
    private static final class OwnClient {

        static S3Client create(BackupProperties.S3 properties) {
            S3ClientBuilder builder = S3Client.builder()
                    .httpClientBuilder(UrlConnectionHttpClient.builder()
                            .connectionTimeout(Duration.ofSeconds(10))
                            .socketTimeout(Duration.ofMinutes(1)))
                    .overrideConfiguration(
                            configuration -> configuration.addExecutionInterceptor(new WithoutExpectHeader()))
                    .forcePathStyle(properties.pathStyle())
                    // Some servers reject chunked signatures.
                    .serviceConfiguration(service -> service.chunkedEncodingEnabled(false));
            String endpoint = properties.endpoint();
            if (!endpoint.isEmpty()) {
                if (!endpoint.matches("https?://[\\w.:\\[\\]-]+(/[\\w./-]*)?")) {
                    throw invalid(
                            "s3.endpoint", "It must be a URL without credentials, such as https://s3.example.com.");
                }
                setEndpoint(builder, endpoint);
            }
            if (!properties.region().isEmpty()) {
                builder.region(Region.of(properties.region()));
            }
            try {
                return builder.build();
            } catch (SdkException failed) {
                throw invalid("s3.region", "The S3 client cannot be created: " + failed.getMessage());
            }
        }

        private static void setEndpoint(S3ClientBuilder builder, String endpoint) {
            try {
                builder.endpointOverride(URI.create(endpoint));
            } catch (RuntimeException rejected) {
                RuntimeException explained = invalid(
                        "s3.endpoint",
                        "The AWS SDK cannot read the host and port of " + endpoint
                                + ". It accepts no underscore in a host name. Use a network alias of letters, digits and hyphens, or an IP address.");
                explained.addSuppressed(rejected);
                throw explained;
            }
        }
    }
}
