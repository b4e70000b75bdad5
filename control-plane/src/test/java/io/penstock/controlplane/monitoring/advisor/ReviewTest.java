package io.penstock.controlplane.monitoring.advisor;

import static io.penstock.controlplane.monitoring.advisor.FindingKind.ABANDONED_CONSUMER;
import static io.penstock.controlplane.monitoring.advisor.FindingKind.ACK_WAIT_TOO_SHORT;
import static io.penstock.controlplane.monitoring.advisor.FindingKind.CREDENTIAL_EXPIRING;
import static io.penstock.controlplane.monitoring.advisor.FindingKind.CREDENTIAL_UNUSED;
import static io.penstock.controlplane.monitoring.advisor.FindingKind.DROPPING_UNREAD;
import static io.penstock.controlplane.monitoring.advisor.FindingKind.EDGE_SITE_FLAPPING;
import static io.penstock.controlplane.monitoring.advisor.FindingKind.MEMORY_IN_PRODUCTION;
import static io.penstock.controlplane.monitoring.advisor.FindingKind.NO_BYTE_LIMIT;
import static io.penstock.controlplane.monitoring.advisor.FindingKind.NO_DEAD_LETTERS;
import static io.penstock.controlplane.monitoring.advisor.FindingKind.NO_MAX_DELIVER;
import static io.penstock.controlplane.monitoring.advisor.FindingKind.NO_REPLICA_TO_SPARE;
import static io.penstock.controlplane.monitoring.advisor.FindingKind.ONE_REPLICA_IN_PRODUCTION;
import static io.penstock.controlplane.monitoring.advisor.FindingKind.REDELIVERY_STORM;
import static io.penstock.controlplane.monitoring.advisor.FindingKind.REFUSED_PUBLISHES;
import static io.penstock.controlplane.testing.SampleOf.START;
import static io.penstock.controlplane.testing.SampleOf.account;
import static io.penstock.controlplane.testing.SampleOf.consumer;
import static io.penstock.controlplane.testing.SampleOf.stream;
import static io.penstock.controlplane.testing.SampleOf.unlisted;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.penstock.connectorapi.ConnectorState;
import io.penstock.controlplane.activity.edge.EdgeSiteStates;
import io.penstock.controlplane.activity.sample.ConsumerSample;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.delivery.connector.ConnectorRows;
import io.penstock.controlplane.recovery.snapshot.ScheduleOutcomes;
import io.penstock.controlplane.testing.SampleOf;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The rules, over sequences of samples. */
class ReviewTest {
    private static final long DAY = 86_400;
    private static final String SLOW = "redeliveries:4,acks:20,ack_latency:{count:20,p99:1800000000}";

    private Review review = Review.NONE;
    private boolean production = true;
    private Optional<JsonNode> mqtt = Optional.of(MissingNode.getInstance());
    private List<ConnectorRows.Health> connectors = List.of();
    private List<ScheduleOutcomes.Run> runs = List.of();
    private List<Facts.Credential> credentials = List.of();
    private Optional<Set<String>> connected = Optional.of(Set.of());
    private Optional<List<EdgeSiteStates.State>> sites = Optional.of(List.of());
    private DeadLetterCounts.Counted deadLetters = new DeadLetterCounts.Counted(Set.of(), List.of(), true);

    @Test
    void findsNothingOnAHealthyAccount() {
        String ephemeral = "name:'E',num_pending:5,config:{durable_name:null,max_deliver:-1,metadata:null}";
        credentials = List.of(credential("fresh", 0, null, 90), credential("short-lived", 0, null, 1));
        for (int busy = 0; busy < 3; busy++) {
            assertThat(check(account(
                            busy * 60L,
                            stream(
                                    "state:{first_seq:%d}".formatted(1 + busy * 500),
                                    "discarded:" + busy * 500,
                                    consumer(
                                            "delivered:{stream_seq:5000},num_pending:3",
                                            "acks:%d,naks:%2$d,redeliveries:%2$d".formatted(busy * 9000, busy * 200)),
                                    consumer(ephemeral, ""),
                                    consumer(
                                            "name:'ordered',config:{ack_policy:'none',max_deliver:1,metadata:null}",
                                            "")),
                            stream(
                                    "config:{name:'KV_settings',max_bytes:-1}",
                                    "discarded:" + busy,
                                    consumer(ephemeral, "")),
                            stream("config:{name:'OBJ_files',max_bytes:-1,discard:'new'}", ""),
                            stream(
                                    "config:{name:'DEAD_LETTERS',max_bytes:-1,metadata:{'penstock.dead_letters':'true'}}",
                                    "",
                                    consumer("config:{max_deliver:-1}", "")))))
                    .isEmpty();
        }
    }

