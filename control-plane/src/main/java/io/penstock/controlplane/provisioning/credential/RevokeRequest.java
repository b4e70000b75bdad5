package io.penstock.controlplane.provisioning.credential;

import io.penstock.controlplane.platform.api.Schema;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.Size;

/** Why something is revoked. */
@Schema(input = true)
public record RevokeRequest(
        @Nullable @Size(max = 500, message = "at most 500 characters")
        String reason) {

    String text() {
        return reason == null ? "" : reason;
    }
}
