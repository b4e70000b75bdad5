package io.penstock.jetstream.stream.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.schema.StoredSchemas;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.schema.Bundle;
import java.util.Set;
import java.util.function.Consumer;

/** A request to replace a stream's schemas. A schema thread reads and compiles it; then it belongs to the loop. */
public final class SchemaChange {
    private static final int MAX_BODY_BYTES = Bundle.MAX_BYTES + 1024;

    /** The highest number that a backup can state. */
    private static final long MAX_GENERATION = Long.MAX_VALUE / 2;

    private static final Set<String> FIELDS = Set.of("expected_generation", "generation", "bundle");

    private final AccountContext account;
    private long generation;
    private byte[] record;

    /** Null if the request unbinds the stream, and once a gate has it. */
    private BundleChecker checker;

    public SchemaChange(AccountContext account) {
        this.account = account;
    }

    /** @param done runs on the loop, with null or the reason for a refusal */
    public void prepare(byte[] body, StreamMachine stream, Consumer<RuntimeException> done) {
        StreamConfig config = stream.config();
        // A bound stream that allowed schedules later must still get new versions. Its gate refuses the schedules.
        boolean bindable = !config.allowMsgCounter()
                && (!config.allowMsgSchedules() || stream.features().schemas().bundle().length > 0);
        account.onSchemaThread(deadline -> {
            try {
                if (record == null) {
                    read(body, bindable);
                    return true;
                }
                if (checker != null && !checker.compile(deadline)) {
                    return true;
                }
                if (checker != null && checker.failure() != null) {
                    throw new JsException(checker.failure());
                }
                account.loopContext().loop().execute(() -> done.accept(null));
            } catch (RuntimeException e) {
                account.loopContext().loop().execute(() -> done.accept(e));
            }
            return false;
        });
    }

    private void read(byte[] body, boolean bindable) {
        if (body.length > MAX_BODY_BYTES) {
            throw BundleChecker.invalid("a bundle may have " + Bundle.MAX_BYTES / 1024 + " KiB");
        }
        JsonNode request;
        try {
            request = JetStreamJson.read(body, JsonNode.class, false);
        } catch (InvalidJsonException e) {
            throw JsError.INVALID_JSON.raise(e.getMessage());
        }
        // A misspelt "bundle" must not unbind the stream.
        if (!request.properties().stream().allMatch(field -> FIELDS.contains(field.getKey()))) {
            throw BundleChecker.invalid("the request may only have expected_generation, generation and bundle");
        }
        generation = number(request, "generation", 1);
        long expected = request.hasNonNull("expected_generation")
                ? number(request, "expected_generation", 0)
                : StoredSchemas.ANY_GENERATION;
        byte[] bundle = BundleChecker.normalise(request.path("bundle"));
        if (bundle.length > 0 && !bindable) {
            throw BundleChecker.invalid("a stream with counters or schedules cannot have bindings");
        }
        checker = bundle.length == 0 ? null : new BundleChecker(account, bundle);
        record = StoredSchemas.change(expected, generation, bundle);
    }

    private static long number(JsonNode request, String field, long least) {
        JsonNode value = request.path(field);
        if (!value.isIntegralNumber()
                || !value.canConvertToLong()
                || value.asLong() < least
                || value.asLong() > MAX_GENERATION) {
            throw BundleChecker.invalid(field + " must be a whole number from " + least + " to " + MAX_GENERATION);
        }
        return value.asLong();
    }

    public long generation() {
        return generation;
    }

    /** The body of the log record. */
    public byte[] record() {
        return record;
    }

    /** Saves the gate from compiling the applied bundle again. */
    public void handTo(SchemaGate gate) {
        if (checker != null && gate != null && gate.adopt(checker)) {
            checker = null;
        }
    }

    /** Frees the compiled bundle unless a gate has taken it. */
    public void close() {
        if (checker != null) {
            checker.close();
        }
    }
}
