package io.penstock.server.log;

/**
 * Recognises the log lines of the warm-up's scratch nodes, which are shown only as debug lines. They come from threads that
 * the warm-up started, or they name a scratch node.
 */
public final class ScratchLines {
    private static final InheritableThreadLocal<Boolean> SCRATCH_THREAD = new InheritableThreadLocal<>();

    private static volatile boolean running;
    private static volatile String nodePrefix;

    private ScratchLines() {}

    /** Marks the calling thread and those that it starts. The names of all scratch nodes begin with the random prefix. */
    public static void begin(String prefix) {
        SCRATCH_THREAD.set(true);
        nodePrefix = prefix;
        running = true;
    }

    /** Ends the marks, because a shared pool may keep a thread that a scratch node started. */
    public static void end() {
        running = false;
    }

    /** SOFAJRaft's pools for callbacks and timers also serve the real node, whoever started their threads. */
    static boolean onScratchThread() {
        String name = Thread.currentThread().getName();
        return running && SCRATCH_THREAD.get() != null && !name.contains("-Closure-") && !name.contains("-Global-");
    }

    static boolean includes(String text) {
        String prefix = nodePrefix;
        return prefix != null && (onScratchThread() || text.contains(prefix));
    }
}
