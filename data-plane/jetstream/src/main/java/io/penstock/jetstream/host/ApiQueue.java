package io.penstock.jetstream.host;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.ReadPause;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.PublishWindow;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Requests of one account that wait for a loop, charged to its memory. Their senders are paused while the window is
 * full. Only what arrives in spite of that can reach the hard bound. Any thread adds.
 */
final class ApiQueue {
    /** A request counts as one for each of these bytes, and at least as one. */
    private static final long REQUEST_BYTES = 1024;

    /** Heap of a waiting request beside its subjects and content. */
    private static final int OVERHEAD_BYTES = 320;

    /** The hard bound, in windows. It holds what other nodes send before their pause begins. */
    private static final int MAX_WINDOWS = 16;

    /** The hard bound of an account that is at its memory bound. */
    private static final int MAX_WINDOWS_WITHOUT_MEMORY = 2;

    private final ConcurrentLinkedQueue<ApiCall> calls = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong weight = new AtomicLong();
    private final AtomicBoolean pausingCluster = new AtomicBoolean();
    private final AccountContext account;
    private final String name;
    private final long windowBytes;
    private final PublishWindow window;

    /**
     * @param name tells it from the account's other queues on this node
     * @param limit the requests that fill the window
     */
    ApiQueue(AccountContext account, String name, int limit) {
        this.account = account;
        this.name = name;
        this.windowBytes = limit * REQUEST_BYTES;
        this.window = new PublishWindow(windowBytes);
    }

    boolean hasRoomFor(ApiCall call) {
        long windows = weight.get() / windowBytes;
        return windows < MAX_WINDOWS_WITHOUT_MEMORY
                || (windows < MAX_WINDOWS && account.memoryRefusal(bytesOf(call)) == null);
    }

    void add(ApiCall call) {
        charge(call, 1);
        calls.add(call);
    }

    /** The next request, or null. */
    ApiCall poll() {
        ApiCall call = calls.poll();
        if (call != null) {
            charge(call, -1);
        }
        return call;
    }

    /** The next request, which stays in the queue, or null. */
    ApiCall peek() {
        return calls.peek();
    }

    int size() {
        return count.get();
    }

    /** Pauses the sender of this request if the window is full. A route carries all accounts, so its nodes are asked to. */
    void slowDown(InboundMessage message, ClientPauses cluster) {
        if (!window.isFull()) {
            return;
        }
        ReadPause pause = message.pausePublisher();
        if (pause != ReadPause.NONE) {
            window.resumeLater(pause);
        } else if (pausingCluster.compareAndSet(false, true)) {
            String requests = ClientPauses.requestsOf(account.name(), name);
            cluster.pause(
                    requests,
                    () -> window.resumeLater(() -> {
                        cluster.release(requests);
                        pausingCluster.set(false);
                    }));
        }
    }

    private void charge(ApiCall call, int sign) {
        long bytes = bytesOf(call);
        long change = sign * Math.max(REQUEST_BYTES, bytes);
        count.addAndGet(sign);
        weight.addAndGet(change);
        window.add(change);
        account.shared().memory().charge(sign * bytes);
    }

    private static long bytesOf(ApiCall call) {
        return (long) OVERHEAD_BYTES
                + call.subject().length()
                + (call.reply() == null ? 0 : call.reply().length())
                + call.headers().length
                + call.body().length;
    }
}