    @Test
    void aShortAckWaitEndsWithItsFixThoughTheCountersStay() {
        check(withConsumer(0, "", ""));
        assertThat(check(withConsumer(60, "", SLOW))).containsExactly(ACK_WAIT_TOO_SHORT);
        assertThat(fix()).isEqualTo("{\"ack_wait\":\"5s\"}");
        assertThat(check(withConsumer(61, "config:{ack_wait:5000000000}", SLOW)))
                .isEmpty();
    }

    @Test
    void raisesTheBackoffThatReplacesAckWait() {
        check(withConsumer(0, "", ""));
        check(withConsumer(60, "config:{backoff:[1000000000,60000000000]}", SLOW));
        assertThat(fix()).isEqualTo("{\"ack_wait\":\"5s\",\"backoff\":[\"5s\",\"1m\"]}");
    }

    @Test
    void offersAHoldAndThenComparesTheWorkWithIt() {
        check(withConsumer(0, "", ""));
        check(withConsumer(60, "", SLOW));
        assertThat(finding().fixes().getLast().body()).hasToString("{\"hold\":\"15m\"}");
        String held = "config:{metadata:{'penstock.hold':'15m'}}";
        assertThat(check(withConsumer(61, held, SLOW))).isEmpty();
        assertThat(check(withConsumer(62, held, SLOW + ",redeliveries:5"))).isEmpty();
        check(withConsumer(63, held, "redeliveries:6,ack_latency:{count:20,p99:1000000000000}"));
        assertThat(fix()).isEqualTo("{\"hold\":\"1h\"}");
    }

    @Test
    void nakDelaysEndAStorm() {
        String storm = "redeliveries:100,naks:100";
        check(withConsumer(0, "", ""));
        assertThat(check(withConsumer(1, "", storm))).containsExactly(REDELIVERY_STORM);
        assertThat(check(withConsumer(2, "config:{metadata:{'penstock.nak_delay':'1s'}}", storm)))
                .isEmpty();
    }

    @Test
    void workersThatNeverAcknowledgeAreNotOfferedDeadLetters() {
        String taken = "num_ack_pending:20,num_redelivered:20,config:{max_deliver:-1,metadata:null}";
        check(withConsumer(0, taken, ""));
        assertThat(check(withConsumer(1, taken, "redeliveries:100"))).containsExactly(REDELIVERY_STORM);
        Finding storm = review.entries().getFirst().finding();
        assertThat(storm.advice()).startsWith("Make the workers acknowledge");
        assertThat(storm.fixes()).extracting(Fix::action).containsExactly(Fix.Action.PAUSE_CONSUMER);
    }

    @Test
    void slowWorkWithoutTimeoutsIsFine() {
        check(withConsumer(0, "", ""));
        assertThat(check(withConsumer(60, "", SLOW + ",naks:4"))).isEmpty();
    }

    @Test
    void aStormBeginsAtItsThresholdAndEndsWithItsWindow() {
        check(withConsumer(0, "", ""));
        assertThat(check(withConsumer(60, "", "redeliveries:99,naks:99"))).isEmpty();
        assertThat(check(withConsumer(120, "", "redeliveries:100,naks:100"))).containsExactly(REDELIVERY_STORM);
        assertThat(check(withConsumer(1019, "", "redeliveries:100,naks:100"))).containsExactly(REDELIVERY_STORM);
        assertThat(check(withConsumer(1020, "", "redeliveries:100,naks:100"))).isEmpty();
    }

    @Test
    void oldCountsAreNoNewsAndANewLeaderEndsNothing() {
        assertThat(check(withConsumer(0, "", null))).isEmpty();
        assertThat(check(withConsumer(60, "", "redeliveries:5000,naks:5000"))).isEmpty();
        assertThat(check(withConsumer(120, "", "redeliveries:5200,naks:5200"))).containsExactly(REDELIVERY_STORM);
        assertThat(check(withConsumer(180, "", "counted_since:'2030-01-10T00:02:30Z'")))
                .containsExactly(REDELIVERY_STORM);
        assertThat(check(withConsumer(181, "config:{pause_until:'2030-01-11T00:00:00Z'}", "redeliveries:300,naks:300")))
                .isEmpty();
    }

