package io.penstock.controlplane.commerce.billingapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.penstock.controlplane.commerce.billingapi.Workload.Quantity;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WorkloadTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "rate=2000,size=1500,readers=1,retention=168h,replicas=3",
                " Rate = 2,000/s, Size = 1,5 KB, Retention = 7 Days ",
                "rate: 2k msgs per second; size: 1,500 bytes; retention: 1 week;",
                "retention=7d rate=120 000 a minute size=1.5kB",
                "rate=7.2M/h,size=1500B,retention=6d 24h",
                "rate=172,800,000 messages/day,size=1.5k,retention=1w"
            })
    void readsWhatPeopleType(String text) {
        assertThat(WorkloadText.read(text)).isEqualTo(new Workload(2_000, 1_500, 1, Duration.ofDays(7), 3, null, 0));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            200 a second                          | write a workload like
            size=1kB                              | rate is missing
            rate=1,size=1,color=red               | there is no field color
            rate=1,size=1,rate=2                  | rate is given twice
            rate=,size=1                          | rate: "" is not a number
            rate=-1,size=1                        | rate: "-1" is not a number
            rate=1.500,size=1                     | may separate thousands
            rate=1/0s,size=1                      | is not a rate
            rate=1,size=1,500 kB                  | size: "1,500 kb" is not a size
            rate=1,size=1,readers=1.5             | not a whole number
            rate=1,size=1,retention=7             | retention: "7" is not a time
            rate=1,size=1,retention=300 years     | more than 292 years
            rate=1,size=1,replicas=3              | replicas needs a retention
            rate=1,size=1,retention=1d,replicas=6 | 1 to 5 replicas
            """)
    void namesWhatItCannotRead(String text, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> WorkloadText.read(text))
                .withMessageContaining(reason);
    }

    @Test
    void storesEveryReplicaAndStandbyAndArchivesEachStreamOnce() {
        assertThat(WorkloadText.read("rate=10,size=950,retention=100s,archive_after=40s,replicas=5,standbys=1")
                        .during(Duration.ofSeconds(1_000)))
                .containsEntry(Quantity.STORAGE_BYTES, 400 * 1_000 * 5 * 2.0)
                .containsEntry(Quantity.ARCHIVE_BYTES, 600 * 1_000 * 2.0)
                .containsEntry(Quantity.CROSS_REGION_BYTES, 10_000 * 950.0);
    }
}
