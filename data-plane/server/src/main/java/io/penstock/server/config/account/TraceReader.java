package io.penstock.server.config.account;

import io.penstock.broker.tracing.TraceSampling;
import io.penstock.protocol.Subjects;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.value.BlockReader;
import io.penstock.server.config.value.Problems;
import io.penstock.server.config.value.Values;

/** Reads an account's {@code msg_trace}: a subject, or a block with {@code dest} and {@code sampling}. */
final class TraceReader extends BlockReader {
    private String destination;
    private int percent = 100;

    private TraceReader(Problems problems) {
        super(problems);
    }

    /** Null when no destination is named. */
    static TraceSampling read(ConfigValue value, Problems problems) throws ConfigException {
        TraceReader reader = new TraceReader(problems);
        if (value instanceof ConfigValue.Text) {
            reader.destination(value);
        } else {
            reader.readAll(Values.block("msg_trace", value));
        }
        return reader.destination == null ? null : new TraceSampling(reader.destination, reader.percent);
    }

    @Override
    protected boolean key(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "dest" -> destination(value);
            case "sampling" -> percent = Values.percent("trace sampling", value, 1);
            default -> {
                return false;
            }
        }
        return true;
    }

    private void destination(ConfigValue value) throws ConfigException {
        destination = Subjects.fromUtf8(Values.text(value));
        if (!Subjects.isValidLiteral(destination)) {
            throw new ConfigException(
                    value.position(), "Trace destination \"" + Values.text(value) + "\" is not valid");
        }
    }
}