    @Test
    void missingDataEndsNoFinding() {
        check(withConsumer(0, "", ""));
        check(withConsumer(60, "", "redeliveries:100,naks:100"));
        for (Sample blind : List.of(
                withConsumer(120, "", null),
                unlisted(180),
                account(
                        240,
                        new StreamSample(
                                new StreamInfo(SampleOf.json("config:{name:'S'}")),
                                MissingNode.getInstance(),
                                List.of(),
                                false)))) {
            assertThat(check(blind)).endsWith(REDELIVERY_STORM);
            assertThat(review.entries().getLast().confirmed()).isFalse();
        }
        assertThat(check(account(300))).isEmpty();
    }

    @Test
    void asksForAMaxDeliverAndThenForDeadLetters() {
        assertThat(check(withConsumer(0, "config:{max_deliver:-1,metadata:null}", "")))
                .containsExactly(NO_MAX_DELIVER);
        assertThat(fix()).isEqualTo("{\"max_deliver\":5}");
        assertThat(check(withConsumer(1, "config:{max_deliver:9,metadata:null}", "")))
                .containsExactly(NO_DEAD_LETTERS);
        assertThat(fix()).contains("\"max_deliver\":9");
    }

    @Test
    void aConsumerIsAbandonedOnlyWhileItHoldsOldMessagesUnattended() {
        String holding = "num_pending:10,delivered:{last_active:'2030-01-10T00:00:00Z'}";
        String interest = "config:{retention:'interest'}";
        assertThat(check(account(DAY - 1, stream(interest, "", consumer(holding, "")))))
                .isEmpty();
        assertThat(check(account(DAY, stream(interest, "", consumer(holding, "")))))
                .containsExactly(ABANDONED_CONSUMER);
        for (String excuse : List.of(",num_waiting:1", ",push_bound:true", ",paused:true", ",num_pending:0")) {
            assertThat(check(account(DAY, stream(interest, "", consumer(holding + excuse, "")))))
                    .as(excuse)
                    .isEmpty();
        }
        assertThat(check(account(
                        DAY, stream(interest + ",state:{first_ts:'2030-01-10T23:00:00Z'}", "", consumer(holding, "")))))
                .isEmpty();
        assertThat(check(withConsumer(DAY, holding, ""))).isEmpty();
    }

    @Test
    void countsOnlyTheDroppedMessagesThatWereUnread() {
        ConsumerSample behind = consumer("num_pending:10,delivered:{stream_seq:70}", "");
        check(account(0, stream("", "")));
        assertThat(check(account(
                        60,
                        stream(
                                "config:{max_msgs:10},state:{first_seq:101}",
                                "discarded:100,discarded_unread:30",
                                behind))))
                .containsExactly(DROPPING_UNREAD);
        assertThat(finding().evidence().getFirst().value()).isEqualTo(30);
        assertThat(fix()).isEqualTo("{\"max_msgs\":20}");
        assertThat(check(account(
                        61,
                        stream(
                                "config:{max_msgs:20},state:{first_seq:101}",
                                "discarded:101,discarded_unread:31",
                                behind))))
                .isEmpty();
    }

    @Test
    void aWorkQueueThatDropsShouldRefuseInstead() {
        check(account(0, stream("", "")));
        assertThat(check(account(60, stream("config:{retention:'workqueue'}", "discarded_unread:3"))))
                .containsExactly(DROPPING_UNREAD);
        assertThat(fix()).isEqualTo("{\"discard\":\"new\"}");
    }

    @Test
    void refusedPublishesEndWithMoreRoom() {
        check(account(0, stream("", "")));
        assertThat(check(account(60, stream("config:{discard:'new'}", "refused_without_reply:7"))))
                .containsExactly(REFUSED_PUBLISHES);
        assertThat(fix()).isEqualTo("{\"max_bytes\":2000000}");
        assertThat(check(account(61, stream("config:{discard:'new',max_bytes:2000000}", "refused_without_reply:9"))))
                .isEmpty();
    }

