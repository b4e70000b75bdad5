package io.penstock.jetstream.consumer.deadletter;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingRegions.Disks;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A queue whose disk is rolled back has forgotten which numbers its dead-letter stream has stored. */
class RolledBackLettersTest extends TestingFailover {
    private void fail(int job) {
        publish(west, job, job);
        pull(west, "S.c", 1).forEach(message -> west.send(message.reply(), "+TERM"));
        settle();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyDeadLetterIsStoredOnce(boolean oneWasUnconfirmed) {
        west.stream("S", "'subjects':['s.>'],'retention':'workqueue'");
        north.stream("DEAD", "'subjects':['dead']");
        west.consumer("S", "c", "'metadata':{'penstock.dead_letter_subject':'dead'}");
        regions.gateways.unconfirmedLetters = oneWasUnconfirmed;
        fail(1);
        Disks earlier = westRegion.copyDisks();
        regions.gateways.unconfirmedLetters = false;
        fail(2);
        regions.run(30 * SECOND);

        westRegion.kill();
        regions.cut(westRegion);
        westRegion.replaceDisks(earlier);
        westRegion.start();
        fail(3);
        westRegion.restart();
        fail(4);
        regions.heal();
        regions.run(30 * SECOND);

        assertThat(payloads(regions.get(1), "DEAD")).containsExactly("1", "2", "3", "4");
        assertThat(payloads(westRegion, "S")).isEmpty();
    }
}
