package io.penstock.controlplane.streams.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.schema.Binding;
import io.penstock.schema.Bundle;
import io.penstock.schema.SchemaException;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/**
 * Brings one stream's bundle in line with the registry. It reads the broker's generation before the database and
 * replaces only that generation, so a slow control plane cannot overwrite the bundle of a faster one.
 */
@ApplicationScoped
class BindingSync {
    private static final Logger LOG = Logger.getLogger(BindingSync.class);
    private static final int MAX_ATTEMPTS = 4;
    private static final int MAX_WITHOUT_STREAM = 500;
    private static final Integer WRONG_GENERATION = OwnError.SCHEMAS_WRONG_GENERATION.code();

    private final Tenancy tenancy;
    private final StreamAccess streams;
    private final JetStream jetStream;
    private final RegistryCounters counters;
    private final BindingRows rows;
    private final Bundles bundles;

    private record Held(SeenStream stream, long generation, JsonNode encoded) {
        Bundle bundle() {
            return encoded.isObject()
                    ? Bundle.decode(encoded.toString().getBytes(StandardCharsets.UTF_8))
                    : Bundle.EMPTY;
        }
    }

    private record Send(long generation, Bundles.Parts parts) {}

    BindingSync(
            Tenancy tenancy,
            StreamAccess streams,
            JetStream jetStream,
            RegistryCounters counters,
            BindingRows rows,
            Bundles bundles) {
        this.tenancy = tenancy;
        this.streams = streams;
        this.jetStream = jetStream;
        this.counters = counters;
        this.rows = rows;
        this.bundles = bundles;
    }

