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

    static boolean includes(String text) {
        String prefix = nodePrefix;
        return prefix != null && ((running && SCRATCH_THREAD.get() != null) || text.contains(prefix));
    }
}
