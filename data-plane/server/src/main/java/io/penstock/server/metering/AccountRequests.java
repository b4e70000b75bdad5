package io.penstock.server.metering;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.broker.Account;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.InternalClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Sends requests through a client inside the server. Owned by the metering thread, which it blocks. */
final class AccountRequests implements Requests {
    private final ObjectMapper json = new ObjectMapper();
    private final Supplier<CompletionStage<Account>> lookup;
    private final String inbox;

    /** By reply subject; event loops complete them. */
    private final Map<String, CompletableFuture<byte[]>> open = new ConcurrentHashMap<>();

    private Account account;
    private InternalClient client;
    private long requests;

    /** @param lookup finds the metering account, whose claims may reach this node only after its start */
    AccountRequests(Supplier<CompletionStage<Account>> lookup, String boot) {
        this.lookup = lookup;
        this.inbox = "_METERING." + boot + ".";
    }

    @Override
    public JsonNode ask(String subject, byte[] headers, byte[] payload, Duration timeout) throws StreamException {
        connect(await(lookup.get().toCompletableFuture(), timeout, "the metering account"));
        String reply = inbox + requests++;
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        open.put(reply, answer);
        try {
            boolean heard = client.publish(Authority.COMMAND, subject, reply, headers, payload);
            client.flush();
            if (!heard) {
                throw new StreamException("no responders for " + subject);
            }
            return read(subject, await(answer, timeout, subject));
        } finally {
            open.remove(reply);
        }
    }

    /** An account that was removed and loaded again is another object. */
    private void connect(Account found) {
        if (!found.equals(account)) {
            account = found;
            client = found.internalClient(ConnectionKind.ACCOUNT);
            var _ = client.subscribe(inbox + "*", this::answered);
        }
    }

    private void answered(InboundMessage message) {
        CompletableFuture<byte[]> answer = open.get(message.subject());
        if (answer != null) {
            byte[] payload = new byte[message.payloadLength()];
            message.copyPayload(payload, 0);
            answer.complete(payload);
        }
    }

    private JsonNode read(String subject, byte[] payload) throws StreamException {
        JsonNode answer;
        try {
            answer = json.readTree(payload);
        } catch (IOException e) {
            throw new StreamException("the answer to " + subject + " is not JSON");
        }
        if (!answer.isObject()) {
            throw new StreamException("JetStream is not available for " + subject);
        }
        JsonNode error = answer.get("error");
        if (error != null) {
            throw new StreamException(
                    error.path("err_code").asInt(), error.path("description").asText());
        }
        return answer;
    }

    private static <T> T await(CompletableFuture<T> result, Duration timeout, String what) throws StreamException {
        try {
            return result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new StreamException(e.getCause().getMessage());
        } catch (TimeoutException e) {
            throw new StreamException("timed out waiting for " + what);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StreamException("interrupted while waiting for " + what);
        }
    }
}
