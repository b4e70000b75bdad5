package io.penstock.controlplane.people.bootstrap;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import jakarta.annotation.Nullable;
import java.util.List;

/** How far the set-up is. The ids appear as their steps succeed. */
@Schema(
        name = "Bootstrap",
        description = "What the first sign-in sets up. `failed` is retried by itself; the ids appear as their "
                + "steps succeed.")
public record BootstrapView(
        @Doc(values = {"running", "ready", "failed"}) String state,
        List<Step> steps,
        @Nullable @Doc(id = "org") String organizationId,
        @Nullable @Doc(id = "proj") String projectId,
        @Nullable @Doc(id = "acct") String accountId,
        @Nullable @Doc(id = "skg") String signingKeyGroupId) {

    /** One step; `state` is pending, running, succeeded or failed. */
    @Schema(name = "BootstrapStep")
    public record Step(
            @Doc(values = {"organization", "project", "account", "signing_key_group", "broker_sync"})
            String name,

            @Doc(values = {"pending", "running", "succeeded", "failed"})
            String state,

            @Nullable @Doc("Code of the last failure.") String error) {}
}
