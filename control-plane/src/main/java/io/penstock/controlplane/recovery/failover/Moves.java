package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides each {@link Move} from the streams as they are now, so an action can stop anywhere and go on later. Pure. */
final class Moves {
    private static final Move NOTHING = new Move.None(null);

    private Moves() {}

    static Move next(AccountJob job, AccountStreams streams, StreamLine line) {
        return switch (job.action()) {
            case MIRROR -> waitForAll(streams, line).orElseGet(() -> mirror(streams, line, job.region()));
            case SWITCH -> promote(streams, line, job.region(), job.mustPlan());
            case RETURN ->
                waitForAll(streams, line).orElseGet(() -> bringHome(streams, line, job.republishes(line.name())));
        };
    }

    /** A stream that does not answer may be the standby or the home that seems to be missing. */
    private static Optional<Move> waitForAll(AccountStreams streams, StreamLine line) {
        Stream<String> leaderless =
                line.streams().filter(found -> !found.info().hasState()).map(Found::name);
        return Stream.of(streams.missingRegions().stream().map("Region "::concat), line.silent().stream(), leaderless)
                .flatMap(names -> names)
                .findFirst()
                .map(name -> new Move.Wait(name + " does not answer."));
    }

    private static Move mirror(AccountStreams streams, StreamLine line, String standbyRegion) {
        Optional<String> obstacle = obstacle(line);
        if (obstacle.isPresent()) {
            return new Move.None(obstacle.get());
        }
        Found live = line.live().orElseThrow();
        boolean livesThere = StreamLine.regionOf(live).equals(standbyRegion);
        Optional<Found> standby = line.standbyIn(region -> livesThere || region.equals(standbyRegion));
        if (standby.isPresent()) {
            StreamInfo copy = standby.get().info();
            return FailbackTask.isCurrent(copy) && copy.failoverError().isEmpty()
                    ? NOTHING
                    : new Move.AwaitCopy(standby.get());
        }
        if (!line.superseded().isEmpty()) {
            return restoreStandby(line, live).orElseGet(() -> new Move.None(afterFailover(line)));
        }
        String region = livesThere ? streams.homeRegion() : standbyRegion;
        return new Move.Mirror(live, MirrorForm.freeName(line.name(), region, streams::isTaken), region);
    }

    /** Empty if the live stream has not taken over from any of the superseded ones. */
    private static Optional<Move> restoreStandby(StreamLine line, Found live) {
        return line.superseded().stream()
                .filter(old -> live.info().formerNames().contains(old.name()))
                .findFirst()
                .map(old -> AccountStreams.isReplaced(old.info())
                        ? new Move.RestoreStandby(live, old)
                        : unaware(old, live));
    }

    private static Move unaware(Found old, Found live) {
        return new Move.Wait(old.name() + " has not heard of the promotion of " + live.name() + " yet.");
    }

    private static Move promote(AccountStreams streams, StreamLine line, String region, boolean planned) {
        if (line.live().map(StreamLine::regionOf).filter(region::equals).isPresent()) {
            StreamInfo live = line.live().get().info();
            boolean stranded = live.awaitsSuccessor() && line.silent().contains(live.successor());
            return stranded && !planned ? new Move.TakeBack(line.live().get()) : NOTHING;
        }
        Optional<Found> standby = line.standbyIn(region::equals);
        if (standby.isEmpty()) {
            return streams.missingRegions().contains(region)
                    ? new Move.Wait("Region " + region + " does not answer.")
                    : new Move.None(line.stoppedAdvice()
                            .or(() -> obstacle(line))
                            .orElse("It has no standby in " + region + "."));
        }
        StreamInfo copy = standby.get().info();
        String named = copy.mirror().path("name").asText();
        if (line.live().isPresent()) {
            StreamInfo live = line.live().get().info();
            return new Move.Promote(standby.get(), Origin.reachable(live.name(), copy, live));
        }
        if (!line.silent().isEmpty() || !streams.missingRegions().isEmpty()) {
            return new Move.Promote(standby.get(), Origin.unreachable(named, copy));
        }
        return planned
                ? new Move.None(named + " no longer exists, so only an unplanned switch promotes its standby.")
                : new Move.Promote(standby.get(), Origin.deleted(named, copy));
    }

    private static Move bringHome(AccountStreams streams, StreamLine line, boolean republish) {
        if (line.live().isEmpty()) {
            return new Move.None(obstacle(line).orElseThrow());
        }
        Found live = line.live().get();
        if (line.isSwitched()) {
            Found old = line.other(line.home()).orElseThrow();
            return old.info().isStandby() || AccountStreams.isReplaced(old.info())
                    ? new Move.FailBack(StandbyForm.of(old), Optional.of(old), live)
                    : unaware(old, live);
        }
        if (streams.hasLostItsHome(line)) {
            ObjectNode own = StandbyForm.of(live).own().putNull("placement");
            return new Move.FailBack(new StandbyForm(line.name(), streams.homeRegion(), own), Optional.empty(), live);
        }
        Optional<Move> restore = restoreStandby(line, live);
        if (restore.isPresent() && line.standbys().isEmpty()) {
            return restore.get();
        }
        if (!republish || line.sideStreams().isEmpty()) {
            return NOTHING;
        }
        return Republications.obstacle(live.info()).<Move>map(Move.None::new).orElse(new Move.Republish(live));
    }

    /** Why the name can get no standby as things are. */
    static Optional<String> obstacle(StreamLine line) {
        if (line.live().isPresent()) {
            return StandbyRules.exclusion(line.live().get().info());
        }
        if (!line.silent().isEmpty()) {
            String silent = line.silent().getFirst() + " does not answer.";
            return Optional.of(
                    line.superseded().isEmpty() || !line.standbys().isEmpty()
                            ? silent
                            : silent + " " + line.superseded().getFirst().name()
                                    + " is superseded and cannot take over, so wait until that region is back.");
        }
        if (!line.standbys().isEmpty() || line.superseded().isEmpty()) {
            return Optional.of("Only a standby is left of it. Promote that, or delete it.");
        }
        StreamInfo old = line.superseded().getFirst().info();
        return Optional.of(old.name() + " is superseded by " + old.successor()
                + ", which is deleted or was an ordinary mirror. Let " + old.name()
                + " serve again with its action promote, or delete it.");
    }

    static String afterFailover(StreamLine line) {
        return "It has no standby, because " + line.superseded().getFirst().name()
                + " is superseded. Return the account, or mirror it again.";
    }
}
