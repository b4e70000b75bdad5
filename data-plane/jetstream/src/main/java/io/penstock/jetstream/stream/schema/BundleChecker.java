package io.penstock.jetstream.stream.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.jetstream.SchemaStatus.State;
import io.penstock.schema.Binding;
import io.penstock.schema.Bundle;
import io.penstock.schema.SchemaException;
import io.penstock.schema.Verdict;
import io.penstock.schema.check.CompiledBundle;
import io.penstock.schema.check.MessageCheck;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compiles one bundle, charges it to its account and checks messages against it. Compiling and checking run on the
 * account's schema thread; the other methods on any thread.
 */
public final class BundleChecker {
    private static final Logger LOG = LoggerFactory.getLogger(BundleChecker.class);

    /** A message that has waited this long for a compiled bundle's thread is not checked any more. */
    private static final long MAX_WAIT_NANOS = 10_000_000_000L;

    private static final long RETRY_NANOS = 5_000_000_000L;

    /** The heap of a decoded bundle for each of its bytes. */
    private static final int DECODED_FACTOR = 2;

    private final AccountContext account;
    private final byte[] encoded;

    /** Null until it is decoded. */
    private Bundle bundle;

    private CompiledBundle.Compiler compiler;
    private CompiledBundle compiled;
    private long finishedAt;

    private volatile State state = State.IDLE;
    private volatile ApiError failure;

    /** Guarded by this, as {@link #closed}. */
    private long chargedBytes;

    private boolean closed;

    BundleChecker(AccountContext account, byte[] encoded) {
        this.account = account;
        this.encoded = encoded;
    }

    /**
     * Returns a bundle as a stream stores it, or no bytes if it is absent or has no bindings.
     *
     * @throws JsException if it is not a bundle
     */
    public static byte[] normalise(JsonNode json) {
        if (json.isMissingNode() || json.isNull()) {
            return Headers.NONE;
        }
        try {
            Bundle bundle = Bundle.decode(json.toString().getBytes(StandardCharsets.UTF_8));
            return bundle.bindings().isEmpty() ? Headers.NONE : bundle.encode();
        } catch (SchemaException e) {
            throw invalid(e.getMessage());
        }
    }

    static JsException invalid(String reason) {
        return OwnError.SCHEMAS_INVALID.raise("invalid schemas: " + reason);
    }

    /** Compiles until the deadline; returns whether compiling has ended, with or without success. */
    boolean compile(long deadline) {
        if (state == State.READY || (state == State.FAILED && now() - finishedAt < RETRY_NANOS)) {
            return true;
        }
        state = State.COMPILING;
        try {
            do {
                compileStep();
            } while (state == State.COMPILING && now() < deadline);
        } catch (SchemaException e) {
            fail(invalid(e.getMessage()).error());
        } catch (JsException e) {
            fail(e.error());
        } catch (RuntimeException | StackOverflowError | LinkageError e) {
            LOG.error("compiling schemas of account {} failed", account.name(), e);
            fail(invalid("internal error, see the server's log").error());
        }
        finishedAt = now();
        return state != State.COMPILING;
    }

    private void compileStep() {
        if (bundle == null) {
            grow(decodedBytes());
            bundle = Bundle.decode(encoded);
        } else if (compiler == null) {
            compiler = new CompiledBundle.Compiler(bundle);
        } else {
            boolean more = compiler.compileNext();
            grow(compiler.memoryBytes());
            if (!more) {
                compiled = compiler.result();
                compiler = null;
                failure = null;
                state = State.READY;
            }
        }
    }

    private long decodedBytes() {
        return (long) DECODED_FACTOR * encoded.length;
    }

    private void fail(ApiError error) {
        compiler = null;
        charge(bundle == null ? 0 : decodedBytes());
        failure = error;
        state = State.FAILED;
    }

