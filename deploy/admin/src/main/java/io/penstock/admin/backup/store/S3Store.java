package io.penstock.admin.backup.store;

import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Settings;
import io.penstock.admin.support.Trust;
import io.penstock.awsrole.AwsRole;
import io.penstock.awsrole.RoleKeys;
import io.penstock.support.tls.OutgoingTls;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.HttpStatusCode;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A prefix in a bucket. Region and credentials come only from the settings, never from the SDK's defaults. */
final class S3Store implements Store {
    static final String SCHEME = "s3://";

    private final S3Client s3;
    private final String bucket;
    private final String prefix;
    private volatile boolean keepsVersions;
    private volatile boolean keepsUploads;

    /** Whether the bucket has listed a version without an id, as Google Cloud Storage does. */
    private volatile boolean foreignListing;

    private record Version(String key, String id) {}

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
                .credentialsProvider(credentials(settings))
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

    /** Keys take precedence over a role. */
    private static AwsCredentialsProvider credentials(Settings settings) {
        if (settings.optional("s3.access-key").isPresent()
                || settings.optional("s3.secret-key").isPresent()) {
            return StaticCredentialsProvider.create(fixedKeys(settings));
        }
        RoleKeys keys = new RoleKeys(role(settings), settings.required("s3.region"));
        return () -> {
            try {
                return keys.current();
            } catch (IOException e) {
                throw SdkClientException.create(e.getMessage());
            }
        };
    }

    private static AwsRole role(Settings settings) {
        String role = settings.optional("s3.role")
                .orElseThrow(() -> new AdminException(
                        Settings.missing("s3.access-key").getMessage() + " To use a cloud role instead, set s3.role."));
        try {
            return AwsRole.parse(role);
        } catch (IllegalArgumentException e) {
            throw new AdminException("s3.role " + e.getMessage() + ", not \"" + role + "\"", e);
        }
    }

    private static AwsCredentials fixedKeys(Settings settings) {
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
        String key = key(group, name);
        try {
            if (!deleteVersions(key, key::equals)) {
                deleteCurrent(key);
            }
        } catch (SdkException e) {
            throw failure(e);
        }
    }

    /** In a versioned bucket this request only adds a delete marker. */
    private void deleteCurrent(String key) {
        Boolean marker =
                s3.deleteObject(request -> request.bucket(bucket).key(key)).deleteMarker();
        if (Boolean.TRUE.equals(marker) && !keepsVersions && !deleteVersions(key, key::equals)) {
            keepsVersions = true;
        }
        if (foreignListing
                && !keepsVersions
                && s3.listObjectVersions(request -> request.bucket(bucket).prefix(key)).versions().stream()
                        .anyMatch(each -> key.equals(each.key()))) {
            keepsVersions = true;
        }
    }

    /**
     * Deletes the versions of the wanted keys that begin with {@code start}. A locked version fails the call, and its
     * object stays visible.
     *
     * @return false if the bucket has no versions of them, or does not list them
     */
    private boolean deleteVersions(String start, Predicate<String> wanted) {
        List<Version> versions = new ArrayList<>();
        List<Version> markers = new ArrayList<>();
        try {
            for (ListObjectVersionsResponse page : s3.listObjectVersionsPaginator(
                    request -> request.bucket(bucket).prefix(start))) {
                page.versions().forEach(each -> versions.add(new Version(each.key(), each.versionId())));
                page.deleteMarkers().forEach(each -> markers.add(new Version(each.key(), each.versionId())));
            }
        } catch (S3Exception e) {
            if (!isRefusal(e)) {
                throw e;
            }
            return false;
        }
        if (versions.stream().anyMatch(each -> each.id() == null)) {
            foreignListing = true;
        }
        versions.removeIf(each -> !wanted.test(each.key()));
        markers.removeIf(each -> !wanted.test(each.key()));
        // Without versioning every id is "null", and deleting by id would need a further permission.
        if (markers.isEmpty() && versions.stream().allMatch(each -> each.id() == null || "null".equals(each.id()))) {
            return false;
        }
        // Oldest first and markers last, so that no earlier content comes back.
        versions.reversed().forEach(this::deleteVersion);
        markers.forEach(this::deleteVersion);
        return true;
    }

    private void deleteVersion(Version version) {
        s3.deleteObject(request -> request.bucket(bucket).key(version.key()).versionId(version.id()));
    }

    @Override
    public boolean keepsVersions() {
        return keepsVersions;
    }

    @Override
    public boolean keepsUploads() {
        return keepsUploads;
    }

    @Override
    public void deleteGroup(String group, String last) throws IOException {
        String start = key(group, "");
        try {
            abortUploads(start);
            Predicate<String> wanted = key -> !key.equals(start + last);
            deleteVersions(start, wanted);
            for (S3Object object : s3.listObjectsV2Paginator(
                            request -> request.bucket(bucket).prefix(start))
                    .contents()) {
                if (wanted.test(object.key())) {
                    deleteCurrent(object.key());
                }
            }
        } catch (SdkException e) {
            throw failure(e);
        }
        delete(group, last);
    }

    /** Ordinary bucket policies allow neither request, and that must not keep the objects. */
    private void abortUploads(String start) {
        try {
            s3.listMultipartUploadsPaginator(request -> request.bucket(bucket).prefix(start))
                    .uploads()
                    .forEach(this::abort);
        } catch (S3Exception e) {
            if (!isRefusal(e)) {
                throw e;
            }
            keepsUploads = true;
        }
    }

    private void abort(MultipartUpload upload) {
        try {
            s3.abortMultipartUpload(
                    request -> request.bucket(bucket).key(upload.key()).uploadId(upload.uploadId()));
        } catch (S3Exception e) {
            // A lifecycle rule may have aborted the upload since the listing.
            if (e.statusCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw e;
            }
        }
    }

    /** Whether the server forbids or lacks the request, so that a later run would get the same answer. */
    private static boolean isRefusal(S3Exception e) {
        return switch (e.statusCode()) {
            case HttpStatusCode.REQUEST_TIMEOUT, HttpStatusCode.THROTTLING -> false;
            case HttpURLConnection.HTTP_NOT_IMPLEMENTED -> true;
            default -> e.statusCode() < HttpURLConnection.HTTP_INTERNAL_ERROR;
        };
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
