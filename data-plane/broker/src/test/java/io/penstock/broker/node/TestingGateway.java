package io.penstock.broker.node;

import io.penstock.broker.Broker;
import io.penstock.broker.region.GatewayConnect;
import io.penstock.broker.region.GatewayInfo;
import io.penstock.broker.route.GatewayGossip;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;

/** The node of another region, played by the test. */
final class TestingGateway implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket();
    private final String region;
    private RawClient answered;

    /** It listens with a small buffer, so that what it does not read waits in the broker. */
    TestingGateway(String region) throws IOException {
        this.region = region;
        listener.setReceiveBufferSize(16 * 1024);
        listener.setSoTimeout(RawClient.DEADLINE_MILLIS);
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    int port() {
        return listener.getLocalPort();
    }

    private static String info(String region) {
        return new String(
                new GatewayInfo(
                                "X",
                                "x",
                                "",
                                region,
                                false,
                                false,
                                false,
                                true,
                                GatewayInfo.UNSTATED,
                                GatewayGossip.NONE)
                        .line(),
                StandardCharsets.UTF_8);
    }

    static String greeting(String region, String user, String password) {
        return new String(new GatewayConnect("X", region, user, password).line(), StandardCharsets.UTF_8) + info(region)
                + "PING\r\n";
    }

    /** A connection to a node that is past its greeting. */
    static RawClient dial(Broker node, String region, String user, String password) throws IOException {
        RawClient caller = new RawClient(node.regions().address().getPort());
        caller.send(greeting(region, user, password));
        caller.until("PONG\r\n");
        return caller;
    }

    /** The next connection of a node, which has been sent the first INFO. */
    RawClient answer() throws IOException {
        answered = new RawClient(listener.accept(), false);
        answered.send(info(region));
        return answered;
    }

    /** The next connection of a node, past its greeting. */
    RawClient admit() throws IOException {
        answer().line();
        answered.line();
        answered.send("PONG\r\n");
        return answered;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        if (answered != null) {
            answered.close();
        }
    }
}
