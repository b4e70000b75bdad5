package io.penstock.controlplane.commerce.staff;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.platform.web.RequestInfo;
import jakarta.inject.Singleton;
import jakarta.persistence.EntityManager;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The log of changes by staff. A row is written before the change is asked for, so no crash leaves a change without one. */
@Singleton
class StaffAudit {
    private final Tenancy tenancy;
    private final EntityManager database;
    private final RequestInfo request;
    private final ObjectMapper json;
    private final Ids ids;
    private final Clock clock;

    StaffAudit(Tenancy tenancy, EntityManager database, RequestInfo request, ObjectMapper json, Ids ids, Clock clock) {
        this.tenancy = tenancy;
        this.database = database;
        this.request = request;
        this.json = json;
        this.ids = ids;
        this.clock = clock;
    }

    /** Writes an event whose result is unknown, and returns its id. */
    String begin(String org, String action, Object form, Map<String, ?> more) {
        ObjectNode details = form == null ? json.createObjectNode() : json.valueToTree(form);
        more.forEach((name, value) -> details.set(name, json.valueToTree(value)));
        String id = ids.next("evt");
        tenancy.staff(() -> database.createNativeQuery("insert into staff_audit_event"
                        + " (id, time, actor_id, actor, action, org_id, details, request_id)"
                        + " values (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)")
                .setParameter(1, id)
                .setParameter(2, clock.instant())
                .setParameter(3, request.principal().userId())
                .setParameter(4, request.principal().label())
                .setParameter(5, action)
                .setParameter(6, org)
                .setParameter(7, details.toString())
                .setParameter(8, request.requestId())
                .executeUpdate());
        return id;
    }

    void end(String id, boolean succeeded) {
        tenancy.staff(() -> database.createNativeQuery("update staff_audit_event set result = ?2 where id = ?1")
                .setParameter(1, id)
                .setParameter(2, succeeded ? "success" : "failure")
                .executeUpdate());
    }

    /** Newest first, and one more than the window holds. An empty {@code org} stands for all tenants. */
    List<StaffResource.StaffAuditEvent> read(String org, Window window) {
        List<?> rows = tenancy.staff(() -> database.createNativeQuery(
                        "select id, time, actor, action, org_id, result, details from staff_audit_event"
                                + " where (?1 = '' or id < ?1) and (?2 = '' or org_id = ?2) order by id desc limit ?3")
                .setParameter(1, Objects.requireNonNullElse(window.after(), ""))
                .setParameter(2, org)
                .setParameter(3, window.size() + 1)
                .getResultList());
        return rows.stream().map(row -> view((Object[]) row)).toList();
    }

    private StaffResource.StaffAuditEvent view(Object[] row) {
        try {
            return new StaffResource.StaffAuditEvent(
                    (String) row[0],
                    (Instant) row[1],
                    (String) row[2],
                    (String) row[3],
                    (String) row[4],
                    (String) row[5],
                    json.readTree((String) row[6]));
        } catch (JsonProcessingException damaged) {
            throw new IllegalStateException("the details of " + row[0] + " cannot be read", damaged);
        }
    }
}
