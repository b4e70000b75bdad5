package io.penstock.server.archive;

import io.penstock.server.config.ArchiveSettings;
import io.penstock.storage.archive.ObjectStore;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;

/** Objects below a prefix of an S3 bucket. */
public final class S3Objects implements ObjectStore {
    private static final Logger LOG = LoggerFactory.getLogger(S3Objects.class);
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final int MAX_PAGE_BYTES = 4 << 20;

    private final String prefix;
    private final Path spool;
    private final SpoolRoom room;
    private final Duration timeout;
    private final AtomicLong keptVersions = new AtomicLong();
    private volatile S3Requests requests;

    /** Whether an answer has shown that the bucket may keep versions. A node puts its marker before it deletes anything. */
    private volatile boolean versioned;

    /**
     * @param spool an existing folder for the temporary files of uploads
     * @param timeout how long a request may make no progress
     */
    public S3Objects(ArchiveSettings.Bucket bucket, Path spool, Duration timeout) {
        this.prefix = bucket.prefix();
        this.spool = spool;
        this.room = new SpoolRoom(spool.toFile()::getUsableSpace);
        this.timeout = timeout;
        this.requests = new S3Requests(bucket, timeout);
    }

    /** Applies new credentials, region and authorities to later requests. */
    public void reload(ArchiveSettings.Bucket bucket) {
        requests = new S3Requests(bucket, timeout);
    }

