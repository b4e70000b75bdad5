package io.penstock.controlplane.monitoring.relation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.penstock.connectorapi.ConnectorState;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.controlplane.activity.sample.ConsumerSummary;
import io.penstock.controlplane.activity.sample.Health;
import io.penstock.controlplane.activity.sample.Infos;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.Snapshots;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.delivery.connector.ConnectorBodies;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.Connector;
import io.penstock.controlplane.monitoring.relation.Relations.EdgeKind;
import io.penstock.controlplane.monitoring.relation.Relations.NodeKind;
import io.penstock.controlplane.monitoring.relation.Relations.RelationEdge;
import io.penstock.controlplane.monitoring.relation.Relations.RelationNode;
import io.penstock.controlplane.monitoring.summary.OpenFindings;
import io.penstock.controlplane.provisioning.credential.DeviceSubjects.Device;
import io.penstock.controlplane.provisioning.credential.DeviceSubjects.Topic;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GraphTest {
    private final Graph graph = new Graph(null, new OpenFindings(List.of()));

    @Test
    void aFleetIsOneNodeAndFeedsNoBucket() {
        add("S", "{'config':{'subjects':['s.>']}}");
        add("KV_b", "{'config':{'subjects':['$KV.b.>']}}");
        graph.addDevices(IntStream.rangeClosed(0, Graph.MAX_NAMED_DEVICES)
                .mapToObj(i -> new Device("usr_" + i, "d" + i, List.of(new Topic("#", List.of(">")))))
                .toList());
        assertThat(answer().nodes()).extracting(RelationNode::name).containsExactly("S", "6 devices");
    }

    @Test
    void aLostOriginIsNamedAndHasNoLag() {
        add("M", "{'config':{'mirror':{'name':'S'}},'mirror':{'name':'S','lag':0,'active':5}}");
        assertThat(answer().nodes().getFirst().health().reason()).isEqualTo("missing");
        assertThat(answer().edges().getFirst().lagMessages()).isNull();
    }

    @Test
    void saysWhatTheBoundOnEdgesLeftOut() {
        IntStream.range(0, Graph.MAX_EDGES).forEach(i -> graph.addSchedule("S" + i, "1h"));
        assertThat(answer().incomplete()).isEmpty();
        graph.addBinding("S", "order", List.of(">"));
        assertThat(answer().edges()).hasSize(Graph.MAX_EDGES);
        assertThat(answer().incomplete()).containsExactly(NodeKind.SCHEMA);
    }

    @Test
    void searchesEndAtTheirBound() {
        SubjectIndex index = new SubjectIndex();
        IntStream.range(0, 1_000).forEach(i -> index.add("s." + i, "S" + i));
        IntStream.range(0, SubjectIndex.MAX_COMPARISONS / 1_000)
                .forEach(_ -> assertThat(index.storing("s.7")).containsExactly("S7"));
        assertThat(index.storing("s.7")).isEmpty();
        assertThat(index.exhausted()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a.>   | >       | out.>                       | out.a.>
            a.eu  | a.*     | out.{{ Wildcard(1) }}       | out.eu
            a.>   | a.*.b.> | out.$1.>                    | out.*.>
            a.*.x | a.*.*   | out.{{partition(3,1)}}.$2   | out.*.x
            a.*   | a.*     | out.{{split(1,-)}}.end      | out.>
            a.>   | b.>     | out.>                       | ''
            """)
    void republishesOnlyWhatItStores(String subject, String source, String destination, String sent) {
        String config = "{'config':{'subjects':['%s'],'republish':{'src':'%s','dest':'%s'}}}"
                .formatted(subject, source, destination);
        assertThat(String.join(
                        " ", RepublishedSubjects.of(Infos.stream("S", config).info())))
                .isEqualTo(sent);
    }

    @Test
    void theSampleStandsInOnlyForConsumersThatWereNotListed() {
        var kept = Infos.consumer("kept", "{}", null, 60);
        var before = Infos.stream("S", "{}", kept, Infos.consumer("gone", "{}", null, 0));
        var consumers = new CurrentConsumers(
                Optional.of(Snapshots.between(Infos.sample(Infos.START, List.of(), before), Optional.empty())));
        var now = Infos.stream("S", "{'state':{'consumer_count':1}}", Infos.consumer("kept", "{}", null, 0));

        consumers.add(
                Infos.sample(Infos.START, List.of(), new StreamSample(now.info(), now.status(), List.of(), false)));
        assertThat(consumers.all()).hasSize(2);
        assertThat(consumers.complete()).isFalse();

        consumers.add(Infos.sample(Infos.START, List.of(), now));
        assertThat(consumers.all().map(row -> row.name() + " " + row.lagSeconds()))
                .containsExactly("kept 60.0");
        assertThat(consumers.complete()).isTrue();
    }

    @Test
    void aListedConsumerKeepsTheHealthOfItsSample() {
        var behind = Infos.stream("S", "{}", Infos.consumer("slow", "{'num_pending':5,'num_waiting':1}", null, 600));
        var consumers = new CurrentConsumers(
                Optional.of(Snapshots.between(Infos.sample(Infos.START, List.of(), behind), Optional.empty())));

        consumers.add(
                Infos.sample(Infos.START, List.of(), Infos.stream("S", "{}", Infos.consumer("slow", "{}", null, 0))));

        assertThat(consumers.all().map(row -> row.health().reason())).containsExactly("behind");
    }

    @Test
    void aSourceSumsTheLagOfItsFiltersAndMayBeExternal() {
        add("S", "{}");
        add("ALL", """
                {'config':{'sources':[{'name':'S','filter_subject':'a'},{'name':'S','subject_transforms':[{'src':'b'}]},
                                      {'name':'S','external':{'api':'$JS.edge.API'}}]},
                 'sources':[{'name':'S','lag':2,'active':0},{'name':'S','lag':3,'active':9},
                            {'name':'S','external':{'api':'$JS.edge.API'},'lag':7,'active':1}]}""");

        assertThat(answer().edges())
                .containsExactlyInAnyOrder(
                        new RelationEdge("stream/S", "stream/ALL", EdgeKind.SOURCE, List.of("a", "b"), null, "5", null),
                        new RelationEdge(
                                "external/$JS.edge.API/S", "stream/ALL", EdgeKind.SOURCE, List.of(), null, "7", null));
        assertThat(answer().nodes())
                .extracting(RelationNode::kind, RelationNode::detail)
                .contains(tuple(NodeKind.EXTERNAL_STREAM, "$JS.edge.API"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'lag':4,'active':0                 | 4
            'lag':4,'active':-1                |
            'lag':4,'active':5,'error':{'a':1} |
            """)
    void aMirrorsLagCountsOnlyWhileItHasContact(String state, String lag) {
        add("S", "{}");
        add("M", "{'config':{'mirror':{'name':'S'}},'mirror':{'name':'S'," + state + "}}");
        assertThat(answer().edges())
                .containsExactly(new RelationEdge("stream/S", "stream/M", EdgeKind.MIRROR, List.of(), null, lag, null));
    }

    @Test
    void republishingLeadsToTheStreamThatStoresTheSubjectNow() {
        String sender = "{'config':{'subjects':['s.>'],'republish':{'src':'s.>','dest':'out.>'}}}";
        add("S", sender);
        add("T", "{'config':{'subjects':['out.>']}}");
        add("OLD", "{'config':{'subjects':['out.>']},'superseded_by':{'name':'T'}}");
        graph.addRepublishing(Infos.stream("S", sender).info());
        assertThat(answer().edges())
                .containsExactly(RelationEdge.unmeasured("stream/S", "stream/T", EdgeKind.REPUBLISH, List.of("out.>")));
    }

    @Test
    void aConsumerLeadsToItsDeadLettersAndNeedsItsStream() {
        graph.addConsumer(consumer("7"));
        assertThat(answer().edges()).isEmpty();

        add("S", "{}");
        add("DEAD", "{'config':{'subjects':['dead.>']}}");
        graph.addConsumer(consumer("7"));

        String id = "consumer/" + consumer("7").key().text();
        assertThat(answer().edges())
                .containsExactly(
                        new RelationEdge("stream/S", id, EdgeKind.CONSUMER, List.of("s.a"), 2.0, "7", 60.0),
                        RelationEdge.unmeasured(id, "stream/DEAD", EdgeKind.DEAD_LETTERS, List.of("dead.C")));
    }

    @Test
    void aConnectorsEdgePointsTheWayThatMessagesGo() {
        add("S", "{}");
        graph.addConnector("S", connector(ConnectorType.KAFKA_IN, ConnectorState.RUNNING, 3L), null, 1.5);
        graph.addConnector("S", connector(ConnectorType.KAFKA_OUT, ConnectorState.RUNNING, null), consumer("7"), 2.5);
        graph.addConnector("S", connector(ConnectorType.KAFKA_OUT, ConnectorState.RUNNING, null), consumer("0"), null);
        assertThat(answer().edges())
                .containsExactly(
                        new RelationEdge("conn_1", "stream/S", EdgeKind.CONNECTOR, List.of("in.>"), 1.5, "3", null),
                        new RelationEdge("stream/S", "conn_1", EdgeKind.CONNECTOR, List.of("s.b"), 2.5, "7", 60.0),
                        new RelationEdge("stream/S", "conn_1", EdgeKind.CONNECTOR, List.of("s.b"), null, "0", null));
    }

    @ParameterizedTest
    @CsvSource({"RUNNING, STEADY, 1", "PAUSED, HELD, 1", "WAITING, WATCH, 0", "RETRYING, WATCH, 0", "STALLED, FAULT, 0"
    })
    void aConnectorThatNeedsALookComesFirst(ConnectorState state, Health.State health, int place) {
        add("S", "{}");
        graph.addConnector("S", connector(ConnectorType.KAFKA_OUT, state, null), null, null);
        RelationNode node = answer().nodes().get(place);
        assertThat(node.id()).isEqualTo("conn_1");
        assertThat(node.health().state()).isEqualTo(health);
    }

    @ParameterizedTest
    @CsvSource({"5, S d1 d2 d3 d4 d5", "6, S 6+ devices"})
    void fiveDevicesAreNamedAndACutListSaysSo(int devices, String names) {
        add("S", "{'config':{'subjects':['s.>']}}");
        graph.markIncomplete(NodeKind.DEVICE);
        graph.addDevices(IntStream.rangeClosed(1, devices)
                .mapToObj(i -> new Device("usr_" + i, "d" + i, List.of(new Topic("s/#", List.of("s.>")))))
                .toList());
        assertThat(answer().nodes().stream().map(RelationNode::name).collect(Collectors.joining(" ")))
                .isEqualTo(names);
        assertThat(answer().edges()).allMatch(edge -> edge.subjects().equals(List.of("s/#")));
        assertThat(answer().incomplete()).containsExactly(NodeKind.DEVICE);
    }

    @Test
    void aFocusLeavesOutTheRelationsOfOtherStreams() {
        Graph focused = new Graph("S", new OpenFindings(List.of()));
        for (String stream : List.of("S", "T")) {
            focused.addBinding(stream, "order", List.of(">"));
            focused.addSchedule(stream, "1h");
        }
        assertThat(focused.answer(false, null, List.of()).edges())
                .extracting(RelationEdge::from, RelationEdge::to)
                .containsExactly(tuple("schema/order", "stream/S"), tuple("stream/S", "snapshots/S"));
    }

    private static ConsumerSummary consumer(String lag) {
        return new ConsumerSummary(
                "S",
                "C",
                true,
                "pull",
                "explicit",
                List.of("s.a"),
                "dead.C",
                lag,
                0,
                100,
                0,
                1,
                null,
                lag,
                60.0,
                2.0,
                1.0,
                0.0,
                new Health(Health.State.STEADY, null, "Works"));
    }

    private static Connector connector(ConnectorType type, ConnectorState state, Long lag) {
        var status = new ConnectorBodies.ConnectorStatus(state, null, null, null, lag, null, null, null, 0, 0, 0);
        return new Connector(
                "conn_1",
                "acct",
                "link",
                type,
                "S",
                null,
                null,
                null,
                "in",
                List.of("s.b"),
                null,
                null,
                null,
                null,
                List.of(),
                0,
                null,
                false,
                status,
                null,
                null,
                "");
    }

    private void add(String name, String info) {
        StreamSample stream = Infos.stream(name, info);
        Sample sample = Infos.sample(Infos.START, List.of(), stream);
        var row = Snapshots.between(sample, Optional.empty()).streams().getFirst();
        graph.addStream(stream.info(), row, row.health());
        graph.addOrigins(stream.info());
    }

    private Relations answer() {
        return graph.answer(false, null, List.of());
    }
}
