package io.penstock.connectors.webhook;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;

/** Relabels interim responses such as 102 as 103. Vert.x waits after 100 and 103, but takes the others as final. */
final class InterimResponses extends ChannelInboundHandlerAdapter {
    static void install(HttpConnection connection) {
        if (connection instanceof ConnectionBase base) {
            ChannelHandlerContext vertx = base.channelHandlerContext();
            vertx.pipeline().addBefore(vertx.name(), null, new InterimResponses());
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpResponse response
                && response.status().code() >= 102
                && response.status().code() < 200) {
            response.setStatus(HttpResponseStatus.EARLY_HINTS);
        }
        context.fireChannelRead(message);
    }
}
