package io.penstock.billing.invoice;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.util.List;

/** Reads invoice entities in the caller's transaction. */
@ApplicationScoped
class InvoiceStore {
    private final EntityManager entities;

    InvoiceStore(EntityManager entities) {
        this.entities = entities;
    }

    Invoice get(String orgId, String invoiceId) {
        Invoice invoice = entities.find(Invoice.class, invoiceId);
        if (invoice == null || !invoice.orgId.equals(orgId)) {
            throw ProblemException.of(ErrorCode.NOT_FOUND, "There is no such invoice.");
        }
        return invoice;
    }

    List<InvoiceLine> lines(Invoice invoice) {
        return entities.createQuery("from InvoiceLine l where l.invoiceId = ?1 order by l.position", InvoiceLine.class)
                .setParameter(1, invoice.id)
                .getResultList();
    }

    /** Newest first, after the invoice {@code afterId}, which is null for the first page. */
    List<Invoice> page(String orgId, String afterId, int limit) {
        return entities.createQuery(
                        "from Invoice i where i.orgId = ?1 and i.position < ?2 order by i.position desc", Invoice.class)
                .setParameter(1, orgId)
                .setParameter(2, afterId == null ? Long.valueOf(Long.MAX_VALUE) : get(orgId, afterId).position)
                .setMaxResults(limit)
                .getResultList();
    }

    /** Oldest first. */
    List<Invoice> withStatus(String orgId, InvoiceView.Status... statuses) {
        return entities.createQuery(
                        "from Invoice i where i.orgId = ?1 and i.status in ?2 order by i.position", Invoice.class)
                .setParameter(1, orgId)
                .setParameter(2, List.of(statuses))
                .getResultList();
    }
}
