package io.penstock.protocol.binary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class BinaryEncodingTest {
    @Test
    void fixedWidthFieldsAreLittleEndian() {
        byte[] bytes = new ByteWriter(1)
                .int32(-2)
                .int64(0x01020304_85060708L)
                .text32("é")
                .toBytes();
        assertThat(HexFormat.of().formatHex(bytes)).isEqualTo("feffffff" + "0807068504030201" + "02000000c3a9");
        ByteReader in = new ByteReader(bytes);
        assertThat(in.int32()).isEqualTo(-2);
        assertThat(in.int64()).isEqualTo(0x01020304_85060708L);
        assertThat(in.text32()).isEqualTo("é");
        assertThatThrownBy(in::int32).isInstanceOf(IndexOutOfBoundsException.class);
    }

    @Test
    void theChecksumIsCrc32c() {
        byte[] digits = "123456789".getBytes(StandardCharsets.US_ASCII);
        byte[] bytes = new ByteWriter(4).raw(digits, 0, digits.length).toBytesWithChecksum();
        assertThat(HexFormat.of().formatHex(bytes)).endsWith("839206e3");
        assertThat(ByteReader.checksumMatches(bytes)).isTrue();
        bytes[3] ^= 1;
        assertThat(ByteReader.checksumMatches(bytes)).isFalse();
        assertThat(ByteReader.checksumMatches(new byte[3])).isFalse();
    }

    @Test
    void aChunkHeaderHoldsKindLengthAndMaskedChecksum() {
        byte[] header =
                new ByteWriter(8).int64(S2Frames.chunkHeader(false, 0x10000, 0)).toBytes();
        assertThat(HexFormat.of().formatHex(header)).isEqualTo("01" + "040001" + "d8ea82a2");
    }
}
