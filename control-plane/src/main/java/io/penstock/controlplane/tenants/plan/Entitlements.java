package io.penstock.controlplane.tenants.plan;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The control plane's copy of the entitlements. Every method runs in its caller's transaction. */
@ApplicationScoped
public class Entitlements {
    private final Sql sql;
    private final Billing billing;
    private final ObjectMapper json;

    Entitlements(Sql sql, Billing billing, ObjectMapper json) {
        this.sql = sql;
        this.billing = billing;
        this.json = json;
    }

    /** Gives a new organisation billing's default plan as last seen, or no limits in an installation without billing. */
    public void open(Scope scope) {
        Entitlement.InitialPlan plan = Entitlement.InitialPlan.UNLIMITED;
        if (billing.configured()) {
            String stored = sql.one("select default_plan from entitlement_feed", Sql.TEXT);
            plan = stored == null ? Entitlement.InitialPlan.FREE : read(stored, Entitlement.InitialPlan.class);
        }
        store(plan.of(scope.orgId()));
    }

    void lock(String orgId) {
        sql.lock("pool:" + orgId);
    }

    /** An organisation without a row was made by a process of an earlier release, and is unlimited like the others of that time. */
    Entitlement of(String orgId) {
        return of(List.of(orgId)).getOrDefault(orgId, Entitlement.InitialPlan.UNLIMITED.of(orgId));
    }

    Map<String, Entitlement> of(List<String> orgIds) {
        List<String> rows = sql.list("select document from entitlement where org_id = any (?1)", Sql.TEXT, orgIds);
        return rows.stream()
                .map(row -> read(row, Entitlement.class))
                .collect(Collectors.toMap(Entitlement::orgId, Function.identity()));
    }

    void store(Entitlement entitlement) {
        sql.update(
                "insert into entitlement (org_id, document) values (?1, ?2)"
                        + " on conflict (org_id) do update set document = excluded.document",
                entitlement.orgId(),
                write(entitlement));
    }

    /**
     * Reads a document of billing, or a stored one. Fields of a newer billing are ignored.
     *
     * @throws IllegalArgumentException when it is incomplete or names an unknown state or restriction
     */
    <T> T read(String text, Class<T> type) {
        try {
            T value = json.readerFor(type)
                    .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .readValue(text);
            if (value == null) {
                throw new IllegalArgumentException(type.getSimpleName() + " is null");
            }
            return value;
        } catch (JsonProcessingException wrong) {
            throw new IllegalArgumentException(wrong.getOriginalMessage(), wrong);
        }
    }

    String write(Object document) {
        return json.valueToTree(document).toString();
    }

    /** Compares the stored forms, whose times are cut to milliseconds. */
    boolean same(Entitlement one, Entitlement other) {
        return write(one).equals(write(other));
    }
}
