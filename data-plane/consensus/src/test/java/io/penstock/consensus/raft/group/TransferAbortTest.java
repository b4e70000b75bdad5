package io.penstock.consensus.raft.group;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class TransferAbortTest {
    @Test
    void findsItsMethodInTheRaftLibraryOfThisBuild() {
        assertThatCode(EngineSetup::once).doesNotThrowAnyException();
    }

    @Test
    void aMissingMethodIsAnError() {
        EngineSetup.once();
        assertThatThrownBy(() -> TransferAbort.find("renamed"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("NodeImpl.renamed");
    }
}
