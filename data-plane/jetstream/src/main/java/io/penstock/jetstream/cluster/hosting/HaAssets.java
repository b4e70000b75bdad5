package io.penstock.jetstream.cluster.hosting;

import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.state.StreamMachine;

/** Counts what {@code max_ha_assets} limits: streams and consumers with more than one replica. */
public final class HaAssets {
    private HaAssets() {}

    /** Those this node has now. */
    public static int carried(GroupHost host) {
        int assets = 0;
        for (HostedGroup engine : host.groups()) {
            if (engine.replicated()) {
                assets += engine.streams().all().size() + consumers(engine);
            }
        }
        return assets;
    }

    /** The consumers among them in one group. */
    static int consumers(HostedGroup engine) {
        int consumers = 0;
        for (StreamMachine stream : engine.streams().all()) {
            consumers += stream.replicatedConsumers();
        }
        return consumers;
    }
}
