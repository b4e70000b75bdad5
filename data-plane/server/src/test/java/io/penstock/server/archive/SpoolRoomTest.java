package io.penstock.server.archive;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpoolRoomTest {
    @ParameterizedTest
    @CsvSource({"0,1", "383,1", "384,2", "512,4", "1000000,16"})
    void admitsTheUploadsThatFitAboveTheReserveAndAlwaysOne(long freeMib, int uploads) throws InterruptedException {
        SpoolRoom room = new SpoolRoom(() -> freeMib << 20);
        int last = 0;
        for (int i = 0; i < uploads; i++) {
            assertThat(room.isFull()).isFalse();
            last = room.acquire();
        }
        assertThat(room.isFull()).isTrue();

        room.release(last);
        assertThat(room.isFull()).isFalse();
    }
}
