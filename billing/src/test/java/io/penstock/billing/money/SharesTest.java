package io.penstock.billing.money;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SharesTest {
    @Test
    void largestRemaindersGetWhatIsLeft() {
        assertThat(Shares.split(BigInteger.valueOf(100), numbers(1, 1, 1))).isEqualTo(numbers(34, 33, 33));
        assertThat(Shares.split(BigInteger.TEN, numbers(0, 1, 2))).isEqualTo(numbers(0, 3, 7));
        assertThat(Shares.split(BigInteger.valueOf(-10), numbers(1, 2))).isEqualTo(numbers(-3, -7));
    }

    private static List<BigInteger> numbers(long... values) {
        return LongStream.of(values).mapToObj(BigInteger::valueOf).toList();
    }
}
