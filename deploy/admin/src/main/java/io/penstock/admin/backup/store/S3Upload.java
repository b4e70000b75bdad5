package io.penstock.admin.backup.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/** Uploads an object of unknown length, with one part in memory. A small object takes one request. */
final class S3Upload extends OutputStream {
    private static final int FIRST_PART_BYTES = 8 << 20;
    private static final int MAX_DOUBLINGS = 2;
    private static final int PARTS_PER_DOUBLING = 100;

    /** S3's own bound. With the part sizes above it allows about 308 GiB. */
    private static final int MAX_PARTS = 10_000;

    private final S3Client s3;
    private final String bucket;
    private final String key;
    private final List<CompletedPart> parts = new ArrayList<>();

    private byte[] buffer = new byte[4096];
    private int filled;

    /** Null unless a multipart upload is open. */
    private String uploadId;

    S3Upload(S3Client s3, String bucket, String key) {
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
            if (filled == partBytes()) {
                sendPart();
            }
            if (filled == buffer.length) {
                buffer = Arrays.copyOf(buffer, Math.min(partBytes(), buffer.length * 4));
            }
            int count = Math.min(length - done, buffer.length - filled);
            System.arraycopy(bytes, offset + done, buffer, filled, count);
            filled += count;
            done += count;
        }
    }

    private int partBytes() {
        return FIRST_PART_BYTES << Math.min(MAX_DOUBLINGS, parts.size() / PARTS_PER_DOUBLING);
    }

    private void sendPart() throws IOException {
        if (parts.size() == MAX_PARTS) {
            throw new IOException(key + " is larger than 308 GiB, the most for one stream or database in S3");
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
                                .partNumber(number),
                        body())
                .eTag();
        parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
        filled = 0;
    }

    private RequestBody body() {
        return RequestBody.fromContentProvider(
                () -> new ByteArrayInputStream(buffer, 0, filled), filled, "application/octet-stream");
    }

    void complete() throws IOException {
        if (uploadId == null) {
            s3.putObject(request -> request.bucket(bucket).key(key), body());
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
