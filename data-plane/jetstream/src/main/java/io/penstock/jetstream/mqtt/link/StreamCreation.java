package io.penstock.jetstream.mqtt.link;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.broker.Management;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.Advisories;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the JetStream API for an account's MQTT streams; the catalog chooses their configuration. Owned by the loop. */
public final class StreamCreation {
    private static final Logger LOG = LoggerFactory.getLogger(StreamCreation.class);
    private static final long RETRY_NANOS = 1_000_000_000L;

    private record Answer(@JsonProperty("error") ApiError error) {}

    private final AccountContext account;
    private final Supplier<Assignments> cluster;
    private final Consumer<ApiError> refused;
    private final GroupLoop loop;
    private boolean asking;

    /** @param cluster gives null on a node alone */
    public StreamCreation(AccountContext account, Supplier<Assignments> cluster, Consumer<ApiError> refused) {
        this.account = account;
        this.cluster = cluster;
        this.refused = refused;
        this.loop = account.loopContext().loop();
    }

    /**
     * Asks at most once a second.
     *
     * @param replicas 0 lets the catalog choose
     */
    public void createMissing(int replicas, String... names) {
        List<String> missing = Stream.of(names).filter(name -> !exists(name)).toList();
        if (asking || missing.isEmpty() || account.client() == null) {
            return;
        }
        String inbox = Management.INBOX_PREFIX + "create."
                + Advisories.id(account.loopContext().random());
        InternalSubscription answers =
                account.client().subscribe(inbox, Messages.onLoop(loop, (_, _, body) -> answered(body)));
        for (String name : missing) {
            byte[] body =
                    JetStreamJson.write(JetStreamJson.object().put("name", name).put("num_replicas", replicas));
            account.request("$JS.API.STREAM.CREATE." + name, inbox, Headers.NONE, body);
        }
        asking = true;
        var _ = loop.schedule(RETRY_NANOS, () -> {
            asking = false;
            answers.close();
        });
    }

    public boolean exists(String name) {
        boolean here = cluster.get() == null
                ? account.shared().directory().get(name) != null
                : cluster.get().get(account.name(), name) != null;
        return here || account.remote().config(name) != null;
    }

    private void answered(byte[] body) {
        try {
            ApiError error = JetStreamJson.read(body, Answer.class, false).error();
            if (error != null) {
                refused.accept(error);
            }
        } catch (InvalidJsonException noResponders) {
            LOG.debug("no node took the request for the MQTT streams of account {}", account.name());
        }
    }
}
