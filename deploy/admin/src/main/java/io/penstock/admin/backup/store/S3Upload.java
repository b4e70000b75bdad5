package io.penstock.admin.backup.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/** Uploads an object of unknown length, with one part in memory. A small object takes one request. */
final class S3Upload extends OutputStream {
    private static final int MIN_PART_BYTES = 32 << 20;
    private static final int MAX_PART_BYTES = 128 << 20;

    /** A buffer of this size grows to a whole part in one step. */
    private static final int SMALL_BUFFER_BYTES = 4 << 20;

    /** S3's own bound. */
    private static final int MAX_PARTS = 10_000;

    private final S3Client s3;
    private final String bucket;
    private final String key;
    private final int partBytes;
    private final List<CompletedPart> parts = new ArrayList<>();

    private byte[] buffer = new byte[4096];
    private int filled;

    /** Null unless a multipart upload is open. */
    private String uploadId;

    S3Upload(S3Client s3, String bucket, String key, int partBytes) {
        this.partBytes = partBytes;
        this.s3 = s3;
        this.bucket = bucket;
        this.key = key;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            if (filled == partBytes) {
                sendPart();
            }
            if (filled == buffer.length) {
                buffer = Arrays.copyOf(buffer, buffer.length < SMALL_BUFFER_BYTES ? buffer.length * 4 : partBytes);
            }
            int count = Math.min(length - done, buffer.length - filled);
            System.arraycopy(bytes, offset + done, buffer, filled, count);
            filled += count;
            done += count;
        }
    }

    /** Chooses one size for all parts of an object, as Cloudflare R2 demands. The object may be an eighth larger than expected. */
    static int partBytes(long expectedBytes) {
        return Math.clamp((expectedBytes + expectedBytes / 8) / MAX_PARTS, MIN_PART_BYTES, MAX_PART_BYTES);
    }

    private void sendPart() throws IOException {
        if (parts.size() == MAX_PARTS) {
            throw new TooLargeException("%s is larger than %d GiB, the most that its upload to S3 holds"
                    .formatted(key, ((long) partBytes * MAX_PARTS) >> 30));
        }
        if (uploadId == null) {
            uploadId = s3.createMultipartUpload(
                            request -> request.bucket(bucket).key(key))
                    .uploadId();
        }
        int number = parts.size() + 1;
        String tag = s3.uploadPart(
                        request -> request.bucket(bucket)
                                .key(key)
                                .uploadId(uploadId)
                                .partNumber(number)
                                .contentMD5(md5()),
                        body())
                .eTag();
        parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
        filled = 0;
    }

    /** A bucket with Object Lock refuses an upload without a checksum. */
    private String md5() {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            digest.update(buffer, 0, filled);
            return Base64.getEncoder().encodeToString(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JDK lacks MD5", e);
        }
    }

    private RequestBody body() {
        return RequestBody.fromContentProvider(
                () -> new ByteArrayInputStream(buffer, 0, filled), filled, "application/octet-stream");
    }

    void complete() throws IOException {
        if (uploadId == null) {
            s3.putObject(request -> request.bucket(bucket).key(key).contentMD5(md5()), body());
            return;
        }
        sendPart();
        s3.completeMultipartUpload(
                request -> request.bucket(bucket).key(key).uploadId(uploadId).multipartUpload(all -> all.parts(parts)));
        uploadId = null;
    }

    void abortUnlessComplete() {
        if (uploadId == null) {
            return;
        }
        try {
            s3.abortMultipartUpload(request -> request.bucket(bucket).key(key).uploadId(uploadId));
        } catch (SdkException _) {
            // Deleting the backup aborts its open uploads.
        }
    }
}
