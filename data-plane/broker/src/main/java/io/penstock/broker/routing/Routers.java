package io.penstock.broker.routing;

import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.Lanes;

/** The router of each lane. */
public final class Routers {
    private final Lanes lanes;
    private final String serverName;

    /** By the lane's index; a slot is used by its lane only. */
    private final Router[] routers;

    /** Null unless JetStream runs in a cluster. */
    private volatile LeaderRouter.Resender resender;

    public Routers(Lanes lanes, String serverName) {
        this.lanes = lanes;
        this.serverName = serverName;
        this.routers = new Router[lanes.count()];
    }

    public void resendWith(LeaderRouter.Resender chosen) {
        resender = chosen;
    }

    LeaderRouter.Resender resender() {
        return resender;
    }

    public Lanes lanes() {
        return lanes;
    }

    /** On the lane's thread. */
    public Router of(Lane lane) {
        Router router = routers[lane.index];
        if (router == null) {
            router = new Router(lane, serverName, this);
            routers[lane.index] = router;
        }
        return router;
    }
}
