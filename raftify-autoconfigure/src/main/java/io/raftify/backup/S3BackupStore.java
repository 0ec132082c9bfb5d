package io.raftify.backup;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.SdkServiceClientConfiguration;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ServiceClientConfiguration;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Backups in an S3 bucket. Files move in parts, so that memory is bounded and every request has a timeout, also with the application's
 * client. Objects are deleted singly, because some servers reject the checksums of a batch.
 */
final class S3BackupStore implements BackupStore {

    private static final Logger log = LoggerFactory.getLogger(S3BackupStore.class);

    static final int PART_BYTES = 16 << 20;
    static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(5);
    private static final int MAX_PARTS = 10_000;
    private static final int NOT_IMPLEMENTED = 501;

    private final S3Client s3;
    private final Runnable onClose;
    private final String bucket;
    private final String prefix;
    private final AwsRequestOverrideConfiguration timeout;

    /** A bucket with Object Lock demands {@code Content-MD5}, and a directory bucket rejects it. */
    private volatile boolean sendsMd5;

    /** The prefix is empty, or ends with a slash. */
    S3BackupStore(S3Client s3, Runnable onClose, String bucket, String prefix, Duration timeout) {
        this.s3 = s3;
        this.onClose = onClose;
        this.bucket = bucket;
        this.prefix = prefix;
        this.sendsMd5 = !bucket.endsWith("--x-s3");
        this.timeout = AwsRequestOverrideConfiguration.builder()
                .apiCallTimeout(timeout)
                .addPlugin(S3BackupStore::omitOptionalChecksums)
                .build();
    }

    /** Some servers reject the SDK's default checksums. Reading a backup back verifies it. */
    private static void omitOptionalChecksums(SdkServiceClientConfiguration.Builder configuration) {
        if (configuration instanceof S3ServiceClientConfiguration.Builder builder) {
            builder.requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                    .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        }
    }

    @Override
    public void write(String name, Content content) throws IOException {
        try (Upload upload = new Upload(prefix + name)) {
            try {
                content.writeTo(upload);
                upload.complete();
            } catch (IOException failed) {
                throw upload.explain(failed);
            }
        }
    }

    @Override
    public void read(String name, OutputStream out) throws IOException {
        long size = call(() -> s3.headObject(
                        request -> request.bucket(bucket).key(prefix + name).overrideConfiguration(timeout)))
                .contentLength();
        for (long from = 0; from < size; from += PART_BYTES) {
            String range = "bytes=" + from + "-" + (Math.min(from + PART_BYTES, size) - 1);
            out.write(call(() -> s3.getObjectAsBytes(request -> request.bucket(bucket)
                            .key(prefix + name)
                            .range(range)
                            .overrideConfiguration(timeout)))
                    .asByteArrayUnsafe());
        }
    }

    @Override
    public SortedMap<String, Long> list(String directory) throws IOException {
        List<S3Object> objects = call(() -> s3
                .listObjectsV2Paginator(request ->
                        request.bucket(bucket).prefix(prefix + directory + "/").overrideConfiguration(timeout))
                .contents()
                .stream()
                .limit(MAX_LISTED + 1L)
                .toList());
        BackupStore.requireListable(objects.size(), directory);
        SortedMap<String, Long> files = new TreeMap<>();
        objects.forEach(object -> files.put(object.key().substring(prefix.length()), object.size()));
        return files;
    }

    @Override
    public void delete(String name) throws IOException {
        call(() -> s3.deleteObject(
                request -> request.bucket(bucket).key(prefix + name).overrideConfiguration(timeout)));
    }

    @Override
    public void discardIncomplete(String directory) throws IOException {
        String start = prefix + directory + "/";
        List<MultipartUpload> uploads = uploads(start);
        if (uploads.isEmpty()) {
            try {
                // MinIO takes a prefix for a whole key.
                uploads = uploads(null);
            } catch (IOException failed) {
                log.debug(
                        "The uploads of the whole bucket cannot be listed; access may be limited to the prefix",
                        failed);
            }
        }
        for (MultipartUpload upload : uploads) {
            if (upload.key().startsWith(start)) {
                abort(upload.key(), upload.uploadId());
            }
        }
    }

    /** The first page, of up to 1,000. */
    private List<MultipartUpload> uploads(@Nullable String start) throws IOException {
        return call(() -> s3.listMultipartUploads(
                        request -> request.bucket(bucket).prefix(start).overrideConfiguration(timeout)))
                .uploads();
    }

