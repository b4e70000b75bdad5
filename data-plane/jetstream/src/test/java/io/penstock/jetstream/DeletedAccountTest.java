package io.penstock.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.api.catalog.AccountPurge;
import io.penstock.jetstream.group.CheckpointParts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An account that is deleted, or loses JetStream, reserves nothing. Its messages stay until it is purged. */
class DeletedAccountTest {
    private final TestingNode node = new TestingNode().start();

    @BeforeEach
    void delete() {
        node.createStream("S", "\"subjects\":[\"s\"],\"max_bytes\":900");
        node.publish("s", "kept");
        assertThat(Resources.total(node.host).reservedStorage()).isEqualTo(900);
        node.host.disable("A");
    }

    @Test
    void itsReservationIsFreeUntilItComesBack() {
        assertThat(Resources.total(node.host).reservedStorage()).isZero();
        node.host.enable("A", node.client, TestingNode.UNLIMITED);
        assertThat(Resources.total(node.host).reservedStorage()).isEqualTo(900);
        assertThat(node.api("STREAM.INFO.S", "").at("/state/messages").asInt()).isEqualTo(1);
    }

    @Test
    void itCanStillBePurged() {
        TestingInternalClient system = new TestingInternalClient("$SYS");
        new AccountPurge(node.host, CheckpointParts.NONE, system).serve();
        system.publish("$JS.API.ACCOUNT.PURGE.A", null, new byte[0], new byte[0]);
        node.loop.runAll();
        node.crash();
        assertThat(node.engine.streams().all()).isEmpty();
    }
}
