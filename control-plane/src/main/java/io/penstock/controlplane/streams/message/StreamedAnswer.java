package io.penstock.controlplane.streams.message;

import io.penstock.controlplane.platform.web.Responses;
import io.penstock.controlplane.tenants.transfer.Transfer;
import io.penstock.support.problem.ProblemException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * An answer that is written piece by piece. Each write waits for the socket, so nothing piles up. Unless it was ended, closing it cuts the
 * connection, which tells the client that the body is incomplete. Used by the request's thread.
 */
public final class StreamedAnswer implements AutoCloseable {
    /** A client that takes no piece for this long is cut off. */
    private static final Duration STALLED = Duration.ofSeconds(30);

    /** A larger piece is written in parts, so that the account's rate holds within it. */
    private static final int PART_BYTES = 64 << 10;

    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final Transfer transfer;
    private boolean withinPiece;

    /** The headers go out with the first piece. Without {@code Content-Length} the body is chunked. */
    public StreamedAnswer(RoutingContext routing, Map<String, String> headers) {
        this.request = routing.request();
        this.response = routing.response();
        this.transfer = Transfer.of(routing);
        headers.forEach(response::putHeader);
        response.setChunked(!headers.containsKey("Content-Length"));
    }

    /** The value of {@code Content-Disposition} for a download under any name. */
    public static String attachment(String name) {
        String encoded = URLEncoder.encode(name, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A");
        return "attachment; filename=\"" + name.replaceAll("[^A-Za-z0-9._-]", "_") + "\"; filename*=UTF-8''" + encoded;
    }

    /** False when the client is gone or does not read, or the account may transfer no more. */
    public boolean write(byte[] piece) {
        int from = 0;
        do {
            int length = Math.min(PART_BYTES, piece.length - from);
            if (!mayGoOn() || !await(response.write(Buffer.buffer(length).appendBytes(piece, from, length)))) {
                return false;
            }
            from += length;
            withinPiece = from < piece.length;
        } while (from < piece.length);
        return true;
    }

    private boolean mayGoOn() {
        try {
            transfer.answered();
            return !isGone();
        } catch (ProblemException refused) {
            return false;
        }
    }

    /** How long the account's rate has held the answer back. */
    public long pausedNanos() {
        return transfer.pausedNanos();
    }

    public void end(byte[] lastPiece) {
        if (write(lastPiece)) {
            await(response.end());
        }
    }

    /** Ends the answer with a short piece that says why it may not go on. After half a piece it can only be cut. */
    void endRefused(byte[] reason) {
        if (!withinPiece && !isGone()) {
            await(response.end(Buffer.buffer(reason)));
        }
    }

    public boolean isGone() {
        return response.closed();
    }

    private static boolean await(Future<Void> written) {
        try {
            written.toCompletionStage().toCompletableFuture().get(STALLED.toSeconds(), TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException | TimeoutException gone) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        if (!response.ended()) {
            Responses.abort(request);
        }
    }
}