    @Test
    void theProposedByteLimitRemovesNothingAndDoesNotFollowEachMessage() {
        assertThat(check(account(0, stream("config:{max_bytes:-1},state:{bytes:300000000}", ""))))
                .containsExactly(NO_BYTE_LIMIT);
        assertThat(fix()).isEqualTo("{\"max_bytes\":1073741824}");
        String etag = finding().etag();
        check(account(1, stream("config:{max_bytes:-1},state:{bytes:310000000}", "")));
        assertThat(finding().etag()).isEqualTo(etag);
        check(account(2, stream("config:{max_bytes:-1,description:'x'},state:{bytes:310000000}", "")));
        assertThat(finding().etag()).isNotEqualTo(etag);
    }

    @Test
    void aByteLimitMakesAQueueRefuseJobsInsteadOfDroppingThem() {
        check(account(0, stream("config:{max_bytes:-1,retention:'workqueue'}", "")));
        assertThat(fix()).isEqualTo("{\"max_bytes\":52428800,\"discard\":\"new\"}");
        check(account(1, stream("config:{max_bytes:-1,retention:'interest'}", "")));
        assertThat(fix()).contains("\"discard\":\"new\"");
    }

    @Test
    void memoryAndOneReplicaMatterInProductionOnly() {
        StreamSample fragile = stream("config:{storage:'memory',num_replicas:1}", "");
        assertThat(check(account(0, fragile))).containsExactly(MEMORY_IN_PRODUCTION, ONE_REPLICA_IN_PRODUCTION);
        assertThat(check(account(1, fragile, stream("config:{name:'S_FILE',mirror:{name:'S'}}", ""))))
                .containsExactly(ONE_REPLICA_IN_PRODUCTION);
        check(account(2, stream("config:{storage:'memory',retention:'workqueue'}", "")));
        assertThat(finding().fixes())
                .as("a mirror would take the queue's messages")
                .isEmpty();
        production = false;
        assertThat(check(account(3, fragile))).isEmpty();
    }

    @Test
    void anOfflineReplicaLeavesNoneToSpareAndEndsADismissal() {
        assertThat(check(account(0, stream("cluster:{leader:'a',replicas:[{current:false},{current:true}]}", ""))))
                .isEmpty();
        assertThat(check(account(1, stream("config:{num_replicas:2}", "")))).containsExactly(NO_REPLICA_TO_SPARE);
        assertThat(fix()).isEqualTo("{\"num_replicas\":3}");
        review = review.dismissing(review.entries().getFirst(), new Review.Dismissal(START, "ada", ""));
        check(account(2, stream("config:{num_replicas:2}", "")));
        assertThat(review.entries().getFirst().dismissal()).isNotNull();
        assertThat(check(account(3, stream("cluster:{leader:'a',replicas:[{offline:true},{current:true}]}", ""))))
                .containsExactly(NO_REPLICA_TO_SPARE);
        assertThat(review.entries().getFirst().dismissal()).isNull();
        assertThat(finding().fixes()).isEmpty();
    }

    @Test
    void aLongConnectionCountsAsUse() {
        credentials = List.of(credential("app", 0, START, 365));
        assertThat(check(account(30 * DAY - 1))).isEmpty();
        connected = Optional.empty();
        assertThat(check(account(40 * DAY))).isEmpty();
        connected = Optional.of(Set.of("app"));
        assertThat(check(account(41 * DAY))).isEmpty();
        connected = Optional.of(Set.of());
        assertThat(check(account(70 * DAY))).isEmpty();
        assertThat(check(account(71 * DAY))).containsExactly(CREDENTIAL_UNUSED);
    }

    @Test
    void anExpiryIsReportedUntilTheUserHasANewerCredential() {
        Facts.Credential old = credential("app", 0, START.plusSeconds(70 * DAY), 90);
        credentials = List.of(old);
        assertThat(check(account(76 * DAY - 1))).isEmpty();
        assertThat(check(account(76 * DAY))).containsExactly(CREDENTIAL_EXPIRING);
        assertThat(check(account(91 * DAY))).as("an expiry is no recovery").containsExactly(CREDENTIAL_EXPIRING);
        credentials = List.of(old, credential("app", 91, null, 90));
        assertThat(check(account(91 * DAY + 1))).isEmpty();
    }