    /** Records a failure in the stream's row instead of throwing it. */
    void reconcile(String orgId, String account, String stream) {
        for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
            try {
                attempt(orgId, account, stream);
                return;
            } catch (ProblemException refused) {
                if (!WRONG_GENERATION.equals(refused.params().get("err_code"))) {
                    failed(orgId, account, stream, refused);
                    return;
                }
            } catch (SchemaException unusable) {
                failed(orgId, account, stream, RegistryError.of("The bindings cannot be used", unusable));
                return;
            }
        }
    }

    private void attempt(String orgId, String account, String stream) {
        long before = tenancy.runAs(
                orgId, _ -> rows.of(account, stream).map(row -> row.generation).orElse(-1L));
        Optional<StreamAccess.Found> found = streams.living(orgId, account, stream);
        if (found.isEmpty()) {
            change(orgId, account, stream, row -> gone(row, before));
            return;
        }
        JetStream api = jetStream.of(found.get().info());
        JsonNode answer = api.call(account, "STREAM.SCHEMAS.GET." + stream, null);
        Held held = new Held(
                new SeenStream(found.get().info()), answer.path("generation").asLong(), answer.path("bundle"));
        Send send = tenancy.runAs(orgId, scope -> plan(scope, account, held)).orElse(null);
        if (send == null) {
            return;
        }
        ObjectNode request = JsonNodeFactory.instance
                .objectNode()
                .put("expected_generation", held.generation())
                .put("generation", send.generation());
        if (!send.parts().bindings().isEmpty()) {
            request.putRawValue(
                    "bundle", new RawValue(new String(send.parts().bundle().encode(), StandardCharsets.UTF_8)));
        }
        api.ensure(account, "STREAM.SCHEMAS.SET." + stream, request);
        change(orgId, account, stream, row -> {
            if (row.state.isUnsent() && held.stream().created().equals(row.streamCreated)) {
                row.appliedRevision = Math.max(row.appliedRevision, send.parts().revision());
                row.enter(row.appliedRevision >= row.wantedRevision ? BindingState.SYNCED : BindingState.PENDING, null);
            }
        });
    }

    /** Another generation means that another control plane has found the stream since. */
    private void gone(BindingEntity row, long generation) {
        if (row.generation != generation) {
            return;
        }
        if (row.names.isEmpty() || row.origin != null || !hasRoomToWait(row)) {
            rows.delete(row);
        } else {
            row.enter(BindingState.NO_STREAM, "There is no such stream. A new one of this name gets these bindings.");
        }
    }

    /** Restored streams bring their bindings past the account's limit, so deleting them could leave any number of rows. */
    private boolean hasRoomToWait(BindingEntity row) {
        return row.state == BindingState.NO_STREAM || rows.withoutStream(row.accountId) < MAX_WITHOUT_STREAM;
    }

    private Optional<Send> plan(Scope scope, String account, Held held) {
        counters.lock(account);
        SeenStream stream = held.stream();
        BindingEntity row = desired(scope, account, held).orElse(null);
        if (row == null) {
            return Optional.empty();
        }
        if (row.origin != null && stream.info().wasPromoted()) {
            rows.of(account, row.origin).ifPresent(former -> former.standby = true);
        }
        row.origin = stream.origin();
        row.standby = stream.info().isMirror();
        if (!stream.created().equals(row.streamCreated)) {
            row.streamCreated = stream.created();
            row.appliedRevision = 0;
        } else if (row.state == BindingState.CONFLICT
                || (row.state == BindingState.SYNCED && held.generation() == row.generation)) {
            return Optional.empty();
        } else if (held.generation() > row.generation) {
            conflict(
                    scope,
                    row,
                    held,
                    "The stream's schemas are newer than the registry, which was restored from a backup.");
            return Optional.empty();
        }
        row.generation = Math.max(row.generation, held.generation()) + 1;
        if (!row.state.isUnsent()) {
            row.enter(BindingState.PENDING, null);
            rows.retryLater(scope, account);
        }
        return Optional.of(new Send(row.generation, bundles.load(account, row.parsed(), Bundles.Change.NONE)));
    }

    /** A mirror takes its origin's bindings. A stream without a row, such as a restored one, keeps those that it has. */
    private Optional<BindingEntity> desired(Scope scope, String account, Held held) {
        SeenStream stream = held.stream();
        Optional<BindingEntity> stored = rows.of(account, stream.name());
        Optional<BindingEntity> own = stored.filter(row -> !isLeftOver(row, stream));
        Optional<List<Binding>> followed = Optional.ofNullable(stream.origin())
                .flatMap(origin -> rows.of(account, origin))
                .map(BindingEntity::parsed);
        if (own.isPresent()
                && followed.filter(bindings -> !bindings.equals(own.get().parsed()))
                        .isEmpty()) {
            return own;
        }
        Bundle present = own.isPresent() ? Bundle.EMPTY : held.bundle();
        List<Binding> bindings = followed.orElse(present.bindings());
        if (own.isEmpty() && bindings.isEmpty() && present.bindings().isEmpty()) {
            stored.ifPresent(rows::delete);
            return Optional.empty();
        }
        BindingEntity row = rows.put(scope, account, stream.name(), bindings, counters.advance(scope, account));
        if (!bundles.isKnown(account, present)) {
            conflict(
                    scope,
                    row,
                    held,
                    "The stream has versions that the registry lacks, because one of them was restored.");
        }
        return Optional.of(row);
    }

    /** Whether the row only records that an earlier stream of this name was unbound. */
    private static boolean isLeftOver(BindingEntity row, SeenStream stream) {
        return row.names.isEmpty()
                && row.state == BindingState.SYNCED
                && !stream.created().equals(row.streamCreated);
    }

    private void conflict(Scope scope, BindingEntity row, Held held, String cause) {
        LOG.warnf("the schemas of stream %s are left as they are: %s", row.id, cause);
        row.streamCreated = held.stream().created();
        row.enter(
                BindingState.CONFLICT,
                cause
                        + " It keeps them and gets no new versions. Import the versions that you need, then save the bindings again.");
        counters.advance(scope, row.accountId);
        counters.skipIds(
                row.accountId, held.bundle().schemas().keySet().stream().reduce(0, Math::max));
    }

    private void failed(String orgId, String account, String stream, ProblemException cause) {
        change(orgId, account, stream, row -> {
            if (row.state.isUnsent()) {
                row.enter(cause.code().retryable() ? BindingState.PENDING : BindingState.FAILED, cause.getMessage());
            }
        });
    }

    private void change(String orgId, String account, String stream, Consumer<BindingEntity> edit) {
        tenancy.runAs(orgId, _ -> {
            counters.lock(account);
            rows.of(account, stream).ifPresent(edit);
            return null;
        });
    }
}
