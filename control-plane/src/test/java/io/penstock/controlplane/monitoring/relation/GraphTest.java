package io.penstock.controlplane.monitoring.relation;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.activity.sample.Infos;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.Snapshots;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.monitoring.relation.Relations.NodeKind;
import io.penstock.controlplane.monitoring.relation.Relations.RelationNode;
import io.penstock.controlplane.monitoring.summary.OpenFindings;
import io.penstock.controlplane.provisioning.credential.DeviceSubjects.Device;
import io.penstock.controlplane.provisioning.credential.DeviceSubjects.Topic;
import java.util.List;
import java.util.Optional;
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
