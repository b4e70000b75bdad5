package io.penstock.controlplane.recovery.accountdata;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.recovery.accountdata.AccountDataResource.OmittedStream;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.util.List;

/**
 * The first entry of an export. Pure.
 *
 * @param account the id of the exported account
 * @param exportedAt when the export began
 */
record Manifest(String account, String exportedAt, List<Entry> streams) {
    static final String FILE = "export.json";
    static final String END_FILE = "end.json";
    static final String EXPORTED_CONFIG = "exported_config";
    static final int MAX_STREAMS = 10_000;

    private static final int FORMAT = 1;

    /**
     * @param copied whether a mirror or source in the same file reads it
     * @param copies those of a work queue or interest stream, each with its {@code name}, and its {@code sources} there if it has several
     */
    record Entry(String name, String folder, boolean copied, List<JsonNode> copies) {
        Entry(String name, String folder, boolean copied) {
            this(name, folder, copied, List.of());
        }

        String path(String file) {
            return "streams/" + folder + "/" + file;
        }
    }

    /** The mark of the streams that are imported from this file. */
    String id() {
        return account + "/" + exportedAt;
    }

    /** Whether the mark is that of any export of the same account. */
    boolean isOfSameAccount(String mark) {
        return mark.startsWith(account + "/");
    }

    /** {@code leftOut} is for people, and an import ignores it. */
    ObjectNode toJson(List<OmittedStream> leftOut) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("format", FORMAT)
                .put("account", account)
                .put("exported_at", exportedAt);
        ArrayNode entries = json.putArray("streams");
        for (Entry entry : streams) {
            ObjectNode written = entries.addObject()
                    .put("name", entry.name())
                    .put("folder", entry.folder())
                    .put("copied", entry.copied());
            entry.copies().forEach(copy -> written.withArrayProperty("copies").add(copy));
        }
        ArrayNode omitted = json.putArray("left_out");
        leftOut.forEach(one -> omitted.addObject().put("name", one.name()).put("reason", one.reason()));
        return json;
    }

    static Manifest of(JsonNode json) {
        if (json.path("format").asInt() != FORMAT) {
            throw refusal("has a format that this release does not know");
        }
        List<Entry> streams = json.path("streams")
                .valueStream()
                .map(entry -> new Entry(
                        entry.path("name").asText(),
                        entry.path("folder").asText(),
                        entry.path("copied").asBoolean(),
                        entry.path("copies").valueStream().toList()))
                .toList();
        String account = json.path("account").asText();
        String exportedAt = json.path("exported_at").asText();
        if (!account.matches("\\w{1,64}") || !exportedAt.matches("[0-9TZ:.-]{1,40}")) {
            throw refusal("names no account or no time");
        }
        if (streams.size() > MAX_STREAMS) {
            throw refusal("lists more than " + MAX_STREAMS + " streams");
        }
        if (streams.stream()
                        .map(Entry::name)
                        .filter(Manifest::isName)
                        .distinct()
                        .count()
                < streams.size()) {
            throw refusal("lists a stream twice, or under a name that no stream can have");
        }
        return new Manifest(account, exportedAt, streams);
    }

    private static boolean isName(String name) {
        return Names.isBrokerName(name) && !StreamKind.storesSnapshot(name);
    }

    private static ProblemException refusal(String what) {
        return ProblemException.of(ErrorCode.VALIDATION_FAILED, "The file's " + FILE + " " + what + ".");
    }
}
