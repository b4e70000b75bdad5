package io.penstock.controlplane.streams.stream;

import static io.penstock.controlplane.testing.Refusals.refusal;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.TestingAnswers;
import io.penstock.controlplane.clients.region.Region;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.clients.region.TwoRegions;
import io.penstock.support.problem.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where streams are made and found in a service with two regions. */
class StreamRegionsTest {
    private static final Regions REGIONS = TwoRegions.REGIONS;
    private final TestingAnswers broker = new TestingAnswers();
    private final StreamNames names = new StreamNames(broker.jetStream(), REGIONS);

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            config:{name:'A'}                   | A
            config:{name:'A'},superseded_by:{}  | B
            config:{name:'A',mirror:{name:'B'}} | B
            error:{code:404,err_code:10059}     | B
            error:{code:500,err_code:10118}     | B
            """)
    void aNameLeadsToThePromotedMirrorUnlessItsStreamServesIt(String info, String live) {
        broker.on("STREAM.INFO.A", info);
        broker.on("STREAM.LIST", "total:1,streams:[{config:{name:'B',metadata:{'penstock.former_names':'A'}}}]");
        assertThat(names.live("acct", "A")).isEqualTo(live);
    }

    @Test
    void onlyAnAbsentStreamHasNoNamesToTell() {
        broker.on("STREAM.INFO.B", "config:{name:'B',metadata:{'penstock.former_names':'A'}}");
        broker.fail("STREAM.INFO.LATE", ErrorCode.BROKER_TIMEOUT);
        broker.fail("STREAM.INFO.BAD", ErrorCode.BROKER_ERROR);
        broker.on("STREAM.LIST", "total:0");

        assertThat(names.former("acct", "B")).containsExactly("A");
        assertThat(names.former("acct", "LATE")).isEmpty();
        assertThat(names.live("acct", "LATE")).isEqualTo("LATE");
        assertThat(refusal(() -> names.live("acct", "BAD"))).isEqualTo("BROKER_ERROR");
    }

    @Test
    void aStreamIsMadeAtHomeOrInTheOpenRegionThatItNames() {
        Placing placing = new Placing(REGIONS, TwoRegions.health(), broker.jetStream());
        List<Region> both = REGIONS.open("west", List.of("default"));
        JsonNode placed = json("placement:{cluster:'default'}");
        broker.otherwise("");

        placing.forNew(both, json("")).call("acct", "X", null);
        placing.forNew(both, placed).call("acct", "X", null);

        assertThat(broker.subjects()).containsExactly("$JS.region-west.API.X", "$JS.region-default.API.X");
        assertThat(refusal(() -> placing.forNew(REGIONS.open("west", List.of()), placed)))
                .isEqualTo("placement.cluster");
    }
}
