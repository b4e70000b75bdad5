package io.penstock.server.archive;

import io.penstock.awsrole.RoleKeys;
import io.penstock.protocol.tls.KeyStores;
import io.penstock.protocol.tls.ValidAuthorities;
import io.penstock.server.config.ArchiveSettings;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.AwsSessionCredentialsIdentity;
import software.amazon.awssdk.utils.http.SdkHttpUtils;

/** Signs and sends path-style requests to one bucket, using only its configured endpoint and credentials. Thread-safe. */
final class S3Requests {
    private static final int MAX_ATTEMPTS = 3;
    private static final int MAX_ERROR_BYTES = 4096;
    private static final long BACKOFF_NANOS = 50_000_000;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final Pattern ERROR_CODE = Pattern.compile("<Code>(\\w+)</Code>");

    /** The server answered with an error. */
    static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1L;

        final int status;
        final String code;

        RefusedException(String request, int status, String code) {
            super((request + ": HTTP " + status + " " + code).strip());
            this.status = status;
            this.code = code;
        }

        boolean isTemporary() {
            return status == TOO_MANY_REQUESTS
                    || (status >= HttpURLConnection.HTTP_INTERNAL_ERROR
                            && status != HttpURLConnection.HTTP_NOT_IMPLEMENTED);
        }

        boolean isMissingObject() {
            return status == HttpURLConnection.HTTP_NOT_FOUND && !code.equals("NoSuchBucket");
        }
    }

    private final ArchiveSettings.Bucket bucket;
    private final int timeoutMillis;
    private final AwsV4HttpSigner signer = AwsV4HttpSigner.create();

    /** Null if the settings have keys, so that the SDK's providers are not loaded. */
    private final RoleKeys role;

    /** Null for the runtime's authorities. */
    private final SSLSocketFactory tls;

    /** @param timeout how long a request may make no progress */
    S3Requests(ArchiveSettings.Bucket bucket, Duration timeout) {
        ValidAuthorities.install();
        this.bucket = bucket;
        this.timeoutMillis = (int) timeout.toMillis();
        this.role = bucket.role() == null ? null : new RoleKeys(bucket.role(), bucket.region());
        this.tls = bucket.authorities().isEmpty() ? null : trusting(bucket.authorities());
    }

    private static SSLSocketFactory trusting(List<X509Certificate> authorities) {
        try {
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(KeyStores.trusting(authorities));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot set up TLS for the archive", e);
        }
    }

    /** @param key empty for the bucket itself */
    SdkHttpRequest.Builder to(SdkHttpMethod method, String key) {
        String path = "/" + bucket.name() + (key.isEmpty() ? "" : "/" + SdkHttpUtils.urlEncodeIgnoreSlashes(key));
        return SdkHttpRequest.builder().method(method).uri(bucket.endpoint()).encodedPath(path);
    }

    /**
     * Sends a request, and repeats it after a broken connection or a server error, as S3 expects of its clients.
     *
     * @param body null for none
     * @return a successful response, whose input stream the caller closes
     */
    HttpURLConnection send(SdkHttpRequest request, FileChannel body) throws IOException {
        AwsCredentialsIdentity credentials = credentials();
        for (int attempt = 1; ; attempt++) {
            try {
                return sendOnce(open(request, credentials), request, body);
            } catch (RefusedException e) {
                if (!e.isTemporary() || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            } catch (IOException e) {
                if (e instanceof InterruptedIOException || attempt == MAX_ATTEMPTS) {
                    throw new IOException(describe(request) + ": " + e, e);
                }
            }
            LockSupport.parkNanos(BACKOFF_NANOS * attempt * attempt);
        }
    }

    private AwsCredentialsIdentity credentials() throws IOException {
        if (role != null) {
            return role.current();
        }
        return bucket.sessionToken().isEmpty()
                ? AwsCredentialsIdentity.create(bucket.accessKey(), bucket.secretKey())
                : AwsSessionCredentialsIdentity.create(bucket.accessKey(), bucket.secretKey(), bucket.sessionToken());
    }

    private HttpURLConnection sendOnce(HttpURLConnection connection, SdkHttpRequest request, FileChannel body)
            throws IOException {
        if (body != null) {
            upload(connection, body);
        }
        int status = connection.getResponseCode();
        if (status / 100 == 2) {
            return connection;
        }
        try (InputStream error = connection.getErrorStream()) {
            if (error == null) {
                connection.disconnect();
            }
            String text = error == null ? "" : new String(error.readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8);
            Matcher code = ERROR_CODE.matcher(text);
            throw new RefusedException(describe(request), status, code.find() ? code.group(1) : "");
        }
    }

    private HttpURLConnection open(SdkHttpRequest request, AwsCredentialsIdentity credentials) throws IOException {
        // The payload is not hashed: objects are authenticated by their encryption, and read back.
        SdkHttpRequest signed = signer.sign(signing -> signing.identity(credentials)
                        .request(request)
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, bucket.region())
                        .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
                        .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false)
                        .putProperty(AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED, false))
                .request();
        var connection = (HttpURLConnection) signed.getUri().toURL().openConnection();
        if (tls != null && connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(tls);
        }
        connection.setRequestMethod(signed.method().name());
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout(timeoutMillis);
        connection.setReadTimeout(timeoutMillis);
        signed.forEachHeader((name, values) -> connection.setRequestProperty(name, String.join(",", values)));
        return connection;
    }

    /** Socket writes have no timeout, but interrupting a virtual thread closes the socket that blocks it. */
    private void upload(HttpURLConnection connection, FileChannel body) throws IOException {
        connection.setDoOutput(true);
        connection.setFixedLengthStreamingMode(body.size());
        AtomicLong sent = new AtomicLong();
        FutureTask<Void> writing = new FutureTask<>(() -> {
            ByteBuffer buffer = ByteBuffer.allocate(64 << 10);
            try (OutputStream out = connection.getOutputStream()) {
                while (body.read(buffer.clear(), sent.get()) > 0) {
                    out.write(buffer.array(), 0, buffer.position());
                    sent.addAndGet(buffer.position());
                }
            }
            return null;
        });
        Thread.ofVirtual().name("archive-upload").start(writing);
        try {
            for (long before = 0; !ends(writing); before = sent.get()) {
                if (sent.get() == before) {
                    throw new SocketTimeoutException("Write timed out");
                }
            }
        } finally {
            writing.cancel(true);
        }
    }

    private boolean ends(Future<Void> writing) throws IOException {
        try {
            writing.get(timeoutMillis, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    private String describe(SdkHttpRequest request) {
        return request.method() + " " + bucket.endpoint() + request.encodedPath();
    }
}
