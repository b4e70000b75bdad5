package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistrySchema;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistryVersion;
import io.penstock.controlplane.streams.schema.SchemaVersions.Row;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Shows versions and lists as the query parameters of Confluent's API ask. */
@ApplicationScoped
class RegistryViews {
    private final AccountAccess access;
    private final SchemaTexts texts;
    private final SchemaWork work;

    /** The parameters {@code offset} and {@code limit}. A negative limit means none. */
    record Slice(int offset, int limit) {
        static Slice of(UriInfo uri) {
            return new Slice(number(uri, "offset", 0), number(uri, "limit", Integer.MAX_VALUE));
        }

        private static int number(UriInfo uri, String name, int absent) {
            String given = uri.getQueryParameters().getFirst(name);
            int number = given == null
                    ? absent
                    : RegistryInput.number(given)
                            .orElseThrow(() -> ProblemException.invalidQuery(name, "must be a number"));
            return number < 0 ? absent : number;
        }
    }

    RegistryViews(AccountAccess access, SchemaTexts texts, SchemaWork work) {
        this.access = access;
        this.texts = texts;
        this.work = work;
    }

    <T> T read(String account, Supplier<T> query) {
        return access.require(account, Permission.SCHEMAS_READ, (_, _) -> query.get());
    }

    <T> List<T> list(String account, UriInfo uri, Supplier<Stream<T>> query) {
        Slice slice = Slice.of(uri);
        return read(
                account,
                () -> query.get().skip(slice.offset()).limit(slice.limit()).toList());
    }

    RegistrySchema schema(String account, int id, String format) {
        return Optional.ofNullable(read(account, () -> texts.shown(account, List.of(id), isSerialized(format)))
                        .get(id))
                .orElseThrow(RegistryViews::unknownId);
    }

    RegistryVersion version(String account, Row row, String format) {
        return view(row, schema(account, row.id(), format));
    }

    /** Takes a turn, because the list may load several MiB. */
    List<RegistryVersion> versions(String account, List<Row> rows) {
        List<Integer> ids = rows.stream().map(Row::id).toList();
        Map<Integer, RegistrySchema> schemas = work.inTurn(
                access.require(account, Permission.SCHEMAS_READ),
                () -> read(account, () -> texts.shown(account, ids, false)));
        return rows.stream()
                .filter(row -> schemas.containsKey(row.id()))
                .map(row -> view(row, schemas.get(row.id())))
                .toList();
    }

    /** Clients put {@code :*:} in front to search all contexts. */
    static String prefix(String given) {
        return given == null ? "" : given.replaceFirst("^:[*.]:", "");
    }

    static ProblemException unknownId() {
        return RegistryError.SCHEMA_NOT_FOUND.because("The account has no schema with this id.");
    }

    private static boolean isSerialized(String format) {
        if ("resolved".equalsIgnoreCase(format)) {
            throw ProblemException.invalidQuery("format", "'resolved' is not supported; follow the references");
        }
        return "serialized".equalsIgnoreCase(format);
    }

    private static RegistryVersion view(Row row, RegistrySchema schema) {
        return new RegistryVersion(
                row.name(),
                row.version(),
                row.id(),
                schema.schemaType(),
                schema.schema(),
                schema.references(),
                row.createdAt().toEpochMilli(),
                row.deleted(),
                List.of());
    }
}
