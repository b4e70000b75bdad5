package io.penstock.consensus.link;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;

/** By what nodes know each other. Asked on the links' thread for each new connection, so that changes count from then on. */
public interface LinkTrust {
    /** What the cluster's nodes share; whoever cannot prove that it knows it is refused. Empty when TLS alone decides. */
    String secret();

    /**
     * TLS for a new connection, with whatever it asks of the other side's certificate; null for one in the clear.
     *
     * @param called whom this node calls, null when it is called
     */
    default SslHandler encrypt(Channel channel, InetSocketAddress called) {
        return null;
    }
}
