package io.penstock.broker.cluster;

import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.remote.InterestFeed;
import io.penstock.broker.remote.RouteEncoder;
import io.penstock.broker.routing.Interest;
import io.penstock.protocol.metrics.RecoveryCheck;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The interest that one route is told: that of this node, and that of the regions which have dialled it. */
final class RouteFeed extends InterestFeed {
    private static final Logger LOG = LoggerFactory.getLogger(RouteFeed.class);
    private static final long CHECK_SECONDS = 5;

    private final RouteConnection route;

    /** Null while nothing is gathered. */
    private StringBuilder lines;

    /** Whether what comes is news. */
    private boolean begun;

    RouteFeed(RouteConnection route) {
        super(route, route.context.registry());
        this.route = route;
    }

    /** Tells all there is; on the loop, when the route has opened and is marked for changes. */
    void begin() {
        tellAll();
        begun = true;
        checkLater();
    }

    private void checkLater() {
        var _ = route.lane.loop.schedule(this::checkNow, CHECK_SECONDS, TimeUnit.SECONDS);
    }

    private void checkNow() {
        if (route.isClosing()) {
            return;
        }
        checkLater();
        route.reviewFlows();
        List<Interest> missed = check();
        if (!missed.isEmpty()) {
            RecoveryCheck.INTEREST.count();
            LOG.warn(
                    "{} - Node {} had not been told of {} changes of interest, first in account {}",
                    route.label(),
                    route.serverName(),
                    missed.size(),
                    missed.getFirst().account());
        }
    }

    @Override
    protected boolean carries(String account) {
        return route.carries(account);
    }

    @Override
    protected boolean tells(Interest interest) {
        return interest.region() == null || route.remote().gateways() != null;
    }

    @Override
    protected int weight(LocalAccount account, Interest interest) {
        if (!route.options().permissions().isImported(interest.pattern())) {
            return 0;
        }
        return account.graph().interest().weight(interest);
    }

    @Override
    protected boolean send(Interest interest, int weight) {
        String line = RouteEncoder.interest(interest, weight, !route.isDedicated());
        if (begun && route.trace != null) {
            route.trace.told(line);
        }
        if (lines == null) {
            lines = new StringBuilder();
        }
        lines.append(line).append("\r\n");
        return true;
    }

    @Override
    protected void flush() {
        if (lines != null) {
            route.outbound.add(lines.toString().getBytes(StandardCharsets.ISO_8859_1));
            lines = null;
        }
    }
}