    @Test
    void aFlappingSiteIsCountedAgainAfterItsFix() {
        sites = site(10, 20);
        assertThat(check(account(25))).isEmpty();
        sites = site(10, 20, 30);
        assertThat(check(account(35))).containsExactly(EDGE_SITE_FLAPPING);
        review = review.without(finding(), START.plusSeconds(36));
        sites = site(10, 20, 30, 40, 50);
        assertThat(check(account(55))).isEmpty();
        sites = site(10, 20, 30, 40, 50, 60);
        assertThat(check(account(65))).containsExactly(EDGE_SITE_FLAPPING);
        sites = Optional.empty();
        assertThat(check(account(DAY))).containsExactly(EDGE_SITE_FLAPPING);
    }

    @Test
    void aSiteIsWatchedUntilItsOutageIsFound() {
        sites = link(false, true, null);
        assertThat(check(account(0))).as("never connected").isEmpty();
        assertThat(isWatched(account(0))).isFalse();
        sites = link(false, true, START);
        assertThat(check(account(119))).isEmpty();
        assertThat(isWatched(account(119))).isTrue();
        assertThat(check(account(120))).containsExactly(FindingKind.EDGE_SITE_DISCONNECTED);
        assertThat(isWatched(account(120))).isFalse();
        sites = link(false, false, null);
        assertThat(check(account(180))).containsExactly(FindingKind.EDGE_SITE_DISCONNECTED);
        sites = link(true, true, START);
        assertThat(check(account(240))).isEmpty();
        assertThat(isWatched(account(240))).isTrue();
    }

    @Test
    void aConnectorIsFoundWhenItStallsOrRetriesForLong() {
        Instant since = account(0).time();
        connectors =
                List.of(new ConnectorRows.Health("conn_1", "in", ConnectorState.RETRYING, "Wrong password.", since));
        assertThat(check(account(0))).isEmpty();
        assertThat(isWatched(account(0))).isTrue();
        assertThat(check(account(3600))).containsExactly(FindingKind.CONNECTOR_STALLED);
        assertThat(finding().summary()).contains("Wrong password.");
        assertThat(finding().target().consolePath()).isEqualTo("/connectors/conn_1");
        connectors = List.of(new ConnectorRows.Health("conn_1", "in", ConnectorState.PAUSED, null, since));
        assertThat(check(account(3600))).isEmpty();
        connectors = List.of(new ConnectorRows.Health("conn_1", "in", ConnectorState.STALLED, "Too large.", null));
        assertThat(check(account(3600))).containsExactly(FindingKind.CONNECTOR_STALLED);
    }

    @Test
    void aFailedSnapshotIsFoundUntilARunSucceeds() {
        Sample sample = account(0, stream("", ""));
        List<ScheduleOutcomes.Run> running = List.of(new ScheduleOutcomes.Run("S", true, null));
        runs = running;
        assertThat(check(sample)).isEmpty();
        runs = List.of(new ScheduleOutcomes.Run("S", false, "No room."));
        assertThat(check(sample)).containsExactly(FindingKind.SNAPSHOT_FAILED);
        assertThat(finding().target()).isEqualTo(Target.ofStream("S"));
        runs = running;
        assertThat(check(sample)).containsExactly(FindingKind.SNAPSHOT_FAILED);
        runs = List.of(new ScheduleOutcomes.Run("S", false, null));
        assertThat(check(sample)).isEmpty();
    }

    @Test
    void aFillingArchiveIsFoundWhileAStreamArchives() {
        StreamSample archiving = stream("config:{metadata:{'penstock.archive_after':'1h'}}", "");
        assertThat(check(archived(899, archiving))).isEmpty();
        assertThat(check(archived(900, archiving))).containsExactly(FindingKind.ARCHIVE_FULL);
        assertThat(finding().severity()).isEqualTo(Finding.Severity.WARNING);
        check(archived(1000, archiving));
        assertThat(finding().severity()).isEqualTo(Finding.Severity.CRITICAL);
        assertThat(check(account(0, archiving))).as("usage not read").containsExactly(FindingKind.ARCHIVE_FULL);
        assertThat(check(archived(1000, stream("", "")))).isEmpty();
    }

    private static Sample archived(long bytes, StreamSample stream) {
        var usage = SampleOf.json("max_archived_bytes:1000,archived_bytes:" + bytes);
        return new Sample("acct", START, List.of(stream), true, 1, usage, Optional.empty());
    }

