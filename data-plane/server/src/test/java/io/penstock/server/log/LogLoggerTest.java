package io.penstock.server.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.slf4j.event.Level.ERROR;
import static org.slf4j.event.Level.WARN;

import org.junit.jupiter.api.Test;

class LogLoggerTest {
    @Test
    void absentPeersAndElectionsAreDebugLinesAndOtherErrorsStayErrors() {
        LogLogger raft = new LogLogger("com.alipay.sofa.jraft.core.NodeImpl");
        String absent = "Fail to add a replicator, peer={}.";

        assertThat(raft.levelOf(ERROR, absent)).isEqualTo(Level.DEBUG);
        assertThat(raft.levelOf(WARN, "Node {} received invalid RequestVoteResponse from {}"))
                .isEqualTo(Level.DEBUG);
        assertThat(raft.levelOf(WARN, "Node {} got error: {}.")).isEqualTo(Level.WARN);
        assertThat(raft.levelOf(ERROR, "Fail to init log storage.")).isEqualTo(Level.ERROR);
        assertThat(new LogLogger("io.penstock.Node").levelOf(ERROR, absent)).isEqualTo(Level.ERROR);
    }

    @Test
    void onlyATimerOfAStoppedEngineIsHidden() {
        LogLogger raft = new LogLogger("com.alipay.sofa.jraft.util.RepeatedTimer");

        assertThat(raft.isStoppedEngine(new IllegalStateException("Client service is uninitialized.")))
                .isTrue();
        assertThat(raft.isStoppedEngine(new IllegalStateException("other"))).isFalse();
    }
}
