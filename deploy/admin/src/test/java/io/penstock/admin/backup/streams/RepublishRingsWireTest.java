package io.penstock.admin.backup.streams;

import static io.penstock.admin.TestingHttpService.json;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.penstock.admin.backup.archive.Manifest.StreamCopy;
import io.penstock.admin.backup.service.Installation;
import io.penstock.claims.Import;
import io.penstock.claims.ShareKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What a restore brings back of streams that republish to each other during the backup. */
@Tag("wire")
class RepublishRingsWireTest extends TestingBackups {
    /** B is copied first. A passes on what it stores on {@code a.out}. */
    private void makeARingOfRepublishing(String settingsOfA) throws IOException {
        stream("CREATE", "A", ",'subjects':['a.*'],'republish':{'src':'a.out','dest':'b.in'}" + settingsOfA);
        stream("CREATE", "B", ",'subjects':['b.*'],'republish':{'src':'b.out','dest':'a.out'}");
    }

    @Test
    void aRingOfRepublishingThatStaysBusyIsRestoredWhole(@TempDir Path folder) throws IOException {
        makeARingOfRepublishing("");
        passAJob("a.out", "B");
        afterStreams(folder, Map.of(1, () -> passAJob("a.out", "B"), 3, () -> passAJob("a.out", "B")));

        List<StreamCopy> copies = wholeBackup();

        assertThat(copies)
                .extracting(StreamCopy::name, StreamCopy::messages)
                .containsExactly(tuple("B", 1L), tuple("A", 2L));
        deleteAll();
        restore(copies);
        publish("a.out");
        await().until(() -> republishedIn("B").contains("3"));
        assertThat(republishedIn("B")).containsExactly("1", "2", "3");
    }

    /** The sequences that a stream's messages have in the stream that republished them. */
    private List<String> republishedIn(String stream) throws IOException {
        List<String> sequences = new ArrayList<>();
        for (long at = 1; at <= Long.parseLong(at(stream, "/state/last_seq")); at++) {
            byte[] headers = link.api("STREAM.MSG.GET." + stream, json("{'seq':" + at + "}"))
                    .at("/message/hdrs")
                    .binaryValue();
            sequences.add(new String(headers, US_ASCII).replaceFirst("(?s).*Nats-Sequence: (\\d+).*", "$1"));
        }
        return sequences;
    }

    @Test
    void aJobThatPassesThroughARingOfRepublishingAndStaysInNoCopyIsRestored(@TempDir Path folder) throws IOException {
        makeARingOfRepublishing(",'retention':'workqueue'");
        stream("CREATE", "Q", ",'subjects':['q'],'republish':{'src':'q','dest':'a.out'}");
        afterFirstStream(folder, () -> {
            passAJob("q", "B");
            link.api("STREAM.PURGE.Q", json("{}"));
            link.api("STREAM.PURGE.A", json("{}"));
        });

        List<StreamCopy> copies = wholeBackup();

        assertThat(copies).extracting(StreamCopy::messages).containsExactly(0L, 0L, 0L);
        deleteAll();
        restore(copies);
        await().until(() -> republishedIn("B").equals(List.of("1")));
    }

    @Test
    void aMessageThatIsErasedDuringTheBackupIsNotRepublishedByTheRestore(@TempDir Path folder) throws IOException {
        makeARingOfRepublishing(",'retention':'workqueue'");
        afterFirstStream(folder, () -> {
            publish("b.out");
            await().until(() -> at("B", "/state/messages").equals("2"));
            link.api("STREAM.MSG.DELETE.A", json("{'seq':1}"));
        });
        List<StreamCopy> copies = wholeBackup();
        deleteAll();

        restore(copies);

        passAJob("a.out", "B");
        assertThat(republishedIn("B")).containsExactly("2");
    }

    @Test
    void theHoldOfABucketInARingRefusesNoPublishAndItsLatestValueIsRestored(@TempDir Path folder) throws IOException {
        makeARingOfRepublishing(",'max_msgs_per_subject':1");
        afterFirstStream(folder, () -> {
            for (int i = 0; i < 20; i++) {
                link.ask("a.out", new byte[512 << 10], Link.ANSWER);
            }
            await().until(() -> at("B", "/state/messages").equals("20"));
        });

        List<StreamCopy> copies = wholeBackup();

        assertThat(copies).extracting(StreamCopy::messages).containsExactly(0L, 1L);
        deleteAll();
        restore(copies);
        await().until(() -> republishedIn("B").contains("20"));
    }

    @Test
    void aHoldThatLapsesInBothCopiesIsNamedAndTheBackupIsNotIncomplete(@TempDir Path folder) throws IOException {
        makeARingOfRepublishing(",'max_msgs_per_subject':1");
        Executable overflow = () -> {
            long stored = Long.parseLong(at("B", "/state/messages"));
            for (int i = 0; i < 10; i++) {
                link.ask("b.out", new byte[512 << 10], Link.ANSWER);
            }
            await().until(() -> Long.parseLong(at("B", "/state/messages")) == stored + 20);
        };
        afterStreams(folder, Map.of(1, overflow, 3, overflow));
        StreamBackup streams = copy(nodes);

        streams.catchUp(List.of());

        assertThat(streams.doubts())
                .containsExactly("account a: a job that A passed to B meanwhile may be in neither copy");
        assertThat(streams.missing()).isEmpty();
    }

    @Test
    void aRingOfRepublishingBetweenAccountsIsRestoredWhole(@TempDir Path folder) throws IOException {
        // The order goes by the accounts' imports alone, so the way back needs no import on the node.
        Installation.Account a = new Installation.Account(
                "a",
                true,
                true,
                TENANT.a.publicKey(),
                List.of(new Import(
                        "back", "back", TENANT.b.publicKey(), "", "", "a.in", ShareKind.STREAM, false, false)));
        stream("CREATE", "A", ",'subjects':['a.*'],'republish':{'src':'a.out','dest':'out.job'}");
        try (Link importer = nodes.link("b", nodes.regions().getFirst())) {
            importer.api(
                    "STREAM.CREATE.B",
                    json("{'name':'B','subjects':['in.job','b'],'republish':{'src':'b','dest':'back'}}"));
            Callable<Boolean> hasTheJob =
                    () -> importer.info("B").orElseThrow().at("/state/messages").asInt() == 1;
            afterFirstStream(folder, () -> {
                publish("a.out");
                await().until(hasTheJob);
            });
            StreamBackup streams = new StreamBackup(nodes, backup, workers);
            streams.copy(List.of(TENANT.b, a));
            streams.catchUp(List.of());
            assertThat(streams.doubts()).isEmpty();
            assertThat(streams.copies())
                    .extracting(StreamCopy::name, StreamCopy::messages)
                    .containsExactly(tuple("B", 0L), tuple("A", 1L));
            deleteAll();
            importer.api("STREAM.DELETE.B", json("{}"));

            new StreamRestore(nodes, backup, streams.copies().subList(1, 2), workers).restore(/* survivors= */ false);
            restore(streams.copies());

            await().until(hasTheJob);
            importer.api("STREAM.DELETE.B", json("{}"));
        }
    }
}