    @Test
    void schemaViolationsAreFoundUntilTheirWindowEnds() {
        StreamSample violated = stream(
                "",
                "schemas:{rejected:2,warned:1,violations:[{schema:'orders',path:'$.id',rule:'missing',rejected:true}]}");
        assertThat(check(account(0, stream("", "schemas:{checked:50}")))).isEmpty();
        assertThat(check(account(60, violated))).containsExactly(FindingKind.SCHEMA_VIOLATIONS);
        assertThat(finding().summary()).contains("3 messages", "refused: orders at $.id: missing");
        assertThat(check(account(960, violated))).isEmpty();
    }

    @Test
    void mqttLossesAreFoundUntilTheirWindowEndsAndSurviveAnUnansweredCheck() {
        assertThat(check(account(0))).isEmpty();
        Optional<JsonNode> counts =
                Optional.of(SampleOf.json("dropped:{queue_full:5,delivery_denied:1,publish_denied:1,publish_limit:0}"));
        mqtt = counts;
        assertThat(check(account(60)))
                .containsExactly(FindingKind.MQTT_MESSAGES_DROPPED, FindingKind.MQTT_PUBLISHES_REFUSED);
        assertThat(finding().summary()).contains("dropped 6 messages");
        mqtt = Optional.empty();
        assertThat(check(account(120))).hasSize(2);
        mqtt = counts;
        assertThat(check(account(180))).hasSize(2);
        assertThat(check(account(960))).isEmpty();
    }

    @Test
    void refusalsWithoutRoomForADeadLetterAreCriticalAndCountedOnce() {
        assertThat(check(account(0))).isEmpty();
        mqtt = Optional.of(SampleOf.json("dropped:{publish_rejected:5,dead_letter_discarded:2}"));
        assertThat(check(account(60))).containsExactly(FindingKind.MQTT_PUBLISHES_REFUSED);
        assertThat(finding().severity()).isEqualTo(Finding.Severity.CRITICAL);
        assertThat(finding().summary()).contains("refused 5 messages", "no room for 2");
    }

    @Test
    void mqttLimitsAreFoundFromNineTenths() {
        mqtt = Optional.of(SampleOf.json("sessions:89,max_sessions:100,retained:{messages:89999}"));
        assertThat(check(account(0))).isEmpty();
        mqtt = Optional.of(SampleOf.json("sessions:89,shared_groups:1,max_sessions:100"));
        assertThat(check(account(60))).containsExactly(FindingKind.MQTT_SESSIONS_FULL);
        assertThat(finding().severity()).isEqualTo(Finding.Severity.WARNING);
        mqtt = Optional.empty();
        assertThat(check(account(120))).containsExactly(FindingKind.MQTT_SESSIONS_FULL);
        mqtt = Optional.of(SampleOf.json("sessions:89,retained:{messages:100000}"));
        assertThat(check(account(180))).containsExactly(FindingKind.MQTT_RETAINED_FULL);
        assertThat(finding().severity()).isEqualTo(Finding.Severity.CRITICAL);
    }

    @Test
    void aStalledOriginIsFoundUntilItCopiesAgain() {
        assertThat(check(source("stalled", 119))).isEmpty();
        assertThat(isWatched(source("stalled", 119))).isTrue();
        assertThat(check(source("stalled", 120))).containsExactly(FindingKind.ORIGIN_STALLED);
        assertThat(finding().summary()).contains("TILL (origin unreachable)");
        assertThat(check(source("connecting", 1))).containsExactly(FindingKind.ORIGIN_STALLED);
        assertThat(check(source("catching_up", 500))).isEmpty();
        String mirror = "mirror:{state:'stalled',lag_time:900000000000}";
        assertThat(check(account(0, stream("", mirror)))).containsExactly(FindingKind.ORIGIN_STALLED);
        assertThat(check(account(0, stream("config:{sealed:true}", mirror)))).isEmpty();
    }

    @Test
    void deadLettersBelongToTheirOnlyConsumerOrElseToTheirStream() {
        deadLetters =
                new DeadLetterCounts.Counted(Set.of("D"), List.of(new DeadLetterCounts.Pile("D", "dead.S.C", 2)), true);
        assertThat(check(account(0, stream("", "", consumer("", ""), consumer("name:'B'", "")))))
                .hasSize(1);
        assertThat(finding().target()).isEqualTo(Target.ofStream("D"));
        assertThat(check(withConsumer(1, "", ""))).containsExactly(FindingKind.DEAD_LETTERS_WAITING);
        assertThat(finding().target()).isEqualTo(Target.ofConsumer("S", "C"));
        deadLetters = new DeadLetterCounts.Counted(Set.of("D"), List.of(), false);
        assertThat(check(withConsumer(2, "", ""))).hasSize(1);
        deadLetters = new DeadLetterCounts.Counted(Set.of("D"), List.of(), true);
        assertThat(check(withConsumer(3, "", ""))).isEmpty();
        check(withConsumer(4, "", "dead_letters:{waiting:1,error:'no stream takes it'}"));
        assertThat(finding().kind()).isEqualTo(FindingKind.DEAD_LETTERS_REFUSED);
    }

