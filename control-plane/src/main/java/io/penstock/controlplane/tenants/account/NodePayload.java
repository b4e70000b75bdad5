package io.penstock.controlplane.tenants.account;

import io.penstock.controlplane.tenants.plan.Amounts;
import io.penstock.controlplane.tenants.plan.Limit;
import io.penstock.support.problem.ProblemException;
import io.quarkus.runtime.configuration.MemorySize;
import jakarta.enterprise.context.ApplicationScoped;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** The largest message that the broker's nodes carry: their {@code max_payload}. */
@ApplicationScoped
public class NodePayload {
    private final long maxBytes;

    NodePayload(@ConfigProperty(name = "penstock.broker.max-payload", defaultValue = "8M") MemorySize max) {
        this.maxBytes = max.asLongValue();
    }

    public long maxBytes() {
        return maxBytes;
    }

    public Amounts cap(Amounts amounts) {
        return Amounts.of(
                limit -> Math.min(amounts.get(limit), limit == Limit.PAYLOAD_BYTES ? maxBytes : Amounts.UNLIMITED));
    }

    /** Refuses a limit that no client could reach. -1 follows the nodes. */
    public void require(String field, long payloadBytes) {
        if (payloadBytes > maxBytes) {
            throw ProblemException.invalid(
                    field,
                    "max",
                    "at most " + Limit.PAYLOAD_BYTES.quantity(maxBytes)
                            + ", the largest message that this service's nodes carry; put larger data into an object bucket");
        }
    }
}
