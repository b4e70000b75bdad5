package io.penstock.admin.backup.streams;

import static io.penstock.admin.TestingHttpService.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.admin.backup.archive.Backup;
import io.penstock.admin.backup.archive.Manifest;
import io.penstock.admin.backup.archive.Manifest.StreamCopy;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.text.StreamBirth;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What a backup holds and a restore brings back, on one shared node. */
@Tag("wire")
class StreamCopiesWireTest extends TestingBackups {
    @Test
    void followsWhatChangesDuringABackupAndRestoresThat() throws IOException {
        for (String name : List.of("CHANGED", "SEALED", "GONE", "ANEW")) {
            stream("CREATE", name, "");
            publish(name);
        }
        StreamBackup streams = copy(nodes);
        publish("CHANGED", "SEALED");
        stream("UPDATE", "CHANGED", ",'max_msgs':7");
        stream("UPDATE", "SEALED", ",'sealed':true");
        link.api("STREAM.DELETE.GONE", json("{}"));
        link.api("STREAM.DELETE.ANEW", json("{}"));
        stream("CREATE", "ANEW", "");

        streams.catchUp(List.of());

        assertThat(streams.missing()).isEmpty();
        assertThat(streams.copies())
                .extracting(StreamCopy::name, StreamCopy::messages)
                .containsExactlyInAnyOrder(tuple("CHANGED", 1L), tuple("SEALED", 2L), tuple("ANEW", 0L));
        deleteAll();
        StreamRestore restore = restore(streams.copies());
        assertThat(at("CHANGED", "/config/max_msgs")).isEqualTo("7");
        assertThat(at("SEALED", "/state/messages")).isEqualTo("2");
        for (StreamCopy copy : streams.copies()) {
            assertThat(restore.creationTimes()).containsEntry(copy, at(copy.name(), "/created"));
            assertThat(at(copy.name(), "/config/metadata/" + StreamBirth.KEY))
                    .isEqualTo(Long.toString(GoTime.nanos(Instant.parse(copy.created()))));
        }
    }

    @Test
    void copiesAQueueBeforeItsMirrorAndItsDeadLetters() throws IOException {
        stream("CREATE", "A_DEAD", "");
        stream("CREATE", "Q", ",'retention':'workqueue'");
        link.api(
                "CONSUMER.CREATE.Q.c",
                json("{'stream_name':'Q','config':{'durable_name':'c','ack_policy':'explicit',"
                        + "'metadata':{'penstock.dead_letter_subject':'A_DEAD'}}}"));
        stream("CREATE", "B_MIRROR", ",'mirror':{'name':'Q'}");

        assertThat(copy(nodes).copies()).extracting(StreamCopy::name).containsExactly("Q", "A_DEAD", "B_MIRROR");
    }

    private void consumer(String stream, String filter, String deadLetters) throws IOException {
        link.api(
                "CONSUMER.CREATE." + stream + ".c",
                json("{'stream_name':'" + stream + "','config':{'durable_name':'c','ack_policy':'explicit',"
                        + "'filter_subject':'" + filter + "',"
                        + "'metadata':{'penstock.dead_letter_subject':'" + deadLetters + "'}}}"));
    }

    private Message next(String stream) throws Exception {
        return link.connection().getConsumerContext(stream, "c").next(Link.ANSWER);
    }

    private JsonNode status(String stream) throws IOException {
        return link.api("CONSUMER.STATUS." + stream + ".c", json("{}"));
    }

    private void makeADeadLetter() throws Exception {
        stream("CREATE", "DEAD", "");
        stream("CREATE", "Q", ",'retention':'workqueue'");
        consumer("Q", "Q", "DEAD");
        publish("Q");
        next("Q").term();
        await().until(() -> at("Q", "/state/messages").equals("0"));
    }

    private void redriveAsFarAsItGoes() throws IOException {
        link.api("CONSUMER.REDRIVE.Q.c", json("{'all':true}"));
        await().until(() -> status("Q").path("redrive").toString().matches(".*(\"done\",|backup or export).*"));
    }

    @Test
    void aJobThatIsRedrivenDuringTheBackupIsInItAndTheRedriveGoesOn(@TempDir Path folder) throws Exception {
        makeADeadLetter();
        afterFirstStream(folder, this::redriveAsFarAsItGoes);

        StreamBackup streams = copy(nodes);

        assertThat(acted).isTrue();
        assertThat(streams.copies())
                .extracting(StreamCopy::name, StreamCopy::messages)
                .contains(tuple("DEAD", 1L));
        assertThat(streams.missing()).isEmpty();
        await().until(() -> status("Q").at("/redrive/state").asText().equals("done"));
        assertThat(at("DEAD", "/state/messages")).isEqualTo("0");
    }