    @Test
    void aByteLimitCanSpareUnreadMessagesAndAlwaysSparesDeadLetters() {
        check(account(0, stream("config:{max_bytes:-1}", "", consumer("", ""))));
        assertThat(finding().fixes().getLast().body().path("discard").asText()).isEqualTo("new");
        deadLetters = new DeadLetterCounts.Counted(Set.of("S"), List.of(), true);
        check(account(1, stream("config:{max_bytes:-1}", "")));
        assertThat(fix()).contains("\"discard\":\"new\"");
    }

    @Test
    void theCopyOnDiskHoldsAllThatItsOriginCan() {
        check(account(0, stream("config:{storage:'memory',max_bytes:-1}", "")));
        assertThat(fix()).contains("\"max_bytes\":-1,");
        check(account(1, stream("config:{storage:'memory',max_bytes:100000000}", "")));
        assertThat(fix()).contains("\"max_bytes\":200000000,");
    }

    @Test
    void sizesAreBinaryUnlessTypedInDecimalUnits() {
        assertThat(LongStream.of(10L << 30, 50_000_000, 50_000_001, 0).mapToObj(Figures::bytes))
                .containsExactly("10 GiB", "50 MB", "47.6 MiB", "0 B");
    }

    @Test
    void offersNoPauseInWhichMessagesWouldExpire() {
        ConsumerSample failing = consumer("", "redeliveries:100,naks:100");
        check(withConsumer(0, "", ""));
        check(account(1, stream("config:{max_age:901000000000}", "", failing)));
        assertThat(finding().fixes()).extracting(Fix::id).containsExactly("pause", "delay_naks");
        check(account(2, stream("config:{max_age:900000000000}", "", failing)));
        assertThat(finding().fixes()).extracting(Fix::id).containsExactly("delay_naks");
    }

    private static Sample source(String state, long behindSeconds) {
        return account(
                0,
                stream(
                        "",
                        "sources:[{name:'TILL',state:'%s',stall_reason:'origin_unreachable',lag_time:%d000000000}]"
                                .formatted(state, behindSeconds)));
    }

    private static Optional<List<EdgeSiteStates.State>> link(boolean up, boolean known, Instant ended) {
        return Optional.of(List.of(new EdgeSiteStates.State("edge", "shop", up, known, ended, List.of(), "Closed")));
    }

    private static Optional<List<EdgeSiteStates.State>> site(long... seconds) {
        return Optional.of(List.of(new EdgeSiteStates.State(
                "edge",
                "shop",
                true,
                true,
                null,
                LongStream.of(seconds).mapToObj(START::plusSeconds).toList(),
                null)));
    }

    private static Facts.Credential credential(String user, long day, Instant used, long days) {
        Instant issued = START.plusSeconds(day * DAY);
        return new Facts.Credential(
                user + day, user, user, user, false, false, issued, used, issued.plusSeconds(days * DAY));
    }

    private static Sample withConsumer(long seconds, String info, String status) {
        return account(seconds, stream("", "", consumer(info, status)));
    }

    private List<FindingKind> check(Sample sample) {
        review = review.next(facts(sample), Thresholds.DEFAULTS);
        return review.entries().stream().map(entry -> entry.finding().kind()).toList();
    }

    private Facts facts(Sample sample) {
        return new Facts(
                new SampleIndex(sample),
                production,
                3,
                10,
                credentials,
                connected,
                sites,
                connectors,
                deadLetters,
                runs,
                mqtt,
                Optional.empty());
    }

    private boolean isWatched(Sample sample) {
        return new IncidentRules(facts(sample), Thresholds.DEFAULTS).needsWatching();
    }

    private Finding finding() {
        return review.entries().getFirst().finding();
    }

    private String fix() {
        return finding().fixes().getFirst().body().toString();
    }
}
