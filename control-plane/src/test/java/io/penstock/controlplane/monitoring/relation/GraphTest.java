package io.penstock.controlplane.monitoring.relation;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.activity.sample.Infos;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.Snapshots;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.monitoring.relation.Relations.NodeKind;
import io.penstock.controlplane.monitoring.relation.Relations.RelationNode;
import io.penstock.controlplane.provisioning.credential.DeviceSubjects.Device;
import io.penstock.controlplane.provisioning.credential.DeviceSubjects.Topic;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GraphTest {
    private final Graph graph = new Graph(null);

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
        assertThat(answer().nodes().getLast().health().reason()).isEqualTo("missing");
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

    private void add(String name, String info) {
        StreamSample stream = Infos.stream(name, info);
        Sample sample = Infos.sample(Infos.START, List.of(), stream);
        graph.addStream(
                stream.info(),
                Snapshots.between(sample, Optional.empty()).streams().getFirst(),
                null);
        graph.addOrigins(stream.info());
    }

    private Relations answer() {
        return graph.answer(false, null, List.of());
    }
}
