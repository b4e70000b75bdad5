package io.penstock.admin.backup.streams;

import static io.penstock.admin.TestingHttpService.json;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.nats.client.impl.Headers;
import io.penstock.admin.backup.archive.Manifest.StreamCopy;
import io.penstock.admin.backup.service.Installation;
import io.penstock.claims.Import;
import io.penstock.claims.ShareKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a restore brings back of streams that republish to each other during the backup. */
@Tag("wire")
class RepublishRingsWireTest extends TestingBackups {
    private static final String QUEUE = ",'retention':'workqueue'";

    private static final Headers DEAD_LETTER = new Headers().add("Penstock-Dead-Stream", "OTHER");

    /** Together, these are more than any hold keeps. */
    private static final int LARGE_JOBS = 24;

    private void makeARingOfRepublishing(String settingsOfA) throws IOException {
        makeARingOfRepublishing(settingsOfA, "");
    }

    /** B is copied first, unless only A replaces messages. A passes on what it stores on {@code a.out}. */
    private void makeARingOfRepublishing(String settingsOfA, String settingsOfB) throws IOException {
        stream("CREATE", "A", ",'subjects':['a.*'],'republish':{'src':'a.out','dest':'b.in'}" + settingsOfA);
        stream("CREATE", "B", ",'subjects':['b.*'],'republish':{'src':'b.out','dest':'a.out'}" + settingsOfB);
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
        stream("CREATE", "A", ",'subjects':['a.*'],'republish':{'src':'a.out','dest':'b.in'}" + QUEUE);
        stream("CREATE", "B", ",'subjects':['b.*'],'republish':{'src':'b.out','dest':'q'}" + QUEUE);
        stream("CREATE", "Q", ",'subjects':['q'],'republish':{'src':'q','dest':'a.out'}" + QUEUE);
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
        makeARingOfRepublishing(QUEUE, QUEUE);
        afterFirstStream(folder, () -> {
            link.connection().jetStream().publish("a.out", DEAD_LETTER, new byte[1]);
            await().until(() -> at("B", "/state/messages").equals("1"));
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
        makeARingOfRepublishing(",'max_msgs_per_subject':1", QUEUE);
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

    private void publishLargeJobs(String subject) throws IOException {
        for (int i = 0; i < LARGE_JOBS; i++) {
            link.ask(subject, new byte[512 << 10], Link.ANSWER);
        }
    }

    private long last(String stream) throws IOException {
        return Long.parseLong(at(stream, "/state/last_seq"));
    }

    /** Large jobs pass from one stream through A to the receiver, with no wait. */
    private Executable flood(String subject, String receiver, int storedPerJob) {
        return () -> {
            long end = last(receiver) + (long) storedPerJob * LARGE_JOBS;
            publishLargeJobs(subject);
            await().until(() -> last(receiver) == end);
        };
    }

    @Test
    void aBusyRingIsCutAtAStreamThatKeepsItsMessagesAndCopiedOnce(@TempDir Path folder) throws IOException {
        makeARingOfRepublishing(",'max_msgs_per_subject':1");
        afterFirstStream(folder, flood("b.out", "B", 2));

        List<StreamCopy> copies = wholeBackup();

        assertThat(copies)
                .extracting(StreamCopy::name, copy -> copy.part().name())
                .containsExactly(tuple("A", "stream-000001"), tuple("B", "stream-000002"));
        deleteAll();
        restore(copies);
        await().until(() -> last("A") == LARGE_JOBS);
    }

    @Test
    void aBusyRingOfTwoQueuesNeitherWaitsNorIsCopiedAgain(@TempDir Path folder) throws IOException {
        makeARingOfRepublishing(QUEUE, QUEUE);
        afterFirstStream(folder, flood("b.out", "B", 2));

        assertThat(wholeBackup())
                .extracting(StreamCopy::name, copy -> copy.part().name())
                .containsExactly(tuple("B", "stream-000001"), tuple("A", "stream-000002"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void jobsThatDoNotFitIntoAHoldWaitAndNoneIsLost(boolean sourced, @TempDir Path folder) throws IOException {
        stream(
                "CREATE",
                "A",
                ",'subjects':['a.>'],'republish':{'src':'*.out.*','dest':'b.in.{{wildcard(2)}}'}" + QUEUE
                        + (sourced ? ",'sources':[{'name':'LOG'}]" : ""));
        stream("CREATE", "B", ",'subjects':['b.>'],'republish':{'src':'b.out','dest':'c.back'}" + QUEUE);
        stream(
                "CREATE",
                "C",
                ",'subjects':['c.>'],'republish':{'src':'c.out.*','dest':'a.out.{{wildcard(1)}}'}" + QUEUE);
        stream("CREATE", "LOG", ",'subjects':['log.>']");
        int jobs = 14;
        Executable fill = () -> {
            for (int i = 0; i < jobs; i++) {
                link.ask((sourced ? "log.out." : "c.out.") + i, new byte[512 << 10], Link.ANSWER);
            }
            await().until(() -> last("B") >= 8);
            await().during(Duration.ofMillis(500)).until(() -> last("B") < jobs);
            // Workers finish the jobs here, so only the hold has them.
            link.api("STREAM.PURGE.A", json("{}"));
        };
        afterStreams(folder, Map.of(1, fill));

        List<StreamCopy> copies = wholeBackup();

        assertThat(copies.getFirst())
                .extracting(StreamCopy::name, StreamCopy::messages)
                .containsExactly("B", 0L);
        await().until(() -> last("B") == jobs);
        deleteAll();
        restore(copies);
        await().until(() -> jobsIn("B", "b.in.").size() == jobs);
    }

    /** Dead letters do not wait for a full hold. */
    private void publishDeadLetters(int count) throws Exception {
        long end = last("B") + count;
        for (int i = 0; i < count; i++) {
            link.connection().jetStream().publish("a.out", DEAD_LETTER, new byte[512 << 10]);
        }
        await().until(() -> last("B") == end);
        link.api("STREAM.PURGE.A", json("{}"));
    }

    @Test
    void aHoldRestoresWhatCouldNotWaitForIt(@TempDir Path folder) throws IOException {
        makeARingOfRepublishing(QUEUE, QUEUE);
        afterFirstStream(folder, () -> publishDeadLetters(19));
        List<StreamCopy> copies = wholeBackup();
        assertThat(copies).extracting(StreamCopy::messages).containsExactly(0L, 0L);
        deleteAll();

        restore(copies);

        await().until(() -> last("B") == 19);
    }

    @Test
    void aHoldThatLapsesInBothCopiesFailsItsAccountAlone(@TempDir Path folder) throws IOException {
        makeARingOfRepublishing(QUEUE, QUEUE);
        Executable overflow = () -> publishDeadLetters(LARGE_JOBS);
        afterStreams(folder, Map.of(1, overflow, 3, overflow));
        StreamBackup streams = new StreamBackup(nodes, backup, workers);
        streams.copy(List.of(TENANT.a, TENANT.b));

        streams.catchUp(List.of());

        assertThat(streams.failedAccounts())
                .containsExactly("account a: a job that A passed to B meanwhile may be in neither copy");
        assertThat(streams.missing()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", QUEUE})
    void theOperatorsBackupOfARingUnderLoadRestoresEveryEarlierJob(String kind, @TempDir Path folder) throws Exception {
        // Each job passes A, B and C, and ends in A.
        stream("CREATE", "A", ",'subjects':['a.>'],'republish':{'src':'a.job.*','dest':'b.{{wildcard(1)}}'}" + kind);
        stream("CREATE", "B", ",'subjects':['b.*'],'republish':{'src':'b.*','dest':'c.{{wildcard(1)}}'}" + kind);
        stream("CREATE", "C", ",'subjects':['c.*'],'republish':{'src':'c.*','dest':'a.end.{{wildcard(1)}}'}" + kind);
        AtomicBoolean running = new AtomicBoolean(true);
        List<StreamCopy> copies;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                Link client = nodes.link("a", nodes.regions().getFirst())) {
            Future<?> load = threads.submit(() -> {
                for (int job = 1; running.get(); job++) {
                    client.ask("a.job." + job, new byte[1024], Link.ANSWER);
                }
                return null;
            });
            Executable goOn = () -> {
                long from = last("C");
                await().until(() -> last("C") > from + 50);
            };
            try {
                await().until(() -> last("C") > 50);
                afterStreams(folder, Map.of(1, goOn, 2, goOn));
                copies = wholeBackup();
            } finally {
                running.set(false);
            }
            load.get();
        }
        assertThat(copies).extracting(StreamCopy::name).containsExactly("B", "C", "A");
        deleteAll();

        restore(copies);

        // A is copied last, so it has jobs that the other copies lack.
        Set<String> jobs = jobsIn("A", "a.job.");
        assertThat((long) jobs.size()).isGreaterThan(copies.getFirst().messages() + 50);
        await().untilAsserted(() -> assertThat(List.of(jobsIn("B", "b."), jobsIn("C", "c."), jobsIn("A", "a.end.")))
                .containsOnly(jobs));
    }

    private Set<String> jobsIn(String stream, String prefix) throws IOException {
        return link.api("STREAM.INFO." + stream, json("{'subjects_filter':'" + prefix + "*'}"))
                .at("/state/subjects")
                .propertyStream()
                .map(subject -> subject.getKey().substring(prefix.length()))
                .collect(Collectors.toSet());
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
            assertThat(streams.failedAccounts()).isEmpty();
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
