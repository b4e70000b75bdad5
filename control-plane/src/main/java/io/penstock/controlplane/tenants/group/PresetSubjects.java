package io.penstock.controlplane.tenants.group;

import io.penstock.claims.PresetMarks;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The subjects that NATS clients use for what a preset allows. */
final class PresetSubjects {
    /** It lies outside the shared inbox, so other groups cannot read it and no id can name a connector's inbox. */
    private static final String OWN_INBOX = "_INBOX_{{tag(id)}}.>";

    private static final String API = "$JS.API.";

    /** Where a service of the clients' "micro" framework is discovered. */
    private static final String DISCOVERY = "$SRV.>";

    private PresetSubjects() {}

    /** The same requests from a client that names the JetStream domain. A wildcard would open edge sites' domains too. */
    static List<String> publishInDomain(Preset preset, List<String> userIds, String domain) {
        if (preset.kind().takesSubjects()) {
            return List.of();
        }
        return publish(preset, userIds).stream()
                .filter(subject -> subject.startsWith(API) || subject.startsWith("$KV."))
                .filter(subject -> !subject.startsWith(PresetMarks.ownConsumers(preset.stream())))
                .map(subject -> subject.startsWith(API) ? subject.substring(API.length()) : subject)
                .map(request -> "$JS." + domain + ".API." + request)
                .toList();
    }

    /** @param userIds the functions that tell the group's users apart; empty if they share everything */
    static List<String> publish(Preset preset, List<String> userIds) {
        String kv = "KV_" + preset.bucket();
        String objects = "OBJ_" + preset.bucket();
        return switch (preset.kind()) {
            case PUBLISH -> preset.subjects();
            case SUBSCRIBE, RESPOND, INBOX -> List.of();
            case CONSUME ->
                preset.consumer() != null
                        ? consumer(preset.stream(), preset.consumer())
                        : userIds.isEmpty() ? anyConsumer(preset.stream()) : ownConsumers(preset.stream(), userIds);
            case READ_KV -> readBucket(kv);
            case WRITE_KV -> with(readBucket(kv), "$KV." + preset.bucket() + ".>");
            case READ_OBJECTS -> readBucket(objects);
            // Replacing or deleting an object purges its chunks.
            case WRITE_OBJECTS ->
                with(readBucket(objects), "$O." + preset.bucket() + ".>", API + "STREAM.PURGE." + objects);
        };
    }

    static boolean readsWhole(Preset preset, List<String> userIds, String stream) {
        List<String> subjects = publish(preset, userIds);
        return subjects.contains(API + "CONSUMER.LIST." + stream)
                || subjects.contains(API + "STREAM.MSG.GET." + stream);
    }

    static List<String> subscribe(Preset preset, boolean ownInbox) {
        return switch (preset.kind()) {
            case SUBSCRIBE -> preset.subjects();
            case RESPOND -> with(preset.subjects(), DISCOVERY);
            case INBOX -> preset.subjects() == null ? List.of(OWN_INBOX) : preset.subjects();
            default -> ownInbox ? List.of() : List.of(PresetMarks.SHARED_INBOX);
        };
    }

    /** Flow control and acks have a short form and one with domain and account. The token counts keep the two apart. */
    private static List<String> receive(String stream, String consumer) {
        String both = stream + "." + consumer;
        return List.of(
                API + "INFO",
                // Clients find the stream of a subject with it.
                API + "STREAM.NAMES",
                API + "STREAM.INFO." + stream,
                API + "CONSUMER.INFO." + both,
                "$JS.FC." + both + ".*",
                "$JS.FC.*.*." + both + ".*");
    }

    private static List<String> consumer(String stream, String consumer) {
        String both = stream + "." + consumer;
        return with(
                receive(stream, consumer),
                API + "CONSUMER.MSG.NEXT." + both,
                "$JS.ACK." + both + ".*.*.*.*.*",
                "$JS.ACK.*.*." + both + ".*.*.*.*.>");
    }

    /**
     * Clients give ordered consumers random names, so these subjects must allow any name. The broker keeps a reader from
     * others' consumers. Bucket APIs neither pull nor acknowledge.
     * Listing is left out, because it would reveal the names of other users' consumers.
     */
    private static List<String> orderedConsumers(String stream) {
        return with(
                receive(stream, "*"),
                API + "CONSUMER.CREATE." + stream,
                API + "CONSUMER.CREATE." + stream + ".>",
                API + "CONSUMER.DELETE." + stream + ".*");
    }

    private static List<String> consumersByName(String stream) {
        return with(
                union(consumer(stream, "*"), orderedConsumers(stream)),
                API + "CONSUMER.DURABLE.CREATE." + stream + ".*");
    }

    private static List<String> anyConsumer(String stream) {
        return with(consumersByName(stream), API + "CONSUMER.NAMES." + stream, API + "CONSUMER.LIST." + stream);
    }

    /** Each id has its position in the mark, so that users with one value under different keys stay apart. */
    private static List<String> ownConsumers(String stream, List<String> userIds) {
        String mark = PresetMarks.ownConsumers(stream);
        return union(
                with(consumersByName(stream), mark),
                IntStream.range(0, userIds.size())
                        .mapToObj(i -> mark + "." + i + "." + userIds.get(i))
                        .toList());
    }

    /** Watching, listing and downloading use ordered consumers. */
    private static List<String> readBucket(String stream) {
        return with(
                orderedConsumers(stream),
                API + "DIRECT.GET." + stream,
                API + "DIRECT.GET." + stream + ".>",
                API + "STREAM.MSG.GET." + stream);
    }

    private static List<String> with(List<String> subjects, String... more) {
        return union(subjects, List.of(more));
    }

    private static List<String> union(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }
}
