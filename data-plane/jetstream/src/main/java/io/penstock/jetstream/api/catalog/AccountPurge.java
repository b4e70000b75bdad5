package io.penstock.jetstream.api.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.jetstream.group.CheckpointParts;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.state.Headers;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.StreamSet;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.storage.StorageException;
import java.util.Iterator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code $JS.API.ACCOUNT.PURGE.<account>} on a server outside a cluster: deletes every stream of an account, also of one
 * that no longer exists. Only the system account is heard. In a cluster the metadata's leader answers instead.
 */
public final class AccountPurge {
    private static final Logger LOG = LoggerFactory.getLogger(AccountPurge.class);
    private static final String PREFIX = "$JS.API.ACCOUNT.PURGE.";
    private static final String TYPE = "io.nats.jetstream.api.v1.account_purge_response";

    private final GroupHost host;
    private final CheckpointParts checkpoints;
    private final InternalClient system;

    /**
     * @param checkpoints a round of them removes the files of deleted streams
     * @param system a client of the system account
     */
    public AccountPurge(GroupHost host, CheckpointParts checkpoints, InternalClient system) {
        this.host = host;
        this.checkpoints = checkpoints;
        this.system = system;
    }

    /** Answers requests until the subscription is closed. */
    public InternalSubscription serve() {
        return system.subscribe(PREFIX + "*", message -> {
            String account = Subjects.toUtf8(message.subject().substring(PREFIX.length()));
            String reply = message.reply();
            host.loop().execute(() -> host.configure(() -> purge(account, reply)));
        });
    }

    private void purge(String account, String reply) {
        HostedGroup engine = host.engine(GroupHost.SOLO);
        List<StreamMachine> streams = engine.streams().all().stream()
                .filter(stream -> stream.account().equals(account))
                .toList();
        LOG.info("purges account {}: {} streams", account, streams.size());
        try {
            engine.streams().discardUnopened(account);
        } catch (StorageException e) {
            fail(reply, JsError.STREAM_GENERAL_ERROR.of(e.getMessage()));
            return;
        }
        deleteNext(engine, streams.iterator(), reply);
    }

    private void deleteNext(HostedGroup engine, Iterator<StreamMachine> streams, String reply) {
        if (!streams.hasNext()) {
            host.configured();
            var _ = checkpoints
                    .round()
                    .whenComplete((durable, failure) -> host.loop().execute(() -> answer(reply, null)));
            return;
        }
        StreamMachine stream = streams.next();
        engine.propose(RecordType.STREAM_DELETE, stream.id(), new byte[0], new Waiter() {
            @Override
            public void applied(Object result) {
                if (result instanceof StreamSet.Refused refused && !refused.equals(StreamSet.GONE)) {
                    fail(reply, refused.error());
                    return;
                }
                HostedAccount owner = host.enabled(stream.account());
                if (owner != null) {
                    owner.advisories().stream("DELETED", stream.config().name(), "delete");
                }
                deleteNext(engine, streams, reply);
            }

            @Override
            public void unknown(Throwable cause) {
                fail(reply, JsError.STREAM_GENERAL_ERROR.of(String.valueOf(cause.getMessage())));
            }
        });
    }

    private void fail(String reply, ApiError error) {
        host.configured();
        answer(reply, error);
    }

    private void answer(String reply, ApiError error) {
        if (reply == null) {
            return;
        }
        ObjectNode answer = JetStreamJson.object().put("type", TYPE);
        if (error == null) {
            answer.put("initiated", true);
        } else {
            answer.set("error", JetStreamJson.tree(error));
        }
        system.publish(reply, null, Headers.NONE, JetStreamJson.write(answer));
        system.flush();
    }
}
