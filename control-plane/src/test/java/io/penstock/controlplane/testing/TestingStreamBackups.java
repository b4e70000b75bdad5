package io.penstock.controlplane.testing;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.StreamBackups;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import java.io.IOException;

/** Gives 20 bytes for every stream, and restores nothing. */
@Alternative
@ApplicationScoped
public class TestingStreamBackups implements StreamBackups {
    @Override
    public void backUp(String account, StreamInfo stream, Target target) throws IOException {
        target.open(stream.state()).write(new byte[20]);
    }

    @Override
    public Restore restore(String account, String region, JsonNode config, Readers readers) {
        throw ProblemException.of(ErrorCode.BROKER_REJECTED, "A restore needs a real node.");
    }
}
