package io.penstock.controlplane.recovery.accountdata;

import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.recovery.accountdata.AccountDataResource.AccountImport;
import io.penstock.controlplane.recovery.accountdata.AccountDataResource.ImportedStream;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.snapshot.RestorePause;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** What an import has done so far with each stream of its file. Not thread-safe. */
final class ImportReport {
    enum Result {
        IMPORTED,
        ALREADY_IMPORTED,
        SKIPPED,
        FAILED,
        NOT_REACHED;

        String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final String PAUSED =
            "It republishes, so any schedules, mirror and sources wait until the whole file is imported. To start them"
                    + " now, remove penstock.awaits_restore and penstock.suspended from its metadata.";

    private final Map<String, ImportedStream> streams = new LinkedHashMap<>();

    /** The streams that wait under a {@link RestorePause}, by their exported names. */
    private final Map<String, StreamInfo> paused = new LinkedHashMap<>();

    ImportReport(Manifest manifest) {
        manifest.streams().forEach(entry -> absent(entry.name(), Result.NOT_REACHED, null));
    }

    void present(String name, Result result, StreamInfo stream, List<String> notes) {
        streams.put(
                name,
                new ImportedStream(name, result.code(), null, stream.messagesText(), stream.consumerCount(), notes));
        if (RestorePause.isPaused(stream.config())) {
            paused.put(name, stream);
        }
    }

    void absent(String name, Result result, String reason) {
        streams.put(name, new ImportedStream(name, result.code(), reason, null, null, List.of()));
    }

    /** Once the file has proved whole, a stream that never came was deleted during the export. */
    void end() {
        streams.values().removeIf(stream -> stream.result().equals(Result.NOT_REACHED.code()));
    }

    /** Hands over the paused streams. */
    void resume(Consumer<StreamInfo> resume) {
        for (String name : List.copyOf(paused.keySet())) {
            resume.accept(paused.get(name));
            paused.remove(name);
        }
    }

    /** The number of streams for each result that occurs. */
    Map<String, Object> counts() {
        Map<String, Integer> counts = new TreeMap<>();
        streams.values().forEach(stream -> counts.merge(stream.result(), 1, Integer::sum));
        return new TreeMap<>(counts);
    }

    /** Scripts take any 200 for success, so an import that lacks a stream is an error. */
    void requireComplete() {
        List<ImportedStream> lacking = streams.values().stream()
                .filter(stream -> stream.reason() != null)
                .toList();
        if (!lacking.isEmpty()) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    "Not imported: " + lacking.getFirst().name()
                            + (lacking.size() > 1 ? " and " + (lacking.size() - 1) + " more" : "")
                            + ". Remove the causes, then import the same file again.");
        }
    }

    AccountImport view() {
        return new AccountImport(streams.values().stream()
                .map(stream -> paused.containsKey(stream.name()) ? withPause(stream) : stream)
                .toList());
    }

    private static ImportedStream withPause(ImportedStream stream) {
        List<String> notes = new ArrayList<>(stream.notes());
        notes.add(PAUSED);
        return new ImportedStream(stream.name(), stream.result(), null, stream.messages(), stream.consumers(), notes);
    }
}