    private void makeARing() throws IOException {
        stream(
                "CREATE",
                "A",
                ",'retention':'workqueue','subjects':['a'],'sources':[{'name':'B','filter_subject':'b'}]");
        stream(
                "CREATE",
                "B",
                ",'retention':'workqueue','subjects':['b'],'sources':[{'name':'A','filter_subject':'a'}]");
    }

    @Test
    void aJobThatCrossesARingOfQueuesDuringTheBackupIsInItAndTheRingGoesOn(@TempDir Path folder) throws IOException {
        makeARing();
        afterFirstStream(folder, () -> {
            passAJob("a", "B");
            // The source acknowledges after a second.
            await().during(Duration.ofSeconds(2))
                    .until(() -> at("A", "/state/messages").equals("1"));
        });

        List<StreamCopy> copies = wholeBackup();

        assertThat(copies)
                .extracting(StreamCopy::name, StreamCopy::messages)
                .containsExactly(tuple("B", 0L), tuple("A", 1L));
        await().until(() -> at("A", "/state/messages").equals("0"));
        assertThat(at("B", "/state/messages")).isEqualTo("1");
        deleteAll();
        restore(copies);
        await().until(() -> at("B", "/state/messages").equals("1"));
    }

    @Test
    void aTenantsOwnRestoresDoNotKeepTheBackupOut() throws Exception {
        stream("CREATE", "S", "");
        Options device = Options.builder()
                .server(server.url())
                .authHandler(Nats.staticCredentials(
                        TENANT.devicePassword.toCharArray(),
                        TENANT.account("a").seed().toCharArray()))
                .build();
        try (Link own = new Link(() -> connect(device), "$JS.API.", Duration.ZERO)) {
            List<String> uploads = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                uploads.add(own.api("STREAM.RESTORE.R" + i, json("{'config':{'name':'R" + i + "'}}"))
                        .path("deliver_subject")
                        .asText());
            }

            List<String> missing = copy(nodes).missing();

            for (String upload : uploads) {
                own.connection().request(upload, new byte[0], Link.ANSWER);
            }
            assertThat(missing).isEmpty();
        }
    }

    private static Connection connect(Options options) throws IOException {
        try {
            return Nats.connect(options);
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    @Test
    void aQueueThatIsDrainedIntoACopiedStreamLosesNoJob(@TempDir Path folder) throws IOException {
        stream("CREATE", "ALL", "");
        stream("CREATE", "Q", ",'retention':'workqueue'");
        publish("Q");
        afterFirstStream(folder, () -> {
            stream("UPDATE", "ALL", ",'sources':[{'name':'Q'}]");
            await().until(() -> at("Q", "/state/messages").equals("0"));
        });

        assertThat(wholeBackup())
                .extracting(StreamCopy::name, StreamCopy::messages)
                .containsExactlyInAnyOrder(tuple("ALL", 1L), tuple("Q", 0L));
    }

    @Test
    void aQueueThatIsDrainedIntoAStreamWithoutACopyFailsItsAccount(@TempDir Path folder) throws IOException {
        stream("CREATE", "ALL", "");
        StreamBackup streams = copyAfter(folder, () -> {
            stream("CREATE", "LATE", ",'sources':[{'name':'Q'}]");
            await().until(() -> at("Q", "/state/messages").equals("0"));
        });

        streams.catchUp(List.of());

        assertThat(streams.failedAccounts())
                .containsExactly("account a: a job that Q passed to LATE meanwhile may be in neither copy");
    }

    /** Copies one stream, and creates two. The action runs between their copies, of which that of the queue Q is the later. */
    private StreamBackup copyAfter(Path folder, Executable action) throws IOException {
        afterStreams(folder, Map.of(2, action));
        StreamBackup streams = copy(nodes);
        stream("CREATE", "NEW", "");
        stream("CREATE", "Q", ",'retention':'workqueue'");
        publish("Q");
        return streams;
    }

    @Test
    void streamsThatAreLinkedAfterTheCopiesOfTheirPartnersFailNoAccount(@TempDir Path folder) throws IOException {
        stream("CREATE", "OLD", ",'retention':'workqueue'");
        StreamBackup streams = copyAfter(folder, () -> {
            stream("CREATE", "FEED", ",'republish':{'src':'FEED','dest':'OLD'}");
            passAJob("FEED", "OLD");
            stream("CREATE", "LATE", ",'sources':[{'name':'OLD'}]");
            await().until(() -> at("LATE", "/state/messages").equals("1"));
        });

        streams.catchUp(List.of());

        assertThat(acted).isTrue();
        assertThat(streams.failedAccounts()).isEmpty();
    }

    @Test
    void aSenderThatIsDeletedAfterItsCopyLeavesItsJobsInTheBackup() throws Exception {
        stream("CREATE", "DEAD", "");
        stream("CREATE", "Q", ",'retention':'workqueue'");
        consumer("Q", "Q", "DEAD");
        publish("Q");
        StreamBackup streams = copy(nodes);
        next("Q").term();
        await().until(() -> at("Q", "/state/messages").equals("0"));
        link.api("STREAM.DELETE.Q", json("{}"));

        streams.catchUp(List.of());

        assertThat(streams.copies())
                .extracting(StreamCopy::name, StreamCopy::messages)
                .containsExactly(tuple("DEAD", 1L));
    }

    @Test
    void aMirrorThatIsCreatedDuringTheBackupIsNotAheadOfItsOrigin() throws IOException {
        stream("CREATE", "O", "");
        StreamBackup streams = copy(nodes);
        publish("O");
        stream("CREATE", "M", ",'mirror':{'name':'O'}");
        await().until(() -> at("M", "/state/messages").equals("1"));

        streams.catchUp(List.of());

        assertThat(streams.copies())
                .extracting(StreamCopy::name, StreamCopy::messages)
                .containsExactlyInAnyOrder(tuple("M", 1L), tuple("O", 1L));
    }

    @Test
    void anAccountThatIsDeletedWhileItsStreamsAreHeldDoesNotFailTheBackup(@TempDir Path folder) throws Exception {
        makeADeadLetter();
        stream("CREATE", "Z_DEAD", "");
        stream("CREATE", "Z", "");
        consumer("Z", "Z", "Z_DEAD");
        afterFirstStream(folder, () -> TENANT.deleted = true);

        assertThat(copy(nodes).missing()).isEmpty();
    }

    @Test
    void aTenantsMetadataDoesNotStopTheRestore() throws IOException {
        String full = "x".repeat((128 << 10) - 1);
        stream("CREATE", "FULL", ",'republish':{'src':'FULL','dest':'x'},'metadata':{'k':'" + full + "'}");
        stream("CREATE", "SEALED", "");
        stream("UPDATE", "SEALED", ",'sealed':true,'metadata':{'penstock.awaits_restore':'true'}");
        List<StreamCopy> copies = copy(nodes).copies();
        deleteAll();

        restore(copies);

        assertThat(at("FULL", "/config/metadata/k")).isEqualTo(full);
    }

    @Test
    void aDeadLetterThatClosesARingDuringTheBackupIsInIt(@TempDir Path folder) throws Exception {
        stream("CREATE", "A", ",'retention':'workqueue','subjects':['a.*']");
        stream("CREATE", "B", ",'retention':'workqueue','subjects':['b.*']");
        consumer("A", "a.job", "b.dead");
        consumer("B", "b.job", "a.dead");
        publish("b.job");
        afterFirstStream(folder, () -> {
            next("B").term();
            await().until(() -> at("B", "/state/messages").equals("0")
                    || status("B").toString().contains("backup or export"));
        });

        assertThat(copy(nodes).copies())
                .extracting(StreamCopy::name, StreamCopy::messages)
                .containsExactly(tuple("A", 0L), tuple("B", 1L));
        await().until(() -> at("B", "/state/messages").equals("0"));
        assertThat(at("A", "/state/messages")).isEqualTo("1");
    }

    @Test
    void copiesAStreamBeforeTheImportersStreamThatItRepublishesTo() throws IOException {
        stream("CREATE", "OUT", ",'republish':{'src':'OUT','dest':'out.job'}");
        try (Link importer = nodes.link("b", nodes.regions().getFirst())) {
            importer.api("STREAM.CREATE.IN", json("{'name':'IN','subjects':['in.*']}"));
            publish("OUT");
            await().until(() ->
                    importer.info("IN").orElseThrow().at("/state/messages").asInt() == 1);
            StreamBackup streams = new StreamBackup(nodes, backup, workers);

            streams.copy(List.of(TENANT.b, TENANT.a));

            assertThat(streams.copies().stream()
                            .sorted(Comparator.comparing(copy -> copy.part().name())))
                    .extracting(StreamCopy::name)
                    .containsExactly("OUT", "IN");
            importer.api("STREAM.DELETE.IN", json("{}"));
        }
    }

    @Test
    void aRepublishingStreamIsCopiedFirstAndTakesNothingUntilItsReceiverIsRestored() throws IOException {
        stream("CREATE", "A_JOBS", "");
        stream("CREATE", "FEED", ",'sources':[{'name':'LATE'}],'republish':{'src':'LATE','dest':'A_JOBS'}");
        List<StreamCopy> copies = copy(nodes).copies();
        assertThat(copies).extracting(StreamCopy::name).containsExactly("FEED", "A_JOBS");
        deleteAll();
        stream("CREATE", "LATE", "");
        publish("LATE");

        new StreamRestore(nodes, backup, copies.subList(0, 1), workers).restore(/* survivors= */ false);
        assertThat(at("FEED", "/config/metadata/penstock.suspended")).isEqualTo("true");
        restore(copies);

        await().until(() -> at("A_JOBS", "/state/messages").equals("1"));
        assertThat(link.info("FEED").orElseThrow().at("/config/metadata").toString())
                .doesNotContain("suspended", "awaits");
    }

    @Test
    void jobsThatReachAMirrorDuringTheBackupAreRestoredAndItGoesOn(@TempDir Path folder) throws IOException {
        stream("CREATE", "Q", ",'retention':'workqueue'");
        publish("Q");
        List<StreamCopy> queue = copy(nodes).copies();
        Backup early = backup;
        stream("CREATE", "M", ",'mirror':{'name':'Q'}");
        publish("Q", "Q");
        await().until(() -> at("M", "/state/messages").equals("3"));
        backup = begin(folder);
        List<StreamCopy> mirror = List.of(copy(nodes).copies().getLast());
        deleteAll();

        new StreamRestore(nodes, early, queue, workers).restore(/* survivors= */ false);
        restore(mirror);

        await().until(() -> at("Q", "/state/last_seq").equals("3"));
        publish("Q");
        await().until(() -> at("M", "/state/messages").equals("4"));
    }

    @Test
    void aRestoredMirrorFollowsItsOriginIfItDidBefore() throws IOException {
        stream("CREATE", "O", ",'allow_direct':true");
        publish("O");
        stream("CREATE", "BACKUP", ",'mirror':{'name':'O'}");
        stream("CREATE", "FOLLOWER", ",'mirror':{'name':'O'},'mirror_direct':true");
        List<StreamCopy> copies = copy(nodes).copies();
        deleteAll();
        restore(copies);
        publish("O");
        await().until(() -> at("BACKUP", "/state/messages").equals("2")
                && at("FOLLOWER", "/state/messages").equals("2"));

        link.api("STREAM.PURGE.O", json("{}"));

        await().until(() -> at("FOLLOWER", "/state/messages").equals("0"));
        assertThat(at("BACKUP", "/state/messages")).isEqualTo("2");
    }

    @Test
    void namesAStreamThatExistsAndDoesNotOverwriteIt() throws IOException {
        stream("CREATE", "KEPT", "");
        stream("CREATE", "LOST", "");
        publish("LOST");
        List<StreamCopy> copies = copy(nodes).copies();
        publish("KEPT");
        link.api("STREAM.DELETE.LOST", json("{}"));

        assertThat(new StreamRestore(nodes, backup, copies, workers)
                        .existing(NewerMqttStreams.find(nodes, copies, workers)))
                .containsExactly("stream KEPT of account a");
        restore(copies);

        assertThat(List.of(at("KEPT", "/state/messages"), at("LOST", "/state/messages")))
                .containsOnly("1");
    }

    @Test
    void aSupersededStreamLeavesItsSubjectsAndItsNameToTheOther() throws IOException {
        stream("CREATE", "S", "");
        StreamCopy one = copy(nodes).copies().getFirst();
        StreamCopy superseded = new StreamCopy("a", "local", "S", "", 0, true, null, one.part());
        deleteAll();

        StreamRestore restore = restore(List.of(superseded, one));

        assertThat(restore.creationTimes()).containsEntry(one, at("S", "/created"));
        assertThat(at("S", "/config/subjects/0")).isEqualTo("S");
        assertThat(at("S_local", "/config/subjects/0")).isEqualTo("$PENSTOCK.restored.S_local");
        assertThat(output.toString()).contains("is restored as S_local", "gets the subject");
    }

    @Test
    void aRegionThatIsAwayMakesTheBackupIncomplete() throws IOException {
        assertThat(copy(nodes(false)).missing()).singleElement().asString().startsWith("all streams in local");
    }

    @Test
    void publishesTheUnreadUsageReportsAgain() throws IOException {
        stream("CREATE", "USAGE", ",'subjects':['usage.>']");
        publish("usage.a", "usage.read", "usage.b", "usage.c");
        link.api("STREAM.MSG.DELETE.USAGE", json("{'seq':2}"));
        UsageReports reports = new UsageReports(nodes, backup);

        List<Manifest.Usage> saved = reports.save();
        deleteAll();
        stream("CREATE", "USAGE", ",'subjects':['usage.>']");
        reports.restore(saved);

        assertThat(saved)
                .extracting(Manifest.Usage::region, Manifest.Usage::reports)
                .containsExactly(tuple("local", 3L));
        assertThat(reports.missing()).isEmpty();
        assertThat(at("USAGE", "/state/messages")).isEqualTo("3");
        assertThat(link.api("STREAM.MSG.GET.USAGE", json("{'seq':3}"))
                        .get("message")
                        .toString())
                .contains("\"usage.c\"", "\"YWJj\"");
    }
}
