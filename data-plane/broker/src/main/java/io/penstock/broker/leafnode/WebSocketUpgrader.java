package io.penstock.broker.leafnode;

import io.netty.channel.Channel;
import io.penstock.broker.client.AccountConnection;
import io.penstock.broker.leaf.LeafRemote;
import io.penstock.broker.leaf.LeafUrl;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Turns a connection that this node dialled into a WebSocket. */
@FunctionalInterface
public interface WebSocketUpgrader {
    /**
     * On the channel's loop.
     *
     * @param link makes the link once the hub has agreed
     * @param onFailure is told why the channel is closed
     */
    void upgrade(
            Channel channel,
            LeafUrl url,
            LeafRemote remote,
            Supplier<AccountConnection> link,
            Consumer<String> onFailure);
}
