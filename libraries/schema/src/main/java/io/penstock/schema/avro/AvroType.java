package io.penstock.schema.avro;

import com.fasterxml.jackson.core.JsonGenerator;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.Input;
import io.penstock.schema.format.Mismatch;
import io.penstock.schema.format.PayloadType;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.apache.avro.Schema;

/** Checks and decodes Avro's binary encoding. */
public final class AvroType implements PayloadType {
    static final String DECIMAL_SCALE = "decimalScale";

    /** The logical type of a whole number, such as {@code timestamp-millis}. */
    static final String UNIT = "unit";

    private static final int MAX_DECIMAL_BYTES = 40;

    private final Schema root;

    public AvroType(Schema root) {
        this.root = root;
    }

    /** Confluent's serializers write a schema of plain {@code bytes} without its length. */
    public PayloadType underConfluentFraming() {
        if (root.getType() != Schema.Type.BYTES) {
            return this;
        }
        return new PayloadType() {
            @Override
            public void check(Input payload, Budget budget) {}

            @Override
            public void writeJson(Input payload, Budget budget, JsonGenerator out) throws IOException {
                writeBytes(root, payload.copy(), out);
            }
        };
    }

    @Override
    public void check(Input payload, Budget budget) {
        check(root, payload, budget, 0);
        if (payload.remaining() > 0) {
            throw new Mismatch(payload.remaining() + " bytes follow the value");
        }
    }

    private static void check(Schema schema, Input in, Budget budget, int level) {
        budget.spend(1);
        switch (schema.getType()) {
            case NULL -> {}
            case BOOLEAN -> require(in.readByte() <= 1, "a boolean must be 0 or 1");
            case INT -> readInt(in);
            case LONG -> in.readVarint();
            case FLOAT -> in.skip(Float.BYTES);
            case DOUBLE -> in.skip(Double.BYTES);
            case FIXED -> in.skip(schema.getFixedSize());
            case BYTES -> in.skip(in.readZigZag());
            case STRING -> in.take(in.readZigZag()).requireUtf8(budget);
            case ENUM -> symbol(schema, in);
            case UNION -> check(branch(schema, in), in, budget, level);
            case RECORD -> checkFields(schema, in, budget, Budget.deeper(level));
            case ARRAY, MAP -> checkBlocks(schema, in, budget, Budget.deeper(level));
        }
    }

    private static void checkFields(Schema record, Input in, Budget budget, int level) {
        for (Schema.Field field : record.getFields()) {
            try {
                check(field.schema(), in, budget, level);
            } catch (Mismatch e) {
                throw e.inField(field.name());
            }
        }
    }

    /** A block with a negative count also states its size in bytes. */
    private static void checkBlocks(Schema schema, Input in, Budget budget, int level) {
        boolean map = schema.getType() == Schema.Type.MAP;
        Schema item = map ? schema.getValueType() : schema.getElementType();
        long index = 0;
        for (long count = in.readZigZag(); count != 0; count = in.readZigZag()) {
            require(count != Long.MIN_VALUE, "a block's count is out of range");
            Input block = count < 0 ? in.take(in.readZigZag()) : in;
            for (long left = Math.abs(count); left > 0; left--, index++) {
                try {
                    if (map) {
                        block.take(block.readZigZag()).requireUtf8(budget);
                    }
                    check(item, block, budget, level);
                } catch (Mismatch e) {
                    throw e.inItem(index);
                }
            }
            require(count > 0 || block.remaining() == 0, "a block's size does not match its items");
        }
    }

    private static int readInt(Input in) {
        int before = in.remaining();
        long value = in.readZigZag();
        require(value == (int) value && before - in.remaining() <= 5, "an int has more than 32 bits");
        return (int) value;
    }

    private static String symbol(Schema schema, Input in) {
        int index = readInt(in);
        require(index >= 0 && index < schema.getEnumSymbols().size(), "the enum has no such symbol");
        return schema.getEnumSymbols().get(index);
    }

    private static Schema branch(Schema union, Input in) {
        int index = readInt(in);
        require(index >= 0 && index < union.getTypes().size(), "the union has no such branch");
        return union.getTypes().get(index);
    }

    private static void require(boolean condition, String rule) {
        if (!condition) {
            throw new Mismatch(rule);
        }
    }

    /** Writes a union as its value, a decimal as a number, and other bytes as base64. */
    @Override
    public void writeJson(Input payload, Budget budget, JsonGenerator out) throws IOException {
        check(payload.duplicate(), budget);
        write(root, payload, out);
    }

    private static void write(Schema schema, Input in, JsonGenerator out) throws IOException {
        switch (schema.getType()) {
            case NULL -> out.writeNull();
            case BOOLEAN -> out.writeBoolean(in.readByte() == 1);
            case INT, LONG -> out.writeNumber(in.readZigZag());
            case FLOAT -> out.writeNumber(littleEndian(in, Float.BYTES).getFloat());
            case DOUBLE -> out.writeNumber(littleEndian(in, Double.BYTES).getDouble());
            case FIXED -> writeBytes(schema, in.take(schema.getFixedSize()).copy(), out);
            case BYTES -> writeBytes(schema, in.take(in.readZigZag()).copy(), out);
            case STRING -> out.writeString(readString(in));
            case ENUM -> out.writeString(symbol(schema, in));
            case UNION -> write(branch(schema, in), in, out);
            case RECORD -> {
                out.writeStartObject();
                for (Schema.Field field : schema.getFields()) {
                    out.writeFieldName(field.name());
                    write(field.schema(), in, out);
                }
                out.writeEndObject();
            }
            case ARRAY -> {
                out.writeStartArray();
                writeBlocks(schema.getElementType(), in, out);
                out.writeEndArray();
            }
            case MAP -> {
                out.writeStartObject();
                writeBlocks(schema.getValueType(), in, out);
                out.writeEndObject();
            }
        }
    }

    private static void writeBlocks(Schema item, Input in, JsonGenerator out) throws IOException {
        for (long count = in.readZigZag(); count != 0; count = in.readZigZag()) {
            Input block = count < 0 ? in.take(in.readZigZag()) : in;
            for (long left = Math.abs(count); left > 0; left--) {
                if (out.getOutputContext().inObject()) {
                    out.writeFieldName(readString(block));
                }
                write(item, block, out);
            }
        }
    }

    private static void writeBytes(Schema schema, byte[] bytes, JsonGenerator out) throws IOException {
        if (schema.getObjectProp(DECIMAL_SCALE) instanceof Integer scale
                && bytes.length > 0
                && bytes.length <= MAX_DECIMAL_BYTES) {
            out.writeNumber(new BigDecimal(new BigInteger(bytes), scale));
        } else {
            out.writeBinary(bytes);
        }
    }

    private static ByteBuffer littleEndian(Input in, int length) {
        return in.take(length).view().order(ByteOrder.LITTLE_ENDIAN);
    }

    private static String readString(Input in) {
        return new String(in.take(in.readZigZag()).copy(), StandardCharsets.UTF_8);
    }
}
