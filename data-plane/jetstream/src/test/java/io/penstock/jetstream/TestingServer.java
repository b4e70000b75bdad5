package io.penstock.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.AccountListener;
import io.penstock.broker.internal.InternalClient;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.storage.disk.Disk;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A whole JetStream on its own threads, outside a cluster, with one account, on a disk that the test controls. */
public final class TestingServer implements AutoCloseable {
    public static final Path STORE = Path.of("/js");

    public final JetStream jetStream;
    public AccountListener accounts;
    public final TestingInternalClient unlocked = new TestingInternalClient("A");
    public final InternalClient client = locked(unlocked);
    private final InternalClient system = locked(new TestingInternalClient("$SYS"));
    private int inboxes;

    public TestingServer(Disk disk) {
        this(disk, TestingLoops.GROUP_LOOPS);
    }

    public TestingServer(Disk disk, int loops) {
        this(JetStreamOptions.builder(STORE, "n1").disk(disk).loops(loops).build());
    }

    public TestingServer(JetStreamOptions options) {
        jetStream = JetStream.start(options, listener -> {
            accounts = listener;
            listener.accountEnabled("A", client, TestingSimNode.UNLIMITED);
        });
        jetStream.serveSystem(system);
        // Waits for the loop, which has enabled the account by then.
        jetStream.sums();
    }

    /** The test and the loop use the client at the same time. */
    private static InternalClient locked(InternalClient inner) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            synchronized (inner) {
                return method.invoke(inner, arguments);
            }
        };
        return (InternalClient) Proxy.newProxyInstance(
                InternalClient.class.getClassLoader(), new Class<?>[] {InternalClient.class}, handler);
    }

    /** Sends a request; its replies arrive in the queue. */
    public BlockingQueue<Message> send(String subject, String payload, String... headers) {
        return send(client, subject, payload, headers);
    }

    private BlockingQueue<Message> send(InternalClient from, String subject, String payload, String... headers) {
        BlockingQueue<Message> replies = new LinkedBlockingQueue<>();
        String inbox = "_INBOX." + ++inboxes;
        from.subscribe(inbox, message -> replies.add(Message.of(message)));
        from.publish(subject, inbox, TestingSimNode.headers(headers), payload.getBytes(UTF_8));
        return replies;
    }

    public static Message next(BlockingQueue<Message> replies) throws InterruptedException {
        Message message = replies.poll(60, TimeUnit.SECONDS);
        if (message == null) {
            throw new AssertionError("no reply");
        }
        return message;
    }

    public JsonNode request(String subject, String payload) throws InterruptedException {
        return TestingSimNode.json(next(send(subject, payload)));
    }

    /** Purges an account as a client of the system account does. */
    public JsonNode purgeAccount(String account) throws InterruptedException {
        return TestingSimNode.json(next(sendAsSystem("ACCOUNT.PURGE." + account, "")));
    }

    /** Sends a request of the API as the system account. */
    public BlockingQueue<Message> sendAsSystem(String subject, String body) {
        return send(system, "$JS.API." + subject, body);
    }

    /** Takes a round of checkpoints; answers whether all is durable. */
    public boolean checkpoint() throws Exception {
        return jetStream.checkpoint().get(60, TimeUnit.SECONDS);
    }

    /** Repeats a question until it holds; each one waits for the loop. */
    public static void await(Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.call()) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("the condition never held");
            }
        }
    }

    @Override
    public void close() {
        jetStream.close();
    }
}
