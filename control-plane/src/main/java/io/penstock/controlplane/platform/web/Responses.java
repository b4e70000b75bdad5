package io.penstock.controlplane.platform.web;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.impl.HttpServerConnection;

/** Ends a call so that its client sees a failure. */
public final class Responses {
    private static final long HTTP2_INTERNAL_ERROR = 2;

    private Responses() {}

    /**
     * On HTTP/1, Vert.x's own reset closes only after the pending writes. Until then Quarkus may add the last chunk, which makes the
     * answer look whole, and a client that does not read keeps its connection.
     */
    public static void abort(HttpServerRequest request) {
        if (request.version() == HttpVersion.HTTP_2) {
            request.response().reset(HTTP2_INTERNAL_ERROR);
        } else {
            var _ = ((HttpServerConnection) request.connection())
                    .channelHandlerContext()
                    .close();
        }
    }
}
