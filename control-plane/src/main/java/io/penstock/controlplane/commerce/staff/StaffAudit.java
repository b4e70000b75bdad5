package io.penstock.controlplane.commerce.staff;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.commerce.billingapi.Change;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.support.problem.ProblemException;
import jakarta.inject.Singleton;
import jakarta.persistence.EntityManager;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** The log of changes by staff. A row is written before the change is asked for, so no crash leaves a change without one. */
@Singleton
public class StaffAudit {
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

    /** Runs a change that the control plane makes itself. {@code org} is empty if it concerns no single tenant. */
    public <T> T recorded(String org, String action, Map<String, ?> details, Supplier<T> change) {
        String event = begin(org, action, null, details);
        T result;
        try {
            result = change.get();
        } catch (ProblemException problem) {
            if (problem.code().status() < 500) {
                end(event, false);
            }
            throw problem;
        }
        end(event, true);
        return result;
    }

    /** Begins the event of a change that billing makes. {@code org} is empty if it concerns no single tenant. */
    Change.Recorder recorder(String org, Change change) {
        String event = begin(org, change.action(), change.form(), change.details());
        return new Change.Recorder() {
            @Override
            public void succeeded(JsonNode answer) {
                end(event, true);
            }

            @Override
            public void failed(ProblemException problem) {
                if (problem.code().status() < 500) {
                    end(event, false);
                }
            }
        };
    }

    /** Writes an event whose result is unknown, and returns its id. */
    String begin(String org, String action, Object form, Map<String, ?> more) {
        ObjectNode details = form == null ? json.createObjectNode() : json.valueToTree(form);
        more.forEach((name, value) -> details.set(name, json.valueToTree(value)));
        StaffAuditEntity event = new StaffAuditEntity();
        event.id = ids.next("evt");
        event.time = clock.instant();
        event.actorId = request.principal().userId();
        event.actor = request.principal().label();
        event.action = action;
        event.orgId = org;
        event.details = details.toString();
        event.requestId = request.requestId();
        return tenancy.staff(() -> {
            database.persist(event);
            return event.id;
        });
    }

    void end(String id, boolean succeeded) {
        tenancy.staff(() -> database.createQuery("update StaffAuditEntity set result = ?2 where id = ?1")
                .setParameter(1, id)
                .setParameter(2, succeeded ? "success" : "failure")
                .executeUpdate());
    }

    /** Newest first, and one more than the window holds. An empty {@code org} stands for all tenants. */
    List<StaffResource.StaffAuditEvent> read(String org, Window window) {
        List<StaffAuditEntity> rows = tenancy.staff(() -> database.createQuery(
                        "from StaffAuditEntity where (?1 = '' or id < ?1) and (?2 = '' or orgId = ?2) order by id desc",
                        StaffAuditEntity.class)
                .setParameter(1, Objects.requireNonNullElse(window.after(), ""))
                .setParameter(2, org)
                .setMaxResults(window.size() + 1)
                .getResultList());
        return rows.stream().map(this::view).toList();
    }

    private StaffResource.StaffAuditEvent view(StaffAuditEntity row) {
        try {
            return new StaffResource.StaffAuditEvent(
                    row.id, row.time, row.actor, row.action, row.orgId, row.result, json.readTree(row.details));
        } catch (JsonProcessingException damaged) {
            throw new IllegalStateException("the details of " + row.id + " cannot be read", damaged);
        }
    }
}
