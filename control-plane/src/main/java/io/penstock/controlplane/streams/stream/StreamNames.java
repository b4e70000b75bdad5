package io.penstock.controlplane.streams.stream;

import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Follows a stream's name across failovers. The broker does that for clients, but not for management connections. */
@ApplicationScoped
public class StreamNames {
    private static final Set<ErrorCode> ABSENT =
            Set.of(ErrorCode.NOT_FOUND, ErrorCode.UNAVAILABLE, ErrorCode.BROKER_TIMEOUT);

    private final JetStream jetStream;
    private final Regions regions;

    StreamNames(JetStream jetStream, Regions regions) {
        this.jetStream = jetStream;
        this.regions = regions;
    }

    boolean canMove() {
        return regions.several();
    }

    /** The stream that has taken this name over, or else the name itself. Checks no rights. */
    public String live(String account, String name) {
        if (!canMove() || servesItself(account, name)) {
            return name;
        }
        return new LiveStreams(jetStream.streamsAsKnown(account, null))
                .serving(name)
                .map(StreamInfo::name)
                .orElse(name);
    }

    /** Empty also for a stream that cannot be asked. Checks no rights. */
    public List<String> former(String account, String name) {
        return canMove() ? ask(account, name).map(StreamInfo::formerNames).orElse(List.of()) : List.of();
    }

    private boolean servesItself(String account, String name) {
        return ask(account, name)
                .filter(info -> !info.isSuperseded() && !info.isMirror())
                .isPresent();
    }

    private Optional<StreamInfo> ask(String account, String name) {
        try {
            return Optional.of(jetStream.streamAsKnown(account, name));
        } catch (ProblemException refused) {
            if (ABSENT.contains(refused.code())) {
                return Optional.empty();
            }
            throw refused;
        }
    }
}
