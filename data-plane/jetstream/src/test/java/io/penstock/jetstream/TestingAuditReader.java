package io.penstock.jetstream;

import io.penstock.broker.internal.InternalClient.InternalHandler;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Confirms one node's audit events of one account, as account-service does. */
public final class TestingAuditReader {
    /** False stands for an account-service that is old, or fails before it writes. */
    public boolean confirms = true;

    public boolean subscribed = true;

    private final List<String> stored = new ArrayList<>();
    private InternalHandler node;

    void heard(TestingSimNode.Message event) {
        if (confirms) {
            store(event);
        }
    }

    public void store(TestingSimNode.Message event) {
        stored.add(TestingSimNode.json(event).path("id").asText());
        confirm();
    }

    InternalSubscription subscribe(InternalHandler handler) {
        node = handler;
        confirm();
        return () -> node = null;
    }

    public boolean isAwaited() {
        return node != null;
    }

    private void confirm() {
        if (node != null && !stored.isEmpty()) {
            byte[] ids = String.join(" ", stored).getBytes(StandardCharsets.UTF_8);
            stored.clear();
            node.onMessage(new TestingMessage("JS.AUDIT.STORED", null, new byte[0], ids));
        }
    }
}
