package io.penstock.jetstream.sourcing;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static io.penstock.jetstream.TestingRegions.description;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingRegions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A mirror that is far from its origin fires no cancelled schedule after its promotion. */
class MirrorSchedulesTest {
    private static final String FIRING = "'subjects':['s.>'],'allow_msg_schedules':true";

    private final TestingRegions regions = new TestingRegions("east", "west");
    private final TestingRegions.Client east = regions.get(0).a;
    private final TestingRegions.Client west = regions.get(1).a;

    private void cancelOneOfTwo() {
        for (String job : List.of("cancelled", "wanted")) {
            west.json("s." + job, job, "Nats-Schedule", "@every 1m", "Nats-Schedule-Target", "s.run");
        }
        regions.run(5 * SECOND);
        west.ok("STREAM.PURGE.S", "{'filter':'s.cancelled'}");
        regions.run(5 * SECOND);
    }

    private List<String> firedIn(String stream) {
        regions.run(61 * SECOND);
        return Stored.messages(regions.get(0).hosts.all().getFirst().account("A").stream(stream)).stream()
                .filter(message -> message.subject().equals("s.run"))
                .map(Stored::payload)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"M, false", "M, true", "SECOND, false", "SECOND, true"})
    void theSchedulesOfAnExternalOriginGoOnOnlyWhenAskedFor(String mirror, boolean promotedFirst) {
        west.stream("S", FIRING);
        east.stream("M", "'mirror':{'name':'S','external':{'api':'$JS.region-west.API'}}");
        east.stream("SECOND", "'mirror':{'name':'M'}");
        cancelOneOfTwo();
        west.ok("STREAM.DELETE.S", "");
        if (mirror.equals("SECOND")) {
            east.stream("SECOND", "'mirror':{'name':'M'}");
            east.ok("STREAM.UPDATE.SECOND", config("SECOND", "'mirror':{'name':'M'},'description':'edited'"));
            east.ok("STREAM.DELETE.M", "");
        }
        regions.run(SECOND);
        String update = "STREAM.UPDATE." + mirror;
        if (promotedFirst) {
            east.ok(update, config(mirror, "'subjects':['s.>']"));
            east.ok(update, config(mirror, "'subjects':['s.>'],'description':'edited'"));
            east.stream(mirror, "'subjects':['s.>'],'description':'edited'");
        }

        assertThat(description(east.api(update, config(mirror, FIRING)))).contains("penstock.resume_schedules");

        east.ok("STREAM.PURGE." + mirror, "{'filter':'s.cancelled'}");
        east.ok(update, config(mirror, FIRING + ",'metadata':{'penstock.resume_schedules':'true'}"));
        east.ok(update, config(mirror, FIRING));
        assertThat(firedIn(mirror)).containsExactly("wanted");
    }

    @Test
    void aMirrorOfAStandbyHearsOfACancellation() {
        west.stream("S", FIRING);
        east.stream("M", TestingFailover.mirrorOf("S"));
        east.stream("BACKUP", "'mirror':{'name':'M'}");
        cancelOneOfTwo();
        east.ok("STREAM.DELETE.M", "");
        west.ok("STREAM.DELETE.S", "");
        regions.run(SECOND);

        east.ok("STREAM.UPDATE.BACKUP", config("BACKUP", FIRING));
        assertThat(firedIn("BACKUP")).containsExactly("wanted");
    }
}
