package io.penstock.broker.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;

/** Makes responses. Any page may read them, because a browser adds no bearer token by itself. */
final class Responses {
    private Responses() {}

    static FullHttpResponse ok(ByteBuf json) {
        return of(HttpResponseStatus.OK, "application/json", json);
    }

    static FullHttpResponse problem(Problem problem, String requestId) {
        FullHttpResponse response = of(
                HttpResponseStatus.valueOf(problem.code().status),
                "application/problem+json",
                Unpooled.wrappedBuffer(problem.toJson(requestId)));
        if (problem.code().isRetryable()) {
            response.headers().set("Retry-After", 1).set("Access-Control-Expose-Headers", "Retry-After");
        } else if (problem.code() == ProblemCode.UNAUTHENTICATED) {
            response.headers().set("WWW-Authenticate", "Bearer");
        } else if (problem.code() == ProblemCode.METHOD_NOT_ALLOWED) {
            response.headers().set("Allow", "POST, OPTIONS");
        }
        return response;
    }

    static FullHttpResponse preflight(HttpRequest request) {
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.NO_CONTENT);
        response.headers()
                .set("Access-Control-Allow-Origin", "*")
                .set("Access-Control-Allow-Methods", "POST")
                .set(
                        "Access-Control-Allow-Headers",
                        request.headers().get(HttpHeaderNames.ACCESS_CONTROL_REQUEST_HEADERS, "authorization"))
                .set("Access-Control-Max-Age", 7200);
        return response;
    }

    static FullHttpResponse proceed() {
        return new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE);
    }

    private static FullHttpResponse of(HttpResponseStatus status, String type, ByteBuf body) {
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, body);
        response.headers()
                .set("Content-Type", type)
                .set("Content-Length", body.readableBytes())
                .set("Cache-Control", "no-store")
                .set("Access-Control-Allow-Origin", "*");
        return response;
    }
}
