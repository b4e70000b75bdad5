package io.penstock.jetstream;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A further account on a {@link TestingSimNode}. */
public final class TestingAccount {

    public final TestingInternalClient client;
    private final TestingSimNode node;
    private int inboxes;

    public TestingAccount(TestingSimNode node, String name) {
        this.node = node;
        this.client = new TestingInternalClient(name);
        node.hosts.enable(name, client, TestingSimNode.UNLIMITED);
        node.loop.runAll();
    }

    /** The first reply, or null. */
    public JsonNode request(String subject, String payload) {
        List<TestingSimNode.Message> replies = new ArrayList<>();
        String inbox = "_INBOX." + ++inboxes;
        var subscription = client.subscribe(inbox, m -> replies.add(TestingSimNode.Message.of(m)));
        client.publish(subject, inbox, TestingSimNode.headers(), payload.getBytes(StandardCharsets.UTF_8));
        node.loop.runAll();
        subscription.close();
        return replies.isEmpty() ? null : TestingSimNode.json(replies.getFirst());
    }

    public JsonNode api(String subject, String body) {
        return request("$JS.API." + subject, body);
    }
}
