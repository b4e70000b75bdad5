package io.penstock.controlplane.streams.stream;

import io.penstock.controlplane.platform.web.Answer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ConfigCodec;
import io.penstock.controlplane.clients.broker.StreamPlace;
import io.penstock.controlplane.clients.broker.Views;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.clients.command.DryRuns;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.Listing;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;
import org.jboss.resteasy.reactive.RestResponse.ResponseBuilder;

/** What key-value and object buckets have in common: each is a stream of a certain form, made, changed and deleted as one. */
@ApplicationScoped
public class Buckets {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final StreamAccess access;
    private final Streams streams;
    private final Removals removals;
    private final ObjectMapper json;
    private final Paging paging;
    private final Idempotency idempotency;

    Buckets(
            StreamAccess access,
            Streams streams,
            Removals removals,
            ObjectMapper json,
            Paging paging,
            Idempotency idempotency) {
        this.access = access;
        this.streams = streams;
        this.removals = removals;
        this.json = json;
        this.paging = paging;
        this.idempotency = idempotency;
    }

    /** How a bucket of a kind is written as a stream and shown again. Pure. */
    public interface Form {
        StreamKind kind();

        ConfigCodec codec();

        /** The whole stream of a new bucket; durations in nanoseconds, unset fields left out. */
        ObjectNode stream(String name, ObjectNode settings);

        /** The stream's part of a change; null takes a field back to its default. */
        ObjectNode patch(JsonNode current, ObjectNode settings);

        /** The bucket's own fields, in the broker's units. */
        ObjectNode settings(JsonNode config);

        /** Counts that go with it. */
        void describe(JsonNode info, ObjectNode shown);
    }

    public Paging.Page<ObjectNode> list(
            String account, Form form, Permission permission, boolean allowStale, UriInfo uri) {
        StreamAccess.Listed listed = access.listed(account, null, form.kind(), permission, allowStale);
        return Listing.page(
                        paging,
                        uri,
                        listed.found().stream().map(found -> view(form, found)).toList())
                .without(listed.missingRegions());
    }

    public RestResponse<ObjectNode> create(
            String account,
            Form form,
            Permission permission,
            boolean dryRun,
            boolean replaceDeleted,
            Body<ObjectNode> body) {
        ObjectNode given = body.object();
        Boolean protection = StreamForms.takeProtection(given);
        ObjectNode settings = ConfigCodec.merge(NODES.objectNode(), form.codec().toBroker(given));
        String name = settings.path("name").asText();
        if (!name.matches(Names.BUCKET)) {
            throw ProblemException.invalidField(
                    ErrorCode.VALIDATION_FAILED, "name", "pattern", "1 to 251 letters, digits, _ and -");
        }
        StreamAccess.Ground ground = access.ground(account, form.kind().stream(name), permission);
        Streams.Wish wish = new Streams.Wish(
                form.kind(),
                StreamForms.withDefaults(form.stream(name, settings), ground.replicas()),
                protection == null ? ground.protects() : protection,
                replaceDeleted);
        if (dryRun) {
            return DryRuns.answer(changed(NODES.objectNode(), view(form, streams.tryCreate(account, ground, wish))));
        }
        return idempotency.onceResuming(body.bytes(), earlier -> {
            ObjectNode made = view(form, streams.create(account, ground, wish.after(earlier)));
            return Answer.created(
                    made, made.path("etag").asText(), form.kind().path(account, wish.name()));
        });
    }

    public RestResponse<ObjectNode> get(String account, String bucket, Form form, Permission permission) {
        return answer(show(account, bucket, form, permission));
    }

    public ObjectNode show(String account, String bucket, Form form, Permission permission) {
        return view(form, find(account, bucket, form, permission));
    }

