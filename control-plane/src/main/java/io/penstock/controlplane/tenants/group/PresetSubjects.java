package io.penstock.controlplane.tenants.group;

import java.util.ArrayList;
import java.util.List;

/** The subjects that NATS clients use for what a preset allows. */
final class PresetSubjects {
    static final String INBOX = "_INBOX.>";
    private static final String API = "$JS.API.";

    /** Where a service of the clients' "micro" framework is discovered. */
    private static final String DISCOVERY = "$SRV.>";

    private PresetSubjects() {}

    /** The same requests from a client that names the JetStream domain. A wildcard would open edge sites' domains too. */
    static List<String> publishInDomain(Preset preset, String domain) {
        if (preset.kind().takesSubjects()) {
            return List.of();
        }
        return publish(preset).stream()
                .filter(subject -> subject.startsWith(API) || subject.startsWith("$KV."))
                .map(subject -> subject.startsWith(API) ? subject.substring(API.length()) : subject)
                .map(request -> "$JS." + domain + ".API." + request)
                .toList();
    }

    static List<String> publish(Preset preset) {
        String kv = "KV_" + preset.bucket();
        String objects = "OBJ_" + preset.bucket();
        return switch (preset.kind()) {
            case PUBLISH -> preset.subjects();
            case SUBSCRIBE, RESPOND -> List.of();
            case CONSUME ->
                preset.consumer() == null ? anyConsumer(preset.stream()) : consumer(preset.stream(), preset.consumer());
            case READ_KV -> readBucket(kv);
            case WRITE_KV -> with(readBucket(kv), "$KV." + preset.bucket() + ".>");
            case READ_OBJECTS -> readBucket(objects);
            // Replacing or deleting an object purges its chunks.
            case WRITE_OBJECTS ->
                with(readBucket(objects), "$O." + preset.bucket() + ".>", API + "STREAM.PURGE." + objects);
        };
    }

    static List<String> subscribe(Preset preset) {
        return switch (preset.kind()) {
            case SUBSCRIBE -> preset.subjects();
            case RESPOND -> with(preset.subjects(), DISCOVERY);
            default -> List.of(INBOX);
        };
    }

    /** Acks and flow control have a short form and one with domain and account. The token counts keep the two apart. */
    private static List<String> consumer(String stream, String consumer) {
        String both = stream + "." + consumer;
        return List.of(
                API + "INFO",
                // Clients find the stream of a subject with it.
                API + "STREAM.NAMES",
                API + "STREAM.INFO." + stream,
                API + "CONSUMER.INFO." + both,
                API + "CONSUMER.MSG.NEXT." + both,
                "$JS.ACK." + both + ".*.*.*.*.*",
                "$JS.ACK.*.*." + both + ".*.*.*.*.>",
                "$JS.FC." + both + ".*",
                "$JS.FC.*.*." + both + ".*");
    }

    private static List<String> anyConsumer(String stream) {
        return with(
                consumer(stream, "*"),
                API + "CONSUMER.CREATE." + stream,
                API + "CONSUMER.CREATE." + stream + ".>",
                API + "CONSUMER.DURABLE.CREATE." + stream + ".*",
                API + "CONSUMER.DELETE." + stream + ".*",
                API + "CONSUMER.NAMES." + stream,
                API + "CONSUMER.LIST." + stream);
    }

    /** Watching, listing and downloading use ordered consumers. */
    private static List<String> readBucket(String stream) {
        return with(
                anyConsumer(stream),
                API + "DIRECT.GET." + stream,
                API + "DIRECT.GET." + stream + ".>",
                API + "STREAM.MSG.GET." + stream);
    }

    private static List<String> with(List<String> subjects, String... more) {
        List<String> all = new ArrayList<>(subjects);
        all.addAll(List.of(more));
        return all;
    }
}
