package io.penstock.jetstream.backup;

import io.penstock.jetstream.config.StateLimits;
import io.penstock.jetstream.state.RestoredStream;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.StreamConfig;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Optional;

/** Reads backups as {@link RestoreRun} does, whose thread cannot work with loops in virtual time. */
public final class TestingArchives {
    private TestingArchives() {}

    public static byte[] uncompressed(byte[] backup) throws IOException {
        return new S2Input(new ByteArrayInputStream(backup)).readAllBytes();
    }

    /** Adds the messages to the body of an {@code IMPORT} record, and returns the body of {@code IMPORT_END}. */
    public static byte[] read(byte[] backup, StreamConfig config, long now, ByteWriter messages)
            throws IOException, InterruptedException {
        Archive archive = new Archive(
                () -> new ByteArrayInputStream(backup), TarSnapshot.Terms.of(-1, 0), new StateLimits(1 << 30));
        RestoredStream rest = new RestoredStream("A", config, now);
        archive.verify(config, rest, Optional::of, 0, (_, _, payload) -> payload);
        archive.messages(m -> RestoredStream.addMessage(
                messages, m.sequence(), m.timestampNanos(), m.name(), m.body(), m.headersLength()));
        return archive.end(rest, config);
    }
}
