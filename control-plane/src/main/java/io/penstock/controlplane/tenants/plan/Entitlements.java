package io.penstock.controlplane.tenants.plan;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.controlplane.platform.tenancy.Scope;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The control plane's copy of the entitlements. Every method runs in its caller's transaction. */
@ApplicationScoped
public class Entitlements {
    private final EntityManager database;
    private final Billing billing;
    private final ObjectMapper json;

    Entitlements(EntityManager database, Billing billing, ObjectMapper json) {
        this.database = database;
        this.billing = billing;
        this.json = json;
    }

    /** Gives a new organisation billing's default plan as last seen, or no limits in an installation without billing. */
    public void open(Scope scope) {
        Entitlement.InitialPlan plan = Entitlement.InitialPlan.UNLIMITED;
        if (billing.configured()) {
            String stored = (String) database.createNativeQuery("select default_plan from entitlement_feed")
                    .getSingleResult();
            plan = stored == null ? Entitlement.InitialPlan.FREE : read(stored, Entitlement.InitialPlan.class);
        }
        store(plan.of(scope.orgId()));
    }

    void lock(String orgId) {
        database.createNativeQuery("select pg_advisory_xact_lock(hashtextextended('pool:' || ?1, 0))", Object.class)
                .setParameter(1, orgId)
                .getResultList();
    }

    /** An organisation without a row was made by a process of an earlier release, and is unlimited like the others of that time. */
    Entitlement of(String orgId) {
        return of(List.of(orgId)).getOrDefault(orgId, Entitlement.InitialPlan.UNLIMITED.of(orgId));
    }

    Map<String, Entitlement> of(List<String> orgIds) {
        List<?> rows = database.createNativeQuery("select document from entitlement where org_id in (?1)")
                .setParameter(1, orgIds)
                .getResultList();
        return rows.stream()
                .map(row -> read((String) row, Entitlement.class))
                .collect(Collectors.toMap(Entitlement::orgId, Function.identity()));
    }

    void store(Entitlement entitlement) {
        database.createNativeQuery("insert into entitlement (org_id, document) values (?1, ?2)"
                        + " on conflict (org_id) do update set document = excluded.document")
                .setParameter(1, entitlement.orgId())
                .setParameter(2, write(entitlement))
                .executeUpdate();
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
