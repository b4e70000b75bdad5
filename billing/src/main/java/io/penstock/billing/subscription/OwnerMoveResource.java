package io.penstock.billing.subscription;

import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotBlank;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.MediaType;

/** The control plane reports here that a person changes their e-mail address. Repeating the call changes nothing. */
@Consumes(MediaType.WILDCARD)
@Path("/internal/v1")
@RunOnVirtualThread
public class OwnerMoveResource {
    private final UnpaidOwners owners;

    OwnerMoveResource(UnpaidOwners owners) {
        this.owners = owners;
    }

    record Move(@NotBlank String from, @NotBlank String to) {}

    @POST
    @Path("/owner-moves")
    public void move(Move move) {
        owners.move(move.from(), move.to());
    }
}
