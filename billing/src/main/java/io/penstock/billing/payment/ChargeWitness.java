package io.penstock.billing.payment;

import io.penstock.billing.hold.Hold;
import io.penstock.billing.money.Money;
import io.penstock.billing.payment.provider.CardProvider.Charged;
import io.penstock.billing.payment.provider.Charge;
import io.penstock.billing.payment.provider.ProviderException;
import io.penstock.billing.store.Transactions;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Asks the card provider whether billing's database has gone back, and holds billing if so. A payment's row is committed
 * before its charge is made, and the charge's reference before money moves, so a charge without them proves it.
 *
 * <p>Call these methods outside any transaction. They throw {@link ProviderException} if the provider does not answer.
 */
@ApplicationScoped
public class ChargeWitness {
    private final Transactions transactions;
    private final Sql sql;
    private final Providers providers;
    private final Hold hold;

    ChargeWitness(Transactions transactions, Sql sql, Providers providers, Hold hold) {
        this.transactions = transactions;
        this.sql = sql;
        this.providers = providers;
        this.hold = hold;
    }

    /** Whether billing knows every charge of this customer, and is not held. */
    boolean allowsCharging(String orgId, String customer) {
        checkAfterAStart();
        Instant since = transactions.tenant(orgId, () -> hold.oldestLostCharge(orgId));
        lostOf(providers.cards().chargesOf(customer, since)).stream()
                .findFirst()
                .ifPresent(this::hold);
        return !transactions.worker(hold::holdsCards);
    }

    /** Looks through the charges of all customers, once after each start of the database's server. */
    public void checkAfterAStart() {
        if (providers.hasCards()) {
            transactions
                    .worker(() -> hold.uncheckedSince().filter(_ -> !hold.holdsCards()))
                    .ifPresent(this::checkAll);
        }
    }

    private void checkAll(Instant since) {
        List<String> unplaced = new ArrayList<>();
        for (Charged found : lostOf(providers.cards().chargesSince(since))) {
            if (organisationOf(found.charge()).isPresent()) {
                hold(found);
                return;
            }
            // Another installation may use the same account, so this is no proof.
            if (found.succeeded()) {
                unplaced.add(describe(found.charge()));
            }
        }
        transactions.worker(() -> {
            hold.checked(since, unplaced);
            return null;
        });
    }

    private List<Charged> lostOf(List<Charged> charges) {
        if (charges.isEmpty()) {
            return charges;
        }
        List<String> references =
                charges.stream().map(found -> found.charge().reference()).toList();
        List<String> attempts =
                charges.stream().map(found -> found.charge().id()).toList();
        Set<String> known = Set.copyOf(transactions.worker(() -> sql.list("""
                select reference from payment where reference = any (?::text[]) and kind <> 'BANK_TRANSFER'
                union all select id from payment where id = any (?::text[])
                """, Sql.TEXT, references, attempts)));
        return charges.stream()
                .filter(found -> !known.contains(found.charge().reference()))
                .filter(found ->
                        found.succeeded() || !known.contains(found.charge().id()))
                .toList();
    }

    private void hold(Charged lost) {
        transactions.worker(() -> {
            hold.chargeIsLost(lost.createdAt());
            return null;
        });
    }

    /** Empty if billing does not have the organisation. */
    Optional<String> organisationOf(Charge charge) {
        return Optional.ofNullable(charge.customer())
                .flatMap(customer -> transactions
                        .worker(() -> sql.first(
                                "select org_id from card_holder where provider_customer = ?", Sql.TEXT, customer))
                        .or(() -> providers
                                .cards()
                                .organisationOf(customer)
                                .filter(orgId -> transactions.worker(
                                        () -> sql.exists("select from customer where org_id = ?", orgId)))));
    }

    static String describe(Charge charge) {
        return charge.reference() + ": " + Money.format(charge.amount(), charge.currency());
    }
}
