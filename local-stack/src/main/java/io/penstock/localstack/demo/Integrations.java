package io.penstock.localstack.demo;

import io.penstock.localstack.access.Tenant;
import java.net.URI;
import java.util.List;
import java.util.Map;

/** The demo tenant's schema, connector and device, which only the REST API can create. The streams must exist. */
public final class Integrations {
    private static final String ORDER_SCHEMA = """
            {
              "type": "object",
              "required": ["order", "total", "product", "quantity", "customer"],
              "properties": {
                "order": {"type": "integer"},
                "total": {"type": "integer", "minimum": 0},
                "product": {"type": "string"},
                "quantity": {"type": "integer", "minimum": 1},
                "customer": {"type": "string"}
              }
            }
            """;

    private final Tenant tenant;
    private final String account;

    public Integrations(Tenant tenant) {
        this.tenant = tenant;
        this.account = "/v1/accounts/" + tenant.account();
    }

    public void addSchema() {
        tenant.post(
                account + "/schema-registry/subjects/order/versions",
                Map.of("schemaType", "JSON", "schema", ORDER_SCHEMA));
        tenant.put(
                account + "/streams/ORDERS/schema-bindings",
                Map.of("bindings", List.of(Map.of("filter", "orders.*.paid", "schema", "order"))));
    }

    public void addConnector(URI webhook) {
        Map<String, String> remote = Map.of("url", webhook.toString(), "content_type", "application/json");
        tenant.post(
                account + "/connectors",
                Map.of("name", "bookkeeping", "type", "webhook_out", "stream", "PAYMENTS", "webhook", remote));
    }

    /** Returns the device's password. */
    public String addDevice() {
        return tenant.post(account + "/mqtt/devices", Map.of("name", Scale.NAME, "publish", List.of(Scale.TOPIC)))
                .get("short_password")
                .asText();
    }
}
