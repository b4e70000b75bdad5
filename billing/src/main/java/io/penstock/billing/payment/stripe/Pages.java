package io.penstock.billing.payment.stripe;

import com.stripe.exception.StripeException;
import com.stripe.model.HasId;
import com.stripe.model.StripeCollection;
import java.util.ArrayList;
import java.util.List;

/** One of Stripe's lists, which come in pages and newest first. */
interface Pages<T extends HasId> {
    long SIZE = 100;

    /** {@code id} is null for the first page. */
    StripeCollection<T> after(String id) throws StripeException;

    /** The whole list, oldest first. */
    static <T extends HasId> List<T> all(Pages<T> pages) throws StripeException {
        List<T> all = new ArrayList<>();
        StripeCollection<T> page;
        do {
            page = pages.after(all.isEmpty() ? null : all.getLast().getId());
        } while (all.addAll(page.getData()) && Boolean.TRUE.equals(page.getHasMore()));
        return all.reversed();
    }
}