    /** Call only after {@link #compile} has returned true. */
    Outcome check(GatedPublish message, long now) {
        if (bundle == null) {
            // Without the bindings, any subject may be in mode reject.
            return unavailable(true, "", "", failure.description());
        }
        Binding binding = bundle.bindingFor(Subjects.toUtf8(message.subject()));
        if (binding == null || binding.mode() == Binding.Mode.OFF) {
            return Outcome.Passed.UNCHECKED;
        }
        if (compiled == null) {
            return unavailable(binding, failure.description());
        }
        long waitsSince = Math.max(message.arrival(), finishedAt);
        Outcome overdue = overdue(binding, now - waitsSince);
        if (overdue != null) {
            return overdue;
        }
        byte[] record = message.record();
        int payload = message.payloadOffset();
        if (payload == record.length
                && binding.takesTombstone(
                        Headers.value(record, message.headersOffset(), payload, Binding.TOMBSTONE_HEADER))) {
            return Outcome.Passed.UNCHECKED;
        }
        String id = Headers.value(record, message.headersOffset(), payload, Binding.ID_HEADER);
        try {
            MessageCheck check = compiled.check(binding, id, record, payload, record.length - payload);
            Verdict verdict = check.nextTurn();
            return verdict == null
                    ? new Outcome.Unfinished(new LongCheck(account, binding, check, waitsSince))
                    : outcome(binding, verdict);
        } catch (RuntimeException | StackOverflowError | LinkageError e) {
            return crashed(binding, e);
        }
    }

    /** Returns null if a message that has waited so long may still be checked. */
    static Outcome overdue(Binding binding, long waitedNanos) {
        return waitedNanos > MAX_WAIT_NANOS
                ? unavailable(binding, "the account publishes faster than its messages can be checked")
                : null;
    }

    static Outcome crashed(Binding binding, Throwable cause) {
        // The exception's message may quote the payload.
        return unavailable(binding, "the check failed with " + cause.getClass().getSimpleName());
    }

    static Outcome outcome(Binding binding, Verdict verdict) {
        if (!(verdict instanceof Verdict.Invalid invalid)) {
            return Outcome.Passed.VALID;
        }
        OwnError error = switch (invalid.cause()) {
            case VIOLATION -> OwnError.SCHEMA_VIOLATION;
            case UNKNOWN_ID -> OwnError.SCHEMA_UNKNOWN_ID;
            case TOO_COSTLY -> OwnError.SCHEMA_TOO_COSTLY;
        };
        return new Outcome.Failed(
                error.of(invalid.description()),
                binding.mode() == Binding.Mode.REJECT,
                binding.filter(),
                invalid.schema(),
                invalid.version(),
                invalid.path(),
                invalid.rule());
    }

    static Outcome unavailable(Binding binding, String reason) {
        return unavailable(binding.mode() == Binding.Mode.REJECT, binding.filter(), binding.schema(), reason);
    }

    private static Outcome unavailable(boolean rejects, String filter, String schema, String reason) {
        ApiError error = OwnError.SCHEMA_UNAVAILABLE.of("schema check unavailable: " + reason);
        return new Outcome.Failed(error, rejects, filter, schema, 0, "", reason);
    }

    private synchronized void grow(long totalBytes) {
        ApiError refusal = account.memoryRefusal(totalBytes - chargedBytes);
        if (refusal != null) {
            throw new JsException(refusal);
        }
        charge(totalBytes);
    }

    private synchronized void charge(long totalBytes) {
        if (!closed) {
            account.shared().memory().charge(totalBytes - chargedBytes);
            chargedBytes = totalBytes;
        }
    }

    /** Gives the memory back to the account. */
    synchronized void close() {
        charge(0);
        closed = true;
    }

    private long now() {
        return account.loopContext().loop().steady();
    }

    byte[] encoded() {
        return encoded;
    }

    State state() {
        return state;
    }

    /** Why compiling failed, or null. */
    ApiError failure() {
        return failure;
    }
}