    @Override
    public void put(String name, Content content) throws IOException {
        int permits;
        try {
            permits = room.acquire();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
        try {
            upload(name, content);
        } finally {
            room.release(permits);
        }
    }

    /** S3 needs the length first. An unlinked file provides it without heap, and without multipart uploads to clean up. */
    private void upload(String name, Content content) throws IOException {
        try (FileChannel body = FileChannel.open(
                spool.resolve("upload-" + UUID.randomUUID()),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            // A bucket with Object Lock refuses an upload without a checksum.
            MessageDigest md5 = md5();
            OutputStream out =
                    new BufferedOutputStream(new DigestOutputStream(Channels.newOutputStream(body), md5), 128 << 10);
            content.writeTo(out);
            out.flush();
            SdkHttpRequest request = requests.to(SdkHttpMethod.PUT, prefix + name)
                    .putHeader("Content-Type", "application/octet-stream")
                    .putHeader("Content-MD5", Base64.getEncoder().encodeToString(md5.digest()))
                    .build();
            HttpURLConnection response = requests.send(request, body);
            String version = response.getHeaderField("x-amz-version-id");
            // Google Cloud Storage has no delete markers, so only a listing shows whether it keeps versions.
            if ((version != null && !version.equals("null")) || response.getHeaderField("x-goog-generation") != null) {
                versioned = true;
            }
            response.getInputStream().close();
        }
    }

    private static MessageDigest md5() throws IOException {
        try {
            return MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IOException(e);
        }
    }

    @Override
    public InputStream get(String name, long offset, long length) throws IOException {
        if (length == 0) {
            return InputStream.nullInputStream();
        }
        long last = offset + Math.min(length, Long.MAX_VALUE - offset) - 1;
        SdkHttpRequest request = requests.to(SdkHttpMethod.GET, prefix + name)
                .putHeader("Range", "bytes=" + offset + "-" + last)
                .build();
        try {
            HttpURLConnection response = requests.send(request, null);
            if (response.getResponseCode() != HttpURLConnection.HTTP_PARTIAL
                    && (offset > 0 || response.getContentLengthLong() > length)) {
                response.disconnect();
                throw new IOException("the S3 server ignored the range in a request for " + name);
            }
            return response.getInputStream();
        } catch (S3Requests.RefusedException e) {
            if (e.status == RANGE_NOT_SATISFIABLE) {
                return InputStream.nullInputStream();
            }
            throw e.isMissingObject() ? new NoSuchFileException(name) : e;
        }
    }

    @Override
    public List<String> list(String folder) throws IOException {
        String start = prefix + folder;
        SdkHttpRequest.Builder request = requests.to(SdkHttpMethod.GET, "")
                .putRawQueryParameter("list-type", "2")
                .putRawQueryParameter("delimiter", "/")
                .putRawQueryParameter("prefix", start);
        List<String> names = new ArrayList<>();
        String token = "";
        while (true) {
            Element page = page(request.build(), "ListBucket");
            for (String tag : List.of("Key", "Prefix")) {
                // The filter drops the echoed prefix and the marker objects that consoles create for folders.
                texts(page, tag).stream()
                        .filter(key -> key.startsWith(start) && !key.equals(start))
                        .forEach(key -> names.add(key.substring(prefix.length())));
            }
            if (!texts(page, "IsTruncated").contains("true")) {
                return names.stream().distinct().sorted().toList();
            }
            String next = String.join("", texts(page, "NextContinuationToken"));
            if (next.isEmpty() || next.equals(token)) {
                throw new IOException("the S3 server truncated a listing without a new continuation token");
            }
            token = next;
            request.putRawQueryParameter("continuation-token", token);
        }
    }

    private Element page(SdkHttpRequest request, String rootTag) throws IOException {
        try (InputStream in = requests.send(request, null).getInputStream()) {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            DocumentBuilder parser = factory.newDocumentBuilder();
            parser.setErrorHandler(new DefaultHandler());
            Element page = parser.parse(new ByteArrayInputStream(in.readNBytes(MAX_PAGE_BYTES)))
                    .getDocumentElement();
            if (!page.getTagName().startsWith(rootTag)) {
                throw new SAXException("unexpected <" + page.getTagName() + ">");
            }
            return page;
        } catch (SAXException | ParserConfigurationException e) {
            throw new IOException("the S3 server's answer is not a listing: " + e.getMessage(), e);
        }
    }

    private static List<String> texts(Element page, String tag) {
        NodeList nodes = page.getElementsByTagName(tag);
        List<String> texts = new ArrayList<>();
        for (int i = 0, count = nodes.getLength(); i < count; i++) {
            texts.add(nodes.item(i).getTextContent());
        }
        return texts;
    }

    /**
     * Deletes all versions. If the bucket refuses that for good, the object is only hidden, and counted in
     * {@link #keptVersions}.
     */
    @Override
    public void delete(String name) throws IOException {
        String key = prefix + name;
        if (!versioned) {
            if (!sendDelete(requests.to(SdkHttpMethod.DELETE, key))) {
                return;
            }
            versioned = true;
        }
        try {
            deleteVersions(key);
        } catch (S3Requests.RefusedException e) {
            if (e.isTemporary()) {
                throw e;
            }
            if (sendDelete(requests.to(SdkHttpMethod.DELETE, key))) {
                countKept("allow s3:ListBucketVersions and s3:DeleteObjectVersion, and use no object lock ("
                        + e.getMessage() + ")");
            }
        }
    }

    private void countKept(String remedy) {
        if (keptVersions.getAndIncrement() == 0) {
            LOG.warn("the archive's bucket keeps deleted objects and erased messages as old versions; {}", remedy);
        }
    }

    /** The newest version goes last, so an object whose deletion is cut off is still listed, and is deleted again. */
    private void deleteVersions(String key) throws IOException {
        SdkHttpRequest request = requests.to(SdkHttpMethod.GET, "")
                .putRawQueryParameter("versions", "")
                .putRawQueryParameter("prefix", key)
                .build();
        // An object is put once, or again after a lost answer, so its versions fit on the first page.
        Element page = page(request, "List");
        if (!page.getTagName().startsWith("ListVersions")
                || texts(page, "VersionId").size() < texts(page, "Key").size()) {
            if (sendDelete(requests.to(SdkHttpMethod.DELETE, key))
                    || texts(page(request, "List"), "Key").contains(key)) {
                countKept("it does not list them as S3 does, so let a lifecycle rule expire them");
            }
            return;
        }
        for (String tag : List.of("Version", "DeleteMarker")) {
            NodeList entries = page.getElementsByTagName(tag);
            for (int i = entries.getLength() - 1; i >= 0; i--) {
                Element entry = (Element) entries.item(i);
                if (texts(entry, "Key").contains(key)) {
                    String id = String.join("", texts(entry, "VersionId"));
                    sendDelete(requests.to(SdkHttpMethod.DELETE, key).putRawQueryParameter("versionId", id));
                }
            }
        }
    }

    /** Sends a deletion, and returns whether the answer names a delete marker. */
    private boolean sendDelete(SdkHttpRequest.Builder deletion) throws IOException {
        try {
            HttpURLConnection response = requests.send(deletion.build(), null);
            boolean marker = Boolean.parseBoolean(response.getHeaderField("x-amz-delete-marker"));
            response.getInputStream().close();
            return marker;
        } catch (S3Requests.RefusedException e) {
            if (!e.isMissingObject()) {
                throw e;
            }
            return false;
        }
    }

    @Override
    public long keptVersions() {
        return keptVersions.get();
    }
}
