package io.penstock.billing.usage;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Moves {@link Usage} into and out of tables that have a column for each meter. */
public final class UsageColumns {
    /** The columns, in the order of {@link Arguments#usage}. */
    public static final String NAMES =
            "egress_bytes, ingress_bytes, messages_out, messages_in, storage_byte_seconds, connections_max,"
                    + " archive_byte_seconds";

    /** The parameters that {@link Arguments#usage} fills, for {@code unnest}. */
    public static final String ARRAYS =
            "?::numeric[], ?::numeric[], ?::numeric[], ?::numeric[], ?::numeric[], ?::bigint[], ?::numeric[]";

    /** Sums of the additive meters under their own names, and {@code estimated}. */
    public static final String SUMS = """
            sum(egress_bytes) egress_bytes, sum(ingress_bytes) ingress_bytes, sum(messages_out) messages_out,
            sum(messages_in) messages_in, sum(storage_byte_seconds) storage_byte_seconds,
            sum(archive_byte_seconds) archive_byte_seconds, bool_or(estimated) estimated
            """;

    /** The assignments that add a new row to the existing row {@code t}, for {@code on conflict do update}. */
    public static final String ADD = """
            egress_bytes = t.egress_bytes + excluded.egress_bytes,
            ingress_bytes = t.ingress_bytes + excluded.ingress_bytes,
            messages_out = t.messages_out + excluded.messages_out,
            messages_in = t.messages_in + excluded.messages_in,
            storage_byte_seconds = t.storage_byte_seconds + excluded.storage_byte_seconds,
            archive_byte_seconds = t.archive_byte_seconds + excluded.archive_byte_seconds,
            connections_max = greatest(t.connections_max, excluded.connections_max),
            estimated = t.estimated or excluded.estimated
            """;

    private UsageColumns() {}

    /** Reads the meters' columns and {@code estimated}. A null is zero. */
    public static Usage read(ResultSet row) throws SQLException {
        return new Usage(
                number(row, "egress_bytes"),
                number(row, "ingress_bytes"),
                number(row, "messages_out"),
                number(row, "messages_in"),
                number(row, "storage_byte_seconds"),
                number(row, "archive_byte_seconds"),
                row.getLong("connections_max"),
                row.getBoolean("estimated"));
    }

    public static BigInteger number(ResultSet row, String column) throws SQLException {
        BigDecimal value = row.getBigDecimal(column);
        return value == null ? BigInteger.ZERO : value.toBigIntegerExact();
    }

    /** The arguments of a statement that takes its rows as one array for each column. */
    public static final class Arguments<T> {
        private final List<T> rows;
        private final List<Object> arguments = new ArrayList<>();

        public Arguments(List<T> rows) {
            this.rows = rows;
        }

        /** One value that is not an array. */
        public Arguments<T> value(Object value) {
            arguments.add(value);
            return this;
        }

        /** An array of texts, which the statement casts to the column's type. */
        public Arguments<T> column(Function<T, ?> value) {
            arguments.add(rows.stream().map(row -> value.apply(row).toString()).toArray(String[]::new));
            return this;
        }

        public Arguments<T> usage(Function<T, Usage> usage) {
            for (Meter meter : Meter.values()) {
                column(row -> usage.apply(row).of(meter));
            }
            return this;
        }

        public Object[] toArray() {
            return arguments.toArray();
        }
    }
}
