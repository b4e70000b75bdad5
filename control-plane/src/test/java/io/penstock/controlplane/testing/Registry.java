package io.penstock.controlplane.testing;

import io.penstock.controlplane.testing.ApiClient.Answer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Calls a tenant's schema registry and bindings. Schemas may have single quotes in place of double ones. */
public record Registry(Tenant tenant) {
    public static Map<String, Object> schema(String type, String text) {
        return Map.of("schemaType", type, "schema", text.replace('\'', '"'));
    }

    /** The record {@code Order} with these required string fields. */
    public static Map<String, Object> avro(String... fields) {
        return schema(
                "AVRO",
                Stream.of(fields)
                        .map(name -> "{'name':'" + name + "','type':'string'}")
                        .collect(Collectors.joining(",", "{'type':'record','name':'Order','fields':[", "]}")));
    }

    public static Map<String, Object> with(Map<String, Object> body, String field, Object value) {
        Map<String, Object> more = new HashMap<>(body);
        more.put(field, value);
        return more;
    }

    public String path() {
        return tenant.accountPath() + "/schema-registry";
    }

    public Answer register(String name, Map<String, Object> schema) {
        return post("/subjects/" + name + "/versions", schema);
    }

    public Answer get(String path) {
        return tenant.api().get(path() + path);
    }

    public Answer post(String path, Object body) {
        return tenant.api().post(path() + path, body);
    }

    public Answer put(String path, String field, Object value) {
        return tenant.api().call("PUT", path() + path, Map.of(field, value), Map.of());
    }

    public Answer delete(String path) {
        return tenant.api().delete(path() + path);
    }

    public String bindings(String stream) {
        return tenant.accountPath() + "/streams/" + stream + "/schema-bindings";
    }

    public Answer bind(String stream, Object... bindings) {
        return tenant.api().call("PUT", bindings(stream), Map.of("bindings", List.of(bindings)), Map.of());
    }
}
