package io.penstock.billing.clock;

import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.time.Duration;
import java.time.Instant;

/** Reads and moves billing's clock. The control plane does not forward these routes. */
@Consumes(MediaType.WILDCARD)
@Path("/internal/v1/clock")
@Produces("application/json")
@RunOnVirtualThread
public class ClockResource {
    private static final long MAX_STEP_SECONDS = 3660L * 24 * 3600;

    private final BillingClock clock;

    public record Time(Instant now, boolean movable) {}

    record Move(Instant to, @Min(1) @Max(MAX_STEP_SECONDS) Long advanceSeconds) {}

    ClockResource(BillingClock clock) {
        this.clock = clock;
    }

    @GET
    public Time get() {
        return new Time(clock.now(), clock.isMovable());
    }

    @POST
    public Time move(Move move) {
        if ((move.to() == null) == (move.advanceSeconds() == null)) {
            throw ProblemException.invalid("to", "give either to or advance_seconds");
        }
        if (move.to() == null) {
            clock.advance(Duration.ofSeconds(move.advanceSeconds()));
        } else if (move.to().isAfter(clock.now().plusSeconds(MAX_STEP_SECONDS))) {
            throw ProblemException.invalid("to", "at most ten years ahead");
        } else {
            clock.moveTo(move.to());
        }
        return get();
    }
}
