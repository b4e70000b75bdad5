package io.penstock.jetstream.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingInternalClient;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.api.catalog.StandaloneCatalog;
import io.penstock.protocol.jetstream.StorageType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An account that is deleted, or loses JetStream, reserves nothing. Its messages stay until it is purged. */
class DeletedAccountTest {
    private final TestingSimNode node = new TestingSimNode().start();

    @BeforeEach
    void delete() {
        node.createStream("S", "\"subjects\":[\"s\"],\"max_bytes\":900");
        node.publish("s", "kept");
        assertThat(node.hosts.accounts().reserved(StorageType.FILE)).isEqualTo(900);
        node.hosts.disable("A");
    }

    @Test
    void itsReservationIsFreeUntilItComesBack() {
        assertThat(node.hosts.accounts().reserved(StorageType.FILE)).isZero();
        node.hosts.enable("A", node.client, TestingSimNode.UNLIMITED);
        assertThat(node.hosts.accounts().reserved(StorageType.FILE)).isEqualTo(900);
        assertThat(node.api("STREAM.INFO.S", "").at("/state/messages").asInt()).isEqualTo(1);
    }

    @Test
    void itCanStillBePurged() {
        TestingInternalClient system = new TestingInternalClient("$SYS");
        new StandaloneCatalog(node.hosts).serveSystem(system);
        system.publish("$JS.API.ACCOUNT.PURGE.A", null, new byte[0], new byte[0]);
        node.loop.runAll();
        node.crash();
        assertThat(node.engine.streams().all()).isEmpty();
    }
}
