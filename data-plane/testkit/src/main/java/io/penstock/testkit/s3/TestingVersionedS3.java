package io.penstock.testkit.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A bucket named "b" with versioning, in memory and on the loopback address. It takes small objects and checks no signature. */
public final class TestingVersionedS3 implements AutoCloseable {
    /** {@code content} is null for a delete marker. */
    private record Version(String key, String id, String content) {}

    private final HttpServer server;

    /** Newest first. */
    private final List<Version> versions = new ArrayList<>();

    /** The keys of the open multipart uploads. */
    private final List<String> uploads = new ArrayList<>();

    private int lastId;
    private int listingStatus = 200;
    private int uploadListingStatus = 200;
    private int abortStatus = 204;
    private Predicate<String> locked = _ -> false;
    private String lastSigner;
    private boolean demandsChecksum;
    private boolean generations;

    public TestingVersionedS3() throws IOException {
        // Nagle's algorithm would add 40 ms to small answers.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/b", this::handle);
        server.start();
    }

    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    /** The key of every version and delete marker, sorted. */
    public synchronized List<String> stored() {
        return versions.stream().map(Version::key).sorted().toList();
    }

    /** The access key and the session token of the last request. */
    public synchronized String lastSigner() {
        return lastSigner;
    }

    public synchronized void answerVersionListingsWith(int status) {
        listingStatus = status;
    }

    /** Leaves a multipart upload open, as a killed writer does. */
    public synchronized void openUpload(String key) {
        uploads.add(key);
    }

    public synchronized List<String> openUploads() {
        return List.copyOf(uploads);
    }

    /** Sets the statuses with which multipart uploads are listed and aborted. */
    public synchronized void answerUploadRequestsWith(int listing, int abort) {
        uploadListingStatus = listing;
        abortStatus = abort;
    }

    /** Refuses to delete the versions of these keys, as Object Lock does. Delete markers can still be added. */
    public synchronized void lock(Predicate<String> keys) {
        locked = keys;
    }

    /** Refuses uploads without the right {@code Content-MD5}, as a bucket with a retention period does. */
    public synchronized void demandChecksums() {
        demandsChecksum = true;
    }

    /** Shows generations instead of version ids and delete markers, as Google Cloud Storage does. */
    public synchronized void useGenerations() {
        generations = true;
    }

