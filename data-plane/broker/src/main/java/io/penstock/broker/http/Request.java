package io.penstock.broker.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** A POST to one of the routes, while its body arrives. */
final class Request {
    static final int MAX_HEAD_BYTES = 32 * 1024;
    static final Problem HEAD_TOO_LARGE = ProblemCode.HEADERS_TOO_LARGE.because(
            "The request line and the headers can have " + MAX_HEAD_BYTES + " bytes together.");

    /** The heap of a header beyond its text. */
    private static final int HEADER_BYTES = 128;

    private final HttpRequest head;
    private final Route route;
    private final long headBytes;

    /** It grows with what arrives, so an announced length alone takes no memory. */
    private final ByteBuf body = Unpooled.buffer(0);

    private int maxBodyBytes;
    private boolean complete;

    Request(HttpRequest head, int maxPayload) throws RequestException {
        this.head = head;
        this.route = Route.parse(head.uri());
        this.headBytes = size(head) + (long) HEADER_BYTES * head.headers().size();
        if (!head.method().equals(HttpMethod.POST)) {
            throw ProblemCode.METHOD_NOT_ALLOWED.refuse("Use POST.");
        }
        if (!head.headers().get(HttpHeaderNames.CONTENT_ENCODING, "identity").equalsIgnoreCase("identity")) {
            throw ProblemCode.UNSUPPORTED_MEDIA_TYPE.refuse(
                    "Leave out Content-Encoding. To store it with a message, send Penstock-Header-Content-Encoding.");
        }
        List<String> codings = head.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING);
        if (codings.size() > 1 || !codings.stream().allMatch("chunked"::equalsIgnoreCase)) {
            throw ProblemCode.INVALID_REQUEST.refuse("Transfer-Encoding can only be chunked.");
        }
        limitPayload(maxPayload);
    }

    /** Checks what holds for every method. */
    static void requireReadable(HttpRequest head) throws RequestException {
        if (head.decoderResult().cause() instanceof TooLongFrameException || size(head) > MAX_HEAD_BYTES) {
            throw new RequestException(HEAD_TOO_LARGE);
        }
        if (head.decoderResult().isFailure()) {
            throw ProblemCode.INVALID_REQUEST.refuse("The request is not valid HTTP/1.1.");
        }
    }

    private static long size(HttpRequest head) {
        long size = head.uri().length();
        for (Map.Entry<String, String> header : head.headers()) {
            size += header.getKey().length() + header.getValue().length() + ": \r\n".length();
        }
        return size;
    }

    /** The node's limit applies until the login has told the user's. */
    void limitPayload(int maxPayload) throws RequestException {
        maxBodyBytes = route.maxBodyBytes(maxPayload);
        requireRoom(Math.max(HttpUtil.getContentLength(head, 0L), body.readableBytes()));
    }

    private void requireRoom(long bytes) throws RequestException {
        if (bytes > maxBodyBytes) {
            throw ProblemCode.PAYLOAD_TOO_LARGE.refuse("The body can have at most " + maxBodyBytes + " bytes.");
        }
    }

    void add(HttpContent content) throws RequestException {
        if (content.decoderResult().isFailure()) {
            throw ProblemCode.INVALID_REQUEST.refuse("The body's chunks are malformed.");
        }
        requireRoom((long) body.readableBytes() + content.content().readableBytes());
        body.writeBytes(content.content());
        complete = content instanceof LastHttpContent;
    }

    boolean isComplete() {
        return complete;
    }

    boolean expectsContinue() {
        return HttpUtil.is100ContinueExpected(head);
    }

    long heldBytes() {
        return headBytes + body.capacity();
    }

    Call call(Predicate<String> mayPublish) throws RequestException {
        return route.call(head.headers(), body, mayPublish);
    }
}
