package io.penstock.billing.subscription;

import io.penstock.billing.web.Bodies;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotBlank;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;

/** The control plane reports here that a person changes their e-mail address. Repeating the call changes nothing. */
@Path("/internal/v1")
@RunOnVirtualThread
public class OwnerMoveResource {
    private final UnpaidOwners owners;
    private final Bodies bodies;

    OwnerMoveResource(UnpaidOwners owners, Bodies bodies) {
        this.owners = owners;
        this.bodies = bodies;
    }

    record Move(@NotBlank String from, @NotBlank String to) {}

    @POST
    @Path("/owner-moves")
    public void move(byte[] body) {
        Move move = bodies.read(body, Move.class);
        owners.move(move.from(), move.to());
    }
}