    private void abort(String key, String id) throws IOException {
        try {
            call(() -> s3.abortMultipartUpload(
                    request -> request.bucket(bucket).key(key).uploadId(id).overrideConfiguration(timeout)));
        } catch (NoSuchFileException ended) {
            log.debug("The upload of {} was completed or aborted by another leader", key, ended);
        }
    }

    private static <T> T call(Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (NoSuchKeyException | NoSuchUploadException missing) {
            throw new NoSuchFileException(null, null, missing.getMessage());
        } catch (SdkException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
    }

    @Override
    public void close() {
        onClose.run();
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + prefix;
    }

    /** One object, in a single request if it fits one part. Closing it before {@link #complete} aborts it. */
    private final class Upload extends OutputStream {

        private final String key;
        private final List<CompletedPart> parts = new ArrayList<>();
        private byte[] buffer = new byte[0];
        private int length;
        private @Nullable String id;

        Upload(String key) {
            this.key = key;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int count) throws IOException {
            for (int done = 0; done < count; ) {
                if (length == PART_BYTES) {
                    sendPart();
                } else if (length == buffer.length) {
                    buffer = Arrays.copyOf(buffer, Math.max(64 << 10, 2 * length));
                }
                int copied = Math.min(count - done, buffer.length - length);
                System.arraycopy(bytes, offset + done, buffer, length, copied);
                length += copied;
                done += copied;
            }
        }

        private void sendPart() throws IOException {
            if (parts.size() == MAX_PARTS) {
                throw new IOException("the backup exceeds " + MAX_PARTS + " parts of " + (PART_BYTES >> 20)
                        + " MB. Use a directory as location");
            }
            if (id == null) {
                id = call(() -> s3.createMultipartUpload(
                                request -> request.bucket(bucket).key(key).overrideConfiguration(timeout)))
                        .uploadId();
            }
            int number = parts.size() + 1;
            String tag = send(md5 -> s3.uploadPart(
                            request -> request.bucket(bucket)
                                    .key(key)
                                    .uploadId(id)
                                    .partNumber(number)
                                    .contentMD5(md5)
                                    .overrideConfiguration(timeout),
                            body()))
                    .eTag();
            parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
            length = 0;
        }

        /**
         * A server that rejects a large body may close the connection before its answer is read. A part of one byte, which is aborted
         * with this upload, gets that answer.
         */
        IOException explain(IOException failed) {
            if (length > 1 && failed.getCause() instanceof SdkException sdk && sdk.getCause() instanceof IOException) {
                length = 1;
                try {
                    sendPart();
                } catch (IOException again) {
                    if (again.getCause() instanceof S3Exception) {
                        return new IOException(failed.getMessage() + "; " + again.getMessage(), failed);
                    }
                }
            }
            return failed;
        }

        /** Sends the buffer with its MD5, and again without it if the bucket does not support the header. */
        private <T> T send(Function<@Nullable String, T> request) throws IOException {
            String md5 = sendsMd5 ? md5() : null;
            try {
                return call(() -> request.apply(md5));
            } catch (IOException failed) {
                if (md5 != null
                        && failed.getCause() instanceof S3Exception answer
                        && answer.statusCode() == NOT_IMPLEMENTED) {
                    T response = call(() -> request.apply(null));
                    sendsMd5 = false;
                    return response;
                }
                throw failed;
            }
        }

        /** Null on a JVM that forbids MD5, where buckets without Object Lock still work. */
        private @Nullable String md5() {
            try {
                MessageDigest md5 = MessageDigest.getInstance("MD5");
                md5.update(buffer, 0, length);
                return Base64.getEncoder().encodeToString(md5.digest());
            } catch (NoSuchAlgorithmException forbidden) {
                return null;
            }
        }

        /** Unlike {@link RequestBody#fromBytes}, makes no copy. */
        private RequestBody body() {
            return RequestBody.fromContentProvider(
                    () -> new ByteArrayInputStream(buffer, 0, length), length, "application/octet-stream");
        }

        void complete() throws IOException {
            if (id == null) {
                send(md5 -> s3.putObject(
                        request ->
                                request.bucket(bucket).key(key).contentMD5(md5).overrideConfiguration(timeout),
                        body()));
                return;
            }
            sendPart();
            call(() -> s3.completeMultipartUpload(request -> request.bucket(bucket)
                    .key(key)
                    .uploadId(id)
                    .multipartUpload(upload -> upload.parts(parts))
                    .overrideConfiguration(timeout)));
            id = null;
        }

        @Override
        public void close() throws IOException {
            if (id != null) {
                abort(key, id);
            }
        }
    }
}
