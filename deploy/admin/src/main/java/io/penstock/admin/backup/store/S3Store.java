package io.penstock.admin.backup.store;

import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Settings;
import io.penstock.admin.support.Trust;
import io.penstock.support.tls.OutgoingTls;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A prefix in a bucket. Region and credentials come only from the settings, never from the SDK's defaults. */
final class S3Store implements Store {
    static final String SCHEME = "s3://";

    private final S3Client s3;
    private final String bucket;
    private final String prefix;

    /** @param location {@code BUCKET} or {@code BUCKET/PREFIX} */
    S3Store(String location, Settings settings) {
        String[] parts = location.replaceAll("/+$", "").split("/+", 2);
        if (parts[0].isEmpty()) {
            throw new AdminException("backup.location names no bucket; write s3://BUCKET/PREFIX");
        }
        this.bucket = parts[0];
        this.prefix = parts.length == 1 ? "" : parts[1] + "/";
        this.s3 = client(settings);
    }

    private static S3Client client(Settings settings) {
        UrlConnectionHttpClient.Builder http = UrlConnectionHttpClient.builder()
                .connectionTimeout(Duration.ofSeconds(10))
                .socketTimeout(Duration.ofSeconds(60));
        Optional<Path> ca = Trust.caFile(settings);
        if (ca.isPresent()) {
            TrustManager trust = OutgoingTls.of(ca, /* withSystem= */ true).trustManager();
            http.tlsTrustManagersProvider(() -> new TrustManager[] {trust});
        }
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(http)
                .region(Region.of(settings.required("s3.region")))
                .credentialsProvider(StaticCredentialsProvider.create(credentials(settings)))
                .defaultsMode(DefaultsMode.STANDARD)
                .overrideConfiguration(
                        own -> own.defaultProfileFile(ProfileFile.aggregator().build()))
                // Many S3 servers lack the newer checksums, and the encryption authenticates every byte.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        settings.optional("s3.endpoint").ifPresent(endpoint -> {
            if (!endpoint.matches("https?://[\\w.:\\[\\]/-]+")) {
                throw new AdminException("s3.endpoint must look like https://host:port, not \"" + endpoint + "\"");
            }
            builder.endpointOverride(URI.create(endpoint)).forcePathStyle(true);
        });
        return builder.build();
    }

    private static AwsCredentials credentials(Settings settings) {
        String id = settings.required("s3.access-key");
        String secret = settings.required("s3.secret-key");
        return settings.optional("s3.session-token")
                .<AwsCredentials>map(token -> AwsSessionCredentials.create(id, secret, token))
                .orElseGet(() -> AwsBasicCredentials.create(id, secret));
    }

    private String key(String group, String name) {
        return prefix + group + "/" + name;
    }

    @Override
    public void write(String group, String name, Content content) throws IOException {
        write(group, name, 0, content);
    }

    @Override
    public void write(String group, String name, long expectedBytes, Content content) throws IOException {
        S3Upload upload = new S3Upload(s3, bucket, key(group, name), S3Upload.partBytes(expectedBytes));
        try {
            content.writeTo(upload);
            upload.complete();
        } catch (SdkException e) {
            throw failure(e);
        } finally {
            upload.abortUnlessComplete();
        }
    }

    @Override
    public InputStream read(String group, String name) throws IOException {
        try {
            return s3.getObject(request -> request.bucket(bucket).key(key(group, name)));
        } catch (NoSuchKeyException e) {
            throw new NoSuchFileException(SCHEME + bucket + "/" + key(group, name));
        } catch (SdkException e) {
            throw failure(e);
        }
    }

    @Override
    public List<String> groups() throws IOException {
        try {
            return s3
                    .listObjectsV2Paginator(
                            request -> request.bucket(bucket).prefix(prefix).delimiter("/"))
                    .commonPrefixes()
                    .stream()
                    .map(group -> group.prefix().substring(prefix.length()).replace("/", ""))
                    .toList();
        } catch (SdkException e) {
            throw failure(e);
        }
    }

    @Override
    public void delete(String group, String name) throws IOException {
        try {
            s3.deleteObject(request -> request.bucket(bucket).key(key(group, name)));
        } catch (SdkException e) {
            throw failure(e);
        }
    }

    @Override
    public void deleteGroup(String group, String last) throws IOException {
        String start = key(group, "");
        try {
            for (MultipartUpload upload : s3.listMultipartUploadsPaginator(
                            request -> request.bucket(bucket).prefix(start))
                    .uploads()) {
                s3.abortMultipartUpload(
                        request -> request.bucket(bucket).key(upload.key()).uploadId(upload.uploadId()));
            }
            for (S3Object object : s3.listObjectsV2Paginator(
                            request -> request.bucket(bucket).prefix(start))
                    .contents()) {
                String name = object.key().substring(start.length());
                if (!name.equals(last)) {
                    delete(group, name);
                }
            }
        } catch (SdkException e) {
            throw failure(e);
        }
        delete(group, last);
    }

    private IOException failure(SdkException cause) {
        return new IOException(this + ": " + cause.getMessage(), cause);
    }

    @Override
    public void close() {
        s3.close();
    }

    @Override
    public String toString() {
        return SCHEME + bucket + "/" + prefix;
    }
}
