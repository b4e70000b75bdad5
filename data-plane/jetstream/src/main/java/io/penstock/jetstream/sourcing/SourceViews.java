package io.penstock.jetstream.sourcing;

import io.penstock.jetstream.state.SourcedRecord;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.SourceStatus;
import io.penstock.protocol.jetstream.StreamSource;
import io.penstock.protocol.jetstream.StreamSourceInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Shows a stream's mirror and sources the way the API does. Called on the stream's loop. */
public final class SourceViews {
    private SourceViews() {}

    /** For the stream's info. A node that does not lead the stream knows only the positions. */
    public static List<StreamSourceInfo> infos(StreamMachine stream) {
        List<StreamSourceInfo> infos = new ArrayList<>();
        for (Source source : stream.sources().values()) {
            StreamSource config = source.config();
            Progress progress = progress(stream, source);
            infos.add(new StreamSourceInfo(
                    config.name(),
                    config.external(),
                    progress.lag(),
                    source.isMirror() ? 0 : SourcedRecord.position(stream, source.key()),
                    progress.silentNanos(),
                    progress.stall() == null ? null : progress.stall().error(),
                    config.filterSubject(),
                    config.subjectTransforms()));
        }
        return infos;
    }

    /** For {@code STREAM.STATUS} and metrics: the mirror, or the sources in the order of the configuration. */
    public static List<SourceStatus> statuses(StreamLeader leader) {
        StreamMachine stream = leader.machine();
        long now = leader.group().loop().now();
        List<SourceStatus> statuses = new ArrayList<>();
        for (Source source : stream.sources().values()) {
            StreamSource config = source.config();
            Progress progress = progress(stream, source);
            Stall stall = progress.stall();
            long complete = Math.max(
                    progress.completeAt(),
                    stream.features().positions().of(source.key()).time());
            long lagTime = progress.connected() && progress.lag() == 0
                    ? 0
                    : now - (complete == 0 ? stream.created() : complete);
            statuses.add(new SourceStatus(
                    config.name(),
                    config.external(),
                    config.filterSubject(),
                    config.subjectTransforms(),
                    state(progress),
                    progress.lag(),
                    Math.max(0, lagTime),
                    SourcedRecord.position(stream, source.key()),
                    stall == null ? "" : stall.reason().name().toLowerCase(Locale.ROOT),
                    stall == null ? null : stall.error()));
        }
        return statuses;
    }

    private static String state(Progress progress) {
        if (progress.stall() != null) {
            return "stalled";
        }
        return !progress.connected() ? "connecting" : progress.lag() > 0 ? "catching_up" : "current";
    }

    private static Progress progress(StreamMachine stream, Source source) {
        StreamLeader leader = StreamLeader.of(stream);
        SourceLinks links = leader == null ? null : leader.feature(SourceLinks.class);
        Progress progress = links == null ? null : links.progress(source.key());
        return progress == null
                ? new Progress(false, 0, 0, Long.MIN_VALUE, -1, Stall.ofConfig(stream.config()))
                : progress;
    }
}
