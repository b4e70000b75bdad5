package io.penstock.controlplane.streams.schema;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistryReference;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistrySchema;
import io.penstock.schema.Definition;
import io.penstock.schema.Reference;
import io.penstock.schema.SchemaType;
import io.penstock.support.sql.Sql;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Stores schemas by id, in the caller's transaction. A schema stays as long as a version has it. */
@ApplicationScoped
public class SchemaTexts {
    private static final long MAX_LOADED_BYTES = 8 << 20;
    private static final long MAX_ACCOUNT_BYTES = 128 << 20;

    private final Sql sql;

    /** A parsed schema to store or look up. */
    record Text(Definition definition, String shown, List<RegistryReference> references) {
        String hash() {
            ArrayNode parts = JsonNodeFactory.instance
                    .arrayNode()
                    .add(definition.type().name())
                    .add(definition.content());
            references.forEach(one -> parts.add(one.name()).add(one.subject()).add(one.version()));
            return HexFormat.of().formatHex(Etags.sha256(parts.toString().getBytes(StandardCharsets.UTF_8)));
        }
    }

    private record Stored(int id, SchemaType type, String text) {}

    SchemaTexts(Sql sql) {
        this.sql = sql;
    }

    /** These schemas and all that they refer to. Unknown ids are left out. */
    public Map<Integer, Definition> withReferences(String account, Collection<Integer> ids) {
        Map<Integer, Definition> out = new HashMap<>();
        if (ids.isEmpty()) {
            return out;
        }
        List<Integer> all = sql.list(
                "with recursive needed (id) as (select unnest(?2) union select r.target_id from needed n"
                        + " join schema_reference r on r.account_id = ?1 and r.schema_id = n.id) select id from needed",
                row -> row.getInt(1),
                account,
                array(ids));
        List<Stored> stored = load(account, all, "content");
        Map<Integer, List<Reference>> references =
                references(account, all, row -> new Reference(row.getString("name"), row.getInt("target_id")));
        stored.forEach(one -> out.put(one.id(), new Definition(one.type(), one.text(), references.get(one.id()))));
        return out;
    }

    /** The schemas as the API returns them. With {@code serialized}, Protobuf is a descriptor in base64. */
    Map<Integer, RegistrySchema> shown(String account, List<Integer> ids, boolean serialized) {
        List<Stored> stored =
                load(account, ids, serialized ? "case type when 'PROTOBUF' then content else shown end" : "shown");
        Map<Integer, List<RegistryReference>> references = references(
                account,
                ids,
                row -> new RegistryReference(
                        row.getString("name"), row.getString("target_name"), row.getInt("target_version")));
        return stored.stream()
                .collect(Collectors.toMap(
                        Stored::id,
                        one -> new RegistrySchema(
                                one.type(), one.text(), references.getOrDefault(one.id(), List.of()))));
    }

    /** A repeated id counts against the bound each time, because a list repeats its text. */
    private List<Stored> load(String account, List<Integer> ids, String column) {
        long bytes = sql.one(
                "select sum(octet_length(" + column + ") + (select coalesce(sum(octet_length(name || target_name)), 0)"
                        + " from schema_reference r where r.account_id = ?1 and r.schema_id = id))"
                        + " from unnest(?2) as wanted (id) join schema_text using (id) where account_id = ?1",
                Sql.LONG,
                account,
                array(ids));
        if (bytes > MAX_LOADED_BYTES) {
            throw RegistryError.TOO_LARGE.because("One call reads at most " + (MAX_LOADED_BYTES >> 20)
                    + " MiB of schemas. Delete old versions, or list fewer with 'limit'.");
        }
        return sql.list(
                "select id, type, " + column + " from schema_text where account_id = ?1 and id = any (?2)",
                row -> new Stored(row.getInt(1), SchemaType.valueOf(row.getString(2)), row.getString(3)),
                account,
                array(ids));
    }

    private <T> Map<Integer, List<T>> references(String account, List<Integer> ids, Sql.Row<T> reader) {
        List<Map.Entry<Integer, T>> rows = sql.list(
                "select * from schema_reference where account_id = ?1 and schema_id = any (?2) order by position",
                row -> Map.entry(row.getInt("schema_id"), reader.read(row)),
                account,
                array(ids));
        return rows.stream()
                .collect(Collectors.groupingBy(
                        Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
    }

    /** The ids of equal schemas, lowest first. */
    List<Integer> idsOf(String account, Text text) {
        return sql.list(
                "select id from schema_text where account_id = ?1 and hash = ?2 order by id",
                row -> row.getInt(1),
                account,
                text.hash());
    }

    void add(Scope scope, String account, int id, Text text) {
        Definition definition = text.definition();
        int added = sql.update(
                "insert into schema_text (account_id, id, org_id, hash, type, content, shown) values (?, ?, ?, ?, ?, ?, ?)"
                        + " on conflict do nothing",
                account,
                id,
                scope.orgId(),
                text.hash(),
                definition.type(),
                definition.content(),
                text.shown());
        if (added == 0) {
            throw RegistryError.NOT_PERMITTED.because("The id " + id + " belongs to another schema.");
        }
        long bytes = sql.one(
                "select sum(octet_length(content) + octet_length(shown)) from schema_text where account_id = ?1",
                Sql.LONG,
                account);
        if (bytes > MAX_ACCOUNT_BYTES) {
            throw RegistryError.TOO_LARGE.because("An account stores at most " + (MAX_ACCOUNT_BYTES >> 20)
                    + " MiB of schemas. Delete old versions, and again with permanent=true.");
        }
        for (int at = 0; at < text.references().size(); at++) {
            RegistryReference reference = text.references().get(at);
            int target = definition.references().stream()
                    .filter(one -> one.name().equals(reference.name()))
                    .findFirst()
                    .orElseThrow()
                    .id();
            sql.update(
                    "insert into schema_reference (account_id, schema_id, position, org_id, name, target_name, target_version,"
                            + " target_id) values (?, ?, ?, ?, ?, ?, ?, ?)",
                    account,
                    id,
                    at,
                    scope.orgId(),
                    reference.name(),
                    reference.subject(),
                    reference.version(),
                    target);
        }
    }

    void removeIfUnused(String account, List<Integer> ids) {
        sql.update(
                "delete from schema_text t where account_id = ?1 and id = any (?2) and not exists"
                        + " (select from schema_version v where v.account_id = ?1 and v.schema_id = t.id)",
                account,
                array(ids));
    }

    private static int[] array(Collection<Integer> ids) {
        return ids.stream().mapToInt(Integer::intValue).toArray();
    }
}
