package io.penstock.admin.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;
import software.amazon.awssdk.services.s3.model.UploadPartResponse;

class S3UploadTest {
    private static final int PART_BYTES = 4096;

    private final TestingS3 s3 = new TestingS3();

    /** Demands a checksum, as a bucket with Object Lock does. */
    private static final class TestingS3 implements S3Client {
        final List<Integer> sizes = new ArrayList<>();

        private void take(String checksum, RequestBody body) {
            try (InputStream in = body.contentStreamProvider().newStream()) {
                byte[] bytes = in.readAllBytes();
                assertThat(MessageDigest.getInstance("MD5").digest(bytes))
                        .asBase64Encoded()
                        .isEqualTo(checksum);
                sizes.add(bytes.length);
            } catch (IOException | NoSuchAlgorithmException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public PutObjectResponse putObject(PutObjectRequest request, RequestBody body) {
            take(request.contentMD5(), body);
            return PutObjectResponse.builder().build();
        }

        @Override
        public UploadPartResponse uploadPart(UploadPartRequest request, RequestBody body) {
            take(request.contentMD5(), body);
            return UploadPartResponse.builder().eTag("tag").build();
        }

        @Override
        public CreateMultipartUploadResponse createMultipartUpload(CreateMultipartUploadRequest request) {
            return CreateMultipartUploadResponse.builder().uploadId("id").build();
        }

        @Override
        public CompleteMultipartUploadResponse completeMultipartUpload(CompleteMultipartUploadRequest request) {
            return CompleteMultipartUploadResponse.builder().build();
        }

        @Override
        public String serviceName() {
            return SERVICE_NAME;
        }

        @Override
        public void close() {}
    }

    private void upload(int parts, int rest) throws IOException {
        S3Upload upload = new S3Upload(s3, "bucket", "key", PART_BYTES);
        for (int i = 0; i < parts; i++) {
            upload.write(new byte[PART_BYTES]);
        }
        upload.write(new byte[rest]);
        upload.complete();
    }

    @Test
    void aSmallObjectTakesOneRequestWithAChecksum() throws IOException {
        upload(0, 7);
        assertThat(s3.sizes).containsExactly(7);
    }

    @Test
    void partsAreEqualUpToTheLastThatS3Takes() throws IOException {
        upload(9_999, 7);
        assertThat(s3.sizes.removeLast()).isEqualTo(7);
        assertThat(s3.sizes).hasSize(9_999).containsOnly(PART_BYTES);
        assertThatThrownBy(() -> upload(10_000, 1)).isInstanceOf(TooLargeException.class);
    }

    @Test
    void thePartSizeFitsTheLargestStreamOfTheProPlan() {
        assertThat(10_000L * S3Upload.partBytes(1L << 40)).isGreaterThan(1100L << 30);
        assertThat(S3Upload.partBytes(256L << 30)).isEqualTo(32 << 20);
    }
}
