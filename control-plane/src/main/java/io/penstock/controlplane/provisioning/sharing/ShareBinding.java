package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.streams.stream.StreamNames;
import io.penstock.controlplane.streams.stream.StreamRemoved;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.text.StreamBirth;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jboss.logging.Logger;

/**
 * Notes whether the stream of each share still exists. The broker refuses another stream by itself, so this only decides the state
 * that people see, and a restored backup takes it back. It also finds the stream of each share that 0.6.0 made by name.
 */
@ApplicationScoped
public class ShareBinding implements DueHandler {
    private static final Logger LOG = Logger.getLogger(ShareBinding.class);

    /** How far the broker's clock may be ahead of the control plane's. */
    private static final Duration CLOCK_SKEW = Duration.ofSeconds(1);

    private final Tenancy tenancy;
    private final Locator locator;
    private final StreamShareRepository shares;
    private final StreamNames names;
    private final JetStream jetStream;
    private final AccountTouch accountTouch;
    private final Audit audit;

    ShareBinding(
            Tenancy tenancy,
            Locator locator,
            StreamShareRepository shares,
            StreamNames names,
            JetStream jetStream,
            AccountTouch accountTouch,
            Audit audit) {
        this.tenancy = tenancy;
        this.locator = locator;
        this.shares = shares;
        this.names = names;
        this.jetStream = jetStream;
        this.accountTouch = accountTouch;
        this.audit = audit;
    }

    /** A migration queues this task for each share. */
    @Override
    public String kind() {
        return "stream_share.bind";
    }

    @Override
    public void run(DueTasks.Task task) {
        sharesOf(task.orgId(), task.accountId(), share -> share.id.equals(task.ref()))
                .forEach(this::check);
    }

    void removed(@Observes StreamRemoved event) {
        try {
            tenancy.worker(() -> locator.organizationOfAccount(event.account()))
                    .ifPresent(org -> sharesOf(org, event.account(), share -> share.stream.equals(event.stream()))
                            .forEach(this::check));
        } catch (RuntimeException failed) {
            LOG.warnf("the shares of %s are checked at its next sample: %s", event.account(), failed.toString());
        }
    }

    /**
     * Checks the shares that disagree with a list of the account's streams. Logs a failure instead of throwing it.
     *
     * @param complete whether a stream that the list lacks is likely to be gone
     */
    public void follow(String org, String account, List<StreamInfo> streams, boolean complete) {
        try {
            List<StreamShareEntity> all = sharesOf(org, account, _ -> true);
            Map<String, StreamInfo> byName = new HashMap<>();
            if (!all.isEmpty()) {
                streams.forEach(info -> byName.put(info.name(), info));
                streams.stream()
                        .filter(info -> !info.isSuperseded())
                        .forEach(info -> info.formerNames().forEach(name -> byName.put(name, info)));
            }
            for (StreamShareEntity share : all) {
                StreamInfo listed = byName.get(share.stream);
                if ((listed != null || complete)
                        && !Bound.of(share, Optional.ofNullable(listed)).isIn(share)) {
                    check(share);
                }
            }
        } catch (RuntimeException failed) {
            LOG.warnf("the shares of %s are checked at its next sample: %s", account, failed.toString());
        }
    }

    private List<StreamShareEntity> sharesOf(String org, String account, Predicate<StreamShareEntity> wanted) {
        return tenancy.runAs(
                org,
                _ -> shares.list("accountId", account).stream().filter(wanted).toList());
    }

    /** Asks the broker after the row was read, so that an old answer cannot undo a newer change. */
    private void check(StreamShareEntity share) {
        String name = names.live(share.accountId, share.stream);
        Bound bound = Bound.of(share, JetStream.ifThere(() -> jetStream.stream(share.accountId, name)));
        if (bound.isIn(share)) {
            return;
        }
        tenancy.runAs(share.orgId, scope -> {
            if (share.streamBirth == null) {
                accountTouch.touch(share.orgId, share.accountId);
            }
            if (shares.bind(share, bound.birth(), bound.gone()) && bound.gone() != share.streamGone) {
                audit.success(
                        scope,
                        bound.gone() ? "stream_share.ended" : "stream_share.carried_over",
                        StreamShareResource.PATH + share.id,
                        Map.of("name", share.stream, "target", share.targetPublicKey));
            }
            return null;
        });
    }

    /** What a share's row should say, given the stream that has its name. */
    private record Bound(String birth, boolean gone) {
        static Bound of(StreamShareEntity share, Optional<StreamInfo> stream) {
            if (share.streamBirth != null) {
                return new Bound(
                        share.streamBirth,
                        stream.filter(info -> info.hasBirth(share.streamBirth)).isEmpty());
            }
            return stream.filter(info -> wasGiven(share, info))
                    .map(info -> new Bound(info.birth(), false))
                    .orElse(new Bound(null, true));
        }

        /**
         * Another organisation keeps only a stream that is older than its share. Within the organisation, the share keeps the
         * stream that it has at the upgrade. A promotion by 0.5 noted no birth, and proves nothing.
         */
        private static boolean wasGiven(StreamShareEntity share, StreamInfo stream) {
            boolean unknownAge =
                    !stream.formerNames().isEmpty() && !stream.metadata().has(StreamBirth.LINE_KEY);
            return Long.parseLong(stream.birth()) <= GoTime.nanos(share.createdAt.plus(CLOCK_SKEW))
                    || (!share.streamGone && (share.targetAccountId != null || unknownAge));
        }

        boolean isIn(StreamShareEntity share) {
            return Objects.equals(birth, share.streamBirth) && gone == share.streamGone;
        }
    }
}
