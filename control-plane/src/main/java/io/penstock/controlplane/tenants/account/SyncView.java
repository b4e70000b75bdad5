package io.penstock.controlplane.tenants.account;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import jakarta.annotation.Nullable;
import java.time.Instant;

/** How far the broker has got with what was asked for. */
@Schema(name = "Sync")
public record SyncView(
        long desiredGeneration,
        long observedGeneration,
        @Doc(values = {"synced", "syncing", "failed"}) String state,
        @Nullable String lastError,
        Instant since) {}
