package io.penstock.controlplane.delivery.deadletter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.ConsumerMetadata;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.delivery.consumer.Consumers;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.streams.stream.Publishing;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.streams.stream.StreamSetup;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Objects;
import java.util.Optional;

/** Sets dead letters up for a consumer. Each step first looks whether it is done, so a failed run can be repeated. */
@ApplicationScoped
class DeadLetterSetups {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final long DEFAULT_DELIVERIES = 5;

    private final DeadLetterPlaces places;
    private final Consumers consumers;
    private final StreamAccess access;
    private final StreamSetup streams;
    private final JetStream jetStream;
    private final AccountAccess accounts;
    private final Regions regions;

    DeadLetterSetups(
            DeadLetterPlaces places,
            Consumers consumers,
            StreamAccess access,
            StreamSetup streams,
            JetStream jetStream,
            AccountAccess accounts,
            Regions regions) {
        this.places = places;
        this.consumers = consumers;
        this.access = access;
        this.streams = streams;
        this.jetStream = jetStream;
        this.accounts = accounts;
        this.regions = regions;
    }

    private record Target(String stream, boolean created) {}

    DeadLetterActionResource.DeadLetterSetupResult run(
            String account, ConsumerInfo consumer, DeadLetterActionResource.DeadLetterSetup form, boolean dryRun) {
        String origin = consumer.stream();
        DeadLetterDefaults defaults = defaults(account, origin);
        String subject = Optional.ofNullable(form.subject())
                .or(consumer::deadLetterSubject)
                .orElseGet(() -> defaults.prefix() + origin + "." + consumer.name());
        Publishing.requireLiteral("subject", subject);
        ObjectNode patch = NODES.objectNode()
                .put(ConsumerMetadata.DEAD_LETTER_SUBJECT, subject)
                .put("max_deliver", form.maxDeliver() == null ? deliveries(consumer.config()) : form.maxDeliver());
        // The broker checks the consumer first, so that a refusal leaves no stream behind.
        JsonNode planned = consumers.tryUpdate(account, consumer, patch).path("consumer");
        Target target = target(account, origin, defaults, subject, form, dryRun);
        return new DeadLetterActionResource.DeadLetterSetupResult(
                subject,
                target.stream(),
                target.created(),
                dryRun ? planned : consumers.update(account, consumer, patch));
    }

    private DeadLetterDefaults defaults(String account, String origin) {
        if (!regions.several()) {
            return DeadLetterDefaults.PLAIN;
        }
        String home = accounts.require(
                account, (_, row) -> regions.home(row.homeRegion).name());
        return DeadLetterDefaults.of(
                regionOf(account, origin).orElse(home), home, () -> plainIsElsewhere(account, home));
    }

    /** A stream that cannot be reached may be in a former home that is lost. The region's own names are safe then. */
    private boolean plainIsElsewhere(String account, String home) {
        try {
            return !regionOf(account, DeadLetterDefaults.PLAIN.stream())
                    .orElse(home)
                    .equals(home);
        } catch (ProblemException refused) {
            if (refused.code() == ErrorCode.UNAVAILABLE) {
                return true;
            }
            throw refused;
        }
    }

    private Optional<String> regionOf(String account, String stream) {
        return JetStream.ifThere(() -> jetStream.streamAsKnown(account, stream)).flatMap(StreamInfo::region);
    }

    private static long deliveries(JsonNode config) {
        long set = config.path("max_deliver").asLong();
        return set > 0
                ? set
                : Math.max(DEFAULT_DELIVERIES, config.path("backoff").size() + 1L);
    }

    private Target target(
            String account,
            String origin,
            DeadLetterDefaults defaults,
            String subject,
            DeadLetterActionResource.DeadLetterSetup form,
            boolean dryRun) {
        String holder =
                places.holder(account, subject).map(StreamAccess.Found::name).orElse(null);
        String name = Objects.requireNonNullElse(
                form.deadLetterStream(), Objects.requireNonNullElse(holder, defaults.stream()));
        if (!Names.isBrokerName(name)) {
            throw invalid(Names.BROKER_RULE);
        }
        if (name.equals(origin)) {
            throw invalid("a consumer's dead letters cannot go into its own stream; choose another stream and subject");
        }
        if (holder != null) {
            if (!holder.equals(name)) {
                throw invalid("the subject " + subject + " belongs to the stream " + holder);
            }
            return new Target(holder, false);
        }
        Optional<StreamAccess.Found> there =
                JetStream.ifThere(() -> access.find(account, name, Permission.STREAMS_WRITE));
        if (there.isEmpty()) {
            streams.create(
                    account,
                    StreamKind.STREAM,
                    config(account, origin, defaults, name, subject, form.maxBytes()),
                    dryRun,
                    Optional.empty());
            return new Target(name, true);
        }
        if (form.deadLetterStream() == null && !there.get().info().metadata().has(DeadLetterPlaces.MARK)) {
            throw invalid("the stream " + name
                    + " was made for something else; name it to use it all the same, or name another");
        }
        streams.addSubject(account, name, subject, dryRun);
        return new Target(name, false);
    }

    /** A stream that drops nothing: when it is full, dead letters wait at their consumer. */
    private ObjectNode config(
            String account, String origin, DeadLetterDefaults defaults, String name, String subject, Long maxBytes) {
        String all = defaults.prefix() + ">";
        boolean takesAll = name.equals(defaults.stream())
                && subject.startsWith(defaults.prefix())
                && jetStream.streamNames(account, all).isEmpty();
        ObjectNode config = NODES.objectNode()
                .put("name", name)
                .put("description", "Dead letters")
                .put("discard", "new")
                .put("max_bytes", Objects.requireNonNullElse(maxBytes, -1L));
        config.putArray("subjects").add(takesAll ? all : subject);
        config.putObject("metadata").put(DeadLetterPlaces.MARK, "true");
        if (defaults.region() != null) {
            config.putObject("placement").put("cluster", defaults.region());
        }
        int replicas = jetStream.stream(account, origin).replicas();
        return replicas > 1 ? config.put("num_replicas", replicas) : config;
    }

    private static ProblemException invalid(String reason) {
        return ProblemException.invalid("dead_letter_stream", reason);
    }
}
