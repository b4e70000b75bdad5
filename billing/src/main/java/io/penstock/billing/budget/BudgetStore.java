package io.penstock.billing.budget;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.time.Instant;
import java.util.List;

/** Finds and stores budgets, in the caller's transaction. */
@ApplicationScoped
class BudgetStore {
    private final EntityManager entities;

    BudgetStore(EntityManager entities) {
        this.entities = entities;
    }

    /** Oldest first. */
    List<Budget> all(String orgId) {
        return entities.createQuery("from Budget b where b.orgId = ?1 order by b.createdAt, b.id", Budget.class)
                .setParameter(1, orgId)
                .getResultList();
    }

    Budget get(String orgId, String id) {
        Budget budget = entities.find(Budget.class, id);
        if (budget == null || !budget.orgId.equals(orgId)) {
            throw ProblemException.of(ErrorCode.NOT_FOUND, "There is no such budget.");
        }
        return budget;
    }

    void add(Budget budget) {
        entities.persist(budget);
    }

    void remove(Budget budget) {
        entities.remove(budget);
    }

    /** Creates the row if it is missing. */
    Watch watch(String orgId) {
        Watch watch = entities.find(Watch.class, orgId);
        if (watch == null) {
            watch = new Watch();
            watch.orgId = orgId;
            watch.quietUntil = Instant.EPOCH;
            entities.persist(watch);
        }
        return watch;
    }
}
