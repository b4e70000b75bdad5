package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.platform.tenancy.Scope;
import jakarta.inject.Singleton;
import java.util.List;

/** A channel that gets mail only because its address is a member's would fall silent when the member changes that address. */
@Singleton
public class MemberChannels {
    private final ChannelRepository rows;
    private final Channels channels;

    MemberChannels(ChannelRepository rows, Channels channels) {
        this.rows = rows;
        this.channels = channels;
    }

    /** Moves such channels to the new address, in the caller's transaction. */
    public void follow(Scope scope, String former, String present) {
        rows.lock(scope.orgId());
        List<ChannelEntity> own = rows.list(
                "orgId = ?1 and type = ?2 and confirmed = false and lower(target) = lower(?3)",
                scope.orgId(),
                ChannelEntity.Type.EMAIL,
                former);
        own.forEach(row -> channels.update(scope, row, null, new Destinations.Destination(present, null), null));
    }
}
