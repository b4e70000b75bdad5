package io.penstock.server.log;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Clock;

/**
 * The server's log: {@code [pid] 2006/01/02 15:04:05.000000 [INF] text}, one line an event, to standard error or a file.
 * Safe for several threads; lines go through a {@link LineQueue} or to {@link Syslog}.
 */
public final class ServerLog {
    private static final ServerLog INSTANCE =
            new ServerLog(new FileOutputStream(FileDescriptor.err), pid(), Clock.systemUTC());

    private final OutputStream standardError;
    private final long pid;
    private final String prefix;
    private final Clock clock;
    private final LineQueue lines = new LineQueue(
            this::output,
            count -> format(Level.WARN, count + " log lines were dropped because the log did not keep up"));

    /** Guarded by this. */
    private LogFile file;

    /** Null unless lines go to syslog. */
    private volatile Syslog syslog;

    /** Guarded by itself, since the lock of this log is held while the disk is used. */
    private volatile LineTime time = new LineTime(false);

    /** Guarded by this. */
    private boolean writeFailed;

    private volatile LogSettings settings = LogSettings.DEFAULT;

    ServerLog(OutputStream standardError, long pid, Clock clock) {
        this.standardError = standardError;
        this.prefix = "[" + pid + "] ";
        this.clock = clock;
        this.pid = pid;
    }

    /** As the launcher says: to find it out takes longer. */
    private static long pid() {
        Long told = Long.getLong("penstock.pid");
        return told == null ? ProcessHandle.current().pid() : told;
    }

    /** The log of this process. */
    public static ServerLog get() {
        return INSTANCE;
    }

    /** Changes how the log is written; on failure it stays as it was. */
    public synchronized void configure(LogSettings newSettings) throws IOException {
        LogFile opened = newSettings.file() == null
                ? null
                : new LogFile(newSettings.file(), newSettings.sizeLimit(), newSettings.maxFiles());
        if (file != null) {
            file.close();
        }
        file = opened;
        SyslogAddress address = opened == null ? newSettings.syslog() : null;
        if (syslog != null && !syslog.address().equals(address)) {
            syslog.close();
            syslog = null;
        }
        if (syslog == null && address != null) {
            syslog = new Syslog(address, pid, standardError);
        }
        if (newSettings.utc() != settings.utc()) {
            time = new LineTime(newSettings.utc());
        }
        settings = newSettings;
    }

    /** Opens the log file anew. Returns false when the log goes to standard error. */
    public synchronized boolean reopen() throws IOException {
        if (file == null) {
            return false;
        }
        file.reopen();
        return true;
    }

    /** Waits briefly for the lines that are still queued; to be called before the process ends. */
    public void flush() {
        lines.flush();
        Syslog queued = syslog;
        if (queued != null) {
            queued.flush();
        }
    }

    public boolean isEnabled(Level level) {
        return switch (level) {
            case TRACE -> settings.trace();
            case DEBUG -> settings.debug();
            default -> true;
        };
    }

    public void info(String text) {
        write(Level.INFO, text);
    }

    public void warn(String text) {
        write(Level.WARN, text);
    }

    public void error(String text) {
        write(Level.ERROR, text);
    }

    public void fatal(String text) {
        write(Level.FATAL, text);
    }

    public void debug(String text) {
        if (settings.debug()) {
            write(Level.DEBUG, text);
        }
    }

    /** Writes one line whatever the settings say of its level. A scratch node's line is only a debug line. */
    public void write(Level level, String text) {
        if (level == Level.FATAL || !ScratchLines.includes(text)) {
            append(level, text);
        } else if (settings.debug()) {
            append(Level.DEBUG, "warm-up: " + text);
        }
    }

    private void append(Level level, String text) {
        Syslog daemon = syslog;
        if (daemon != null) {
            daemon.write(level, clock.instant(), text);
        } else {
            lines.write(format(level, text));
        }
        if (level == Level.FATAL) {
            flush();
        }
    }

    private byte[] format(Level level, String text) {
        StringBuilder line = new StringBuilder(64 + text.length()).append(prefix);
        if (settings.timestamps()) {
            LineTime present = time;
            synchronized (present) {
                present.append(line, clock.instant());
            }
            line.append(' ');
        }
        line.append('[').append(level.label()).append("] ").append(text).append('\n');
        return line.toString().getBytes(StandardCharsets.UTF_8);
    }

    private synchronized void output(byte[] bytes) {
        try {
            if (file != null) {
                file.write(bytes);
            } else {
                standardError.write(bytes);
            }
            writeFailed = false;
        } catch (IOException e) {
            complain(e);
        }
    }

    /** A log that cannot be written must not stop the server; standard error gets one line about it. */
    private void complain(IOException cause) {
        if (file == null || writeFailed) {
            return;
        }
        writeFailed = true;
        String line = prefix + "[ERR] the log file cannot be written: " + cause.getMessage() + "\n";
        try {
            standardError.write(line.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }
}
