package io.penstock.broker.gateway;

import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.region.RegionSubjects;
import io.penstock.broker.remote.AccountFlows;
import io.penstock.broker.remote.InterestFeed;
import io.penstock.broker.remote.RouteEncoder;
import io.penstock.broker.routing.Interest;
import io.penstock.broker.transport.AccountFlow;
import java.nio.charset.StandardCharsets;

/**
 * The interest that another region is told: that of this node alone. It takes the account's flow, ahead of the messages, so
 * an account that subscribes without end delays no other.
 */
final class GatewayFeed extends InterestFeed {
    /** Interest of one account that may wait for the socket. Beyond it changes are postponed, and many cancel out. */
    private static final int MAX_WAITING_BYTES = 8 * 1024 * 1024;

    private static final int PIECE_BYTES = 16 * 1024;

    private final GatewayConnection connection;
    private final AccountFlows flows;
    private final StringBuilder lines = new StringBuilder();

    /** The flow that {@link #lines} are for. */
    private AccountFlow flow;

    GatewayFeed(GatewayConnection connection, AccountFlows flows) {
        super(connection, connection.context.registry());
        this.connection = connection;
        this.flows = flows;
    }

    @Override
    protected boolean carries(String account) {
        return true;
    }

    @Override
    protected boolean tells(Interest interest) {
        return interest.region() == null && !RegionSubjects.staysInside(interest.pattern());
    }

    @Override
    protected int weight(LocalAccount account, Interest interest) {
        return account.isRegionLocal() ? 0 : account.graph().interest().weight(interest);
    }

    @Override
    protected boolean send(Interest interest, int weight) {
        AccountFlow next = flows.of(interest.account());
        if (next != flow || lines.length() >= PIECE_BYTES) {
            flush();
            flow = next;
        }
        if (flow.aheadBytes() > MAX_WAITING_BYTES) {
            return false;
        }
        String line = RouteEncoder.interest(interest, weight, true);
        if (connection.trace != null) {
            connection.trace.told(line);
        }
        lines.append(line).append("\r\n");
        return true;
    }

    @Override
    protected void flush() {
        if (!lines.isEmpty()) {
            flow.sendAhead(lines.toString().getBytes(StandardCharsets.ISO_8859_1));
            lines.setLength(0);
        }
    }
}
