package io.penstock.support.nats;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.MessageHandler;
import io.nats.client.impl.NatsMessage;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/** A connection that records what is published, and has its answers at once or never. */
public final class TestingConnection {
    private final List<String> published = new CopyOnWriteArrayList<>();
    private final Map<String, List<String>> answers = new HashMap<>();
    private final Queue<Message> inbox = new ConcurrentLinkedQueue<>();
    private MessageHandler handler;

    /** The bodies are JSON with single quotes. */
    public void answer(String subject, String... bodies) {
        answers.put(subject, List.of(bodies));
    }

    /** Each is the subject, then any body with single quotes. */
    public List<String> published() {
        return published;
    }

    /** Hands a message to the dispatcher. */
    public void deliver(Message message) throws InterruptedException {
        handler.onMessage(message);
    }

    public Connection connection() {
        return port(Connection.class);
    }

    private <T> T port(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> call(method, arguments)));
    }

    private Object call(Method method, Object[] arguments) {
        return switch (method.getName()) {
            case "createInbox" -> "_INBOX.1";
            case "subscribe" -> port(method.getReturnType());
            case "createDispatcher" -> {
                handler = (MessageHandler) arguments[0];
                yield port(Dispatcher.class);
            }
            case "publish" -> {
                publish((String) arguments[0], (byte[]) arguments[arguments.length - 1]);
                yield null;
            }
            case "nextMessage" -> inbox.poll();
            case "isActive" -> true;
            case "unsubscribe", "closeDispatcher" -> {
                inbox.clear();
                yield null;
            }
            default -> throw new UnsupportedOperationException(method.getName());
        };
    }

    private void publish(String subject, byte[] body) {
        published.add(
                body == null ? subject : subject + " " + new String(body, StandardCharsets.UTF_8).replace('"', '\''));
        for (String answer : answers.getOrDefault(subject, List.of())) {
            inbox.add(
                    new NatsMessage("_INBOX.1", null, answer.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
        }
    }
}
