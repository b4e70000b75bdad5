package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.ResponseTypes;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.schema.StoredSchemas;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.jetstream.stream.schema.SchemaChange;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.OwnError;
import java.nio.charset.StandardCharsets;

/** Answers {@code STREAM.SCHEMAS.GET} and {@code SET}. Both count as sliced requests, which bounds how many are under way. */
public final class SchemaRequests {
    private static final String TYPE = ResponseTypes.STREAM_SCHEMAS;

    private SchemaRequests() {}

    public static void get(ApiCall call, String name) {
        Calls.expectEmpty(call);
        StreamLeader stream = Calls.currentStream(call, name);
        StoredSchemas schemas = stream.machine().features().schemas();
        ObjectNode fields = JetStreamJson.object().put("generation", schemas.generation());
        byte[] bundle = schemas.bundle();
        call.account().requests().began();
        stream.group().loopContext().background(() -> encode(fields, bundle), (answer, failure) -> {
            call.account().requests().ended();
            if (failure == null) {
                Responder.encoded(call, answer);
            } else {
                Responder.failed(call, TYPE, failure);
            }
        });
    }

    private static byte[] encode(ObjectNode fields, byte[] bundle) {
        if (bundle.length > 0) {
            fields.putRawValue("bundle", new RawValue(new String(bundle, StandardCharsets.UTF_8)));
        }
        return Responder.encode(TYPE, fields);
    }

    public static void set(ApiCall call, String name) {
        StreamLeader stream = Calls.stream(call, name);
        if (call.account().limits().managed() && !call.management()) {
            throw OwnError.SCHEMAS_MANAGED.raise(
                    "set this account's schema bindings in the console, the REST API or Terraform");
        }
        SchemaChange change = new SchemaChange(stream.account());
        call.account().requests().began();
        change.prepare(call.body(), stream.machine(), new Setting(call, stream, change)::prepared);
    }

    /** Takes a prepared change through the log. */
    private record Setting(ApiCall call, StreamLeader stream, SchemaChange change) implements Waiter {
        void prepared(RuntimeException failure) {
            if (failure != null) {
                end();
                Responder.failed(call, TYPE, failure);
            } else if (Calls.stillLed(call, TYPE, stream)) {
                stream.group().propose(RecordType.SCHEMAS, stream.id(), change.record(), this);
            } else {
                end();
            }
        }

        @Override
        public void applied(ApplyResult result) {
            if (result instanceof ApplyResult.Refused refused) {
                Responder.refused(call, TYPE, refused);
            } else if (result == ApplyResult.Status.DONE) {
                change.handTo(stream.schemaGate());
                Responder.ok(call, TYPE, JetStreamJson.object().put("generation", change.generation()));
            }
            end();
        }

        @Override
        public void moving() {
            end();
            call.skip();
        }

        @Override
        public void notProposed(Throwable cause) {
            moving();
        }

        @Override
        public void unknown(Throwable cause) {
            end();
        }

        private void end() {
            change.close();
            call.account().requests().ended();
        }
    }
}