    private synchronized void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            lastSigner = exchange.getRequestHeaders().getFirst("Authorization").replaceAll(".*Credential=|/.*", "")
                    + " " + exchange.getRequestHeaders().getFirst("X-Amz-Security-Token");
            String key = exchange.getRequestURI().getPath().replaceFirst("/b/?", "");
            Map<String, String> query = query(exchange);
            switch (exchange.getRequestMethod()) {
                case "PUT" -> {
                    String content = content(exchange);
                    if (demandsChecksum
                            && !md5(content).equals(exchange.getRequestHeaders().getFirst("Content-MD5"))) {
                        send(exchange, 400, "<Error><Code>InvalidRequest</Code></Error>");
                        return;
                    }
                    add(exchange, key, content);
                    send(exchange, 200, "");
                }
                case "DELETE" -> {
                    if (query.containsKey("uploadId")) {
                        abort(exchange, key);
                    } else {
                        delete(exchange, key, query.get("versionId"));
                    }
                }
                default -> {
                    if (key.isEmpty()) {
                        list(exchange, query);
                    } else {
                        get(exchange, key);
                    }
                }
            }
        }
    }

    private static Map<String, String> query(HttpExchange exchange) {
        Map<String, String> query = new HashMap<>();
        for (String pair :
                Objects.toString(exchange.getRequestURI().getRawQuery(), "").split("&")) {
            String[] parts = pair.split("=", 2);
            query.put(parts[0], parts.length == 1 ? "" : URLDecoder.decode(parts[1], UTF_8));
        }
        return query;
    }

    /** Without TLS the SDK's client sends signed chunks. */
    private static String content(HttpExchange exchange) throws IOException {
        return new String(exchange.getRequestBody().readAllBytes(), UTF_8)
                .replaceAll("(\r\n)?\\p{XDigit}+;chunk-signature=\\p{XDigit}+(\r\n)+", "");
    }

    private static String md5(String content) throws IOException {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("MD5").digest(content.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IOException(e);
        }
    }

    private void add(HttpExchange exchange, String key, String content) {
        versions.addFirst(new Version(key, "v" + ++lastId, content));
        exchange.getResponseHeaders().set(generations ? "x-goog-generation" : "x-amz-version-id", "v" + lastId);
    }

    private void delete(HttpExchange exchange, String key, String id) throws IOException {
        if (id == null) {
            add(exchange, key, null);
            if (!generations) {
                exchange.getResponseHeaders().set("x-amz-delete-marker", "true");
            }
        } else if (locked.test(key)) {
            send(exchange, 403, "<Error><Code>AccessDenied</Code></Error>");
            return;
        } else {
            versions.removeIf(each -> each.key().equals(key) && each.id().equals(id));
        }
        send(exchange, 204, "");
    }

    private void abort(HttpExchange exchange, String key) throws IOException {
        if (abortStatus == 204) {
            uploads.remove(key);
        }
        send(exchange, abortStatus, abortStatus == 204 ? "" : "<Error/>");
    }

    private void listUploads(HttpExchange exchange, String prefix) throws IOException {
        String entries = uploads.stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> "<Upload><Key>" + key + "</Key><UploadId>1</UploadId></Upload>")
                .collect(Collectors.joining("", "<ListMultipartUploadsResult>", "</ListMultipartUploadsResult>"));
        send(exchange, uploadListingStatus, uploadListingStatus == 200 ? entries : "<Error/>");
    }

    private String current(String key) {
        return versions.stream()
                .filter(each -> each.key().equals(key))
                .findFirst()
                .map(Version::content)
                .orElse(null);
    }

    private void get(HttpExchange exchange, String key) throws IOException {
        String content = current(key);
        send(exchange, content == null ? 404 : 200, Objects.toString(content, "<Error><Code>NoSuchKey</Code></Error>"));
    }

    private void list(HttpExchange exchange, Map<String, String> query) throws IOException {
        String prefix = query.getOrDefault("prefix", "");
        Stream<Version> below = versions.stream()
                .filter(each -> each.key().startsWith(prefix))
                .sorted(Comparator.comparing(Version::key));
        if (query.containsKey("uploads")) {
            listUploads(exchange, prefix);
        } else if (!query.containsKey("versions")) {
            String entries = below.map(Version::key)
                    .filter(key -> current(key) != null)
                    .map(key -> entry(key, query.containsKey("delimiter") ? key.indexOf('/', prefix.length()) : -1))
                    .distinct()
                    .collect(Collectors.joining());
            send(exchange, 200, "<ListBucketResult>" + entries + "</ListBucketResult>");
        } else if (generations) {
            String entries = below.filter(each -> each.content() != null)
                    .map(each -> "<Version><Key>%s</Key><Generation>%s</Generation></Version>"
                            .formatted(each.key(), each.id()))
                    .collect(Collectors.joining());
            send(exchange, 200, "<ListBucketResult>" + entries + "</ListBucketResult>");
        } else if (listingStatus == 200) {
            String entries = below.map(each -> "<%1$s><Key>%2$s</Key><VersionId>%3$s</VersionId></%1$s>"
                            .formatted(each.content() == null ? "DeleteMarker" : "Version", each.key(), each.id()))
                    .collect(Collectors.joining());
            send(exchange, 200, "<ListVersionsResult>" + entries + "</ListVersionsResult>");
        } else {
            send(exchange, listingStatus, "<Error/>");
        }
    }

    private static String entry(String key, int slash) {
        return slash < 0
                ? "<Contents><Key>" + key + "</Key></Contents>"
                : "<CommonPrefixes><Prefix>" + key.substring(0, slash + 1) + "</Prefix></CommonPrefixes>";
    }

    private static void send(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = text.getBytes(UTF_8);
        exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        if (body.length > 0) {
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