    public RestResponse<ObjectNode> update(
            String account,
            String bucket,
            Form form,
            Permission permission,
            String ifMatch,
            boolean dryRun,
            Body<ObjectNode> body) {
        ObjectNode given = body.object();
        Boolean protection = StreamForms.takeProtection(given);
        refuseName(given);
        ObjectNode settings = form.codec().toBroker(given);
        StreamAccess.Found current = find(account, bucket, form, permission);
        ObjectNode before = view(form, current);
        Etags.require(ifMatch, before.path("etag").asText());
        ObjectNode patch = form.patch(current.info().path("config"), settings);
        ObjectNode config = streams.edited(current, patch, protection, permission);
        if (dryRun) {
            StreamAccess.Found after = streams.tryUpdate(current, config);
            ObjectNode out = json.valueToTree(changed(before, view(form, after)));
            out.set("impact", removals.impact(current, after.info().path("config")));
            return DryRuns.answer(out);
        }
        return answer(view(form, streams.update(current, form.kind(), config)));
    }

    public RestResponse<Object> delete(
            String account,
            String bucket,
            Form form,
            Permission permission,
            String ifMatch,
            boolean dryRun,
            boolean permanent) {
        StreamAccess.Found current;
        try {
            current = find(account, bucket, form, permission);
        } catch (ProblemException gone) {
            if (!permanent || gone.code() != ErrorCode.DELETED_RECOVERABLE) {
                throw gone;
            }
            StreamRecord deleted = access.deleted(account, form.kind().stream(bucket), permission);
            if (dryRun) {
                return DryRuns.answer(DryRun.action(affected(streams.remains(deleted))));
            }
            streams.purge(deleted);
            return RestResponse.noContent();
        }
        Etags.require(ifMatch, current.etag());
        if (dryRun) {
            Instant until = streams.restorableUntil(current, permanent);
            return DryRuns.answer(new DryRun(true, NODES.arrayNode(), affected(current.info()), List.of(), until));
        }
        streams.delete(current, form.kind(), permanent);
        return RestResponse.noContent();
    }

    public RestResponse<ObjectNode> restore(
            String account, String bucket, Form form, Permission permission, boolean dryRun, Body<Void> body) {
        body.requireEmpty();
        String stream = form.kind().stream(bucket);
        if (dryRun) {
            streams.tryRestore(access.deleted(account, stream, permission));
            return DryRuns.answer(DryRun.action(Map.of()));
        }
        return idempotency.onceResuming(body.bytes(), earlier -> {
            ObjectNode back = view(form, streams.restoreAgain(account, stream, permission, earlier));
            return new Answer<>(200, back, back, back.path("etag").asText(), null);
        });
    }

    public StreamAccess.Found find(String account, String bucket, Form form, Permission permission) {
        return access.find(account, form.kind().stream(bucket), permission);
    }

    private static void refuseName(ObjectNode patch) {
        if (patch.has("name")) {
            throw ProblemException.invalidField(
                    ErrorCode.IMMUTABLE_FIELD, "name", "immutable", "it cannot be changed after creation");
        }
    }

    private static ObjectNode view(Form form, StreamAccess.Found found) {
        JsonNode info = found.info();
        ObjectNode out = NODES.objectNode();
        out.put("account_id", found.account());
        out.put("name", form.kind().name(found.name()));
        out.put("stream_name", found.name());
        out.setAll(form.codec().toApi(form.settings(info.path("config"))));
        out.put("deletion_protection", found.deletionProtection());
        form.describe(info, out);
        out.put("bytes", info.at("/state/bytes").asLong());
        out.set("created_at", Views.time(info.path("created")));
        out.set("cluster", Views.cluster(info.get("cluster")));
        out.put("region", StreamPlace.region(info).orElse(null));
        out.put("etag", found.etag());
        return out;
    }

    private static Map<String, Object> affected(JsonNode info) {
        return Map.of(
                "messages", info.at("/state/messages").asText("0"),
                "bytes", info.at("/state/bytes").asLong(),
                "consumers", info.at("/state/consumer_count").asLong());
    }

    private static DryRun changed(ObjectNode before, ObjectNode after) {
        before.remove("etag");
        after.remove(List.of("etag", "created_at", "cluster", "region", "bytes", "values"));
        before.remove(List.of("created_at", "cluster", "region", "bytes", "values"));
        return new DryRun(true, Views.changes(before, after), Map.of(), List.of(), null);
    }

    public static RestResponse<ObjectNode> answer(ObjectNode shown) {
        return ResponseBuilder.ok(shown)
                .header("ETag", shown.path("etag").asText())
                .build();
    }
}
