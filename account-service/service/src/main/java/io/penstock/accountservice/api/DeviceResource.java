package io.penstock.accountservice.api;

import io.penstock.accountservice.issue.Devices;
import io.penstock.accountservice.sync.DeviceSync;
import io.penstock.support.web.CurrentStatement;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;

/** The topics of an MQTT device. */
@Path("/internal/v1/accounts/{accountId}/devices/{userId}/topics")
@RunOnVirtualThread
public class DeviceResource {
    private final Devices devices;
    private final DeviceSync sync;
    private final CurrentStatement statement;

    DeviceResource(Devices devices, DeviceSync sync, CurrentStatement statement) {
        this.devices = devices;
        this.sync = sync;
        this.statement = statement;
    }

    @PUT
    public void put(
            @PathParam("accountId") String accountId, @PathParam("userId") String userId, Devices.Topics topics) {
        devices.setTopics(statement.get(), accountId, userId, topics);
        sync.pushAndWait(accountId, userId);
    }
}
