package io.penstock.billing.invoice;

import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.rating.Charge;
import io.penstock.billing.rating.Interval;
import io.penstock.billing.rating.Item;
import io.penstock.billing.rating.LineKind;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.hibernate.annotations.Immutable;

/** A stored {@link Charge} with its tax. */
@Entity
@Immutable
@Table(name = "invoice_line")
class InvoiceLine {
    @Id
    String id;

    String invoiceId;
    String orgId;
    int position;

    @Enumerated(EnumType.STRING)
    LineKind kind;

    String description;
    Instant periodStart;
    Instant periodEnd;
    BigDecimal quantity;
    String unit;
    BigDecimal included;
    BigDecimal unitPrice;
    long amount;
    long tax;

    Integer phase;
    Instant billedMonth;

    @Enumerated(EnumType.STRING)
    PricedMeter meter;

    long billedSeconds;
    long ratedAmount;

    /** Start and end of each window in turn, in epoch seconds. */
    long[] windows = {};

    static InvoiceLine of(Draft.Line taxed) {
        Charge charge = taxed.charge();
        InvoiceLine line = new InvoiceLine();
        line.kind = charge.kind();
        line.description = charge.description();
        line.amount = charge.amount();
        line.tax = taxed.tax();
        if (charge.interval() != null) {
            line.periodStart = charge.interval().from();
            line.periodEnd = charge.interval().to();
        }
        if (charge.measure() != null) {
            line.quantity = charge.measure().quantity();
            line.unit = charge.measure().unit();
            line.included = charge.measure().included();
            line.unitPrice = charge.measure().unitPrice();
        }
        Charge.Basis basis = charge.basis();
        if (basis != null) {
            line.phase = basis.item().phase();
            line.billedMonth = basis.item().period().start();
            line.meter = basis.item().meter();
            line.billedSeconds = basis.seconds();
            line.ratedAmount = basis.rated();
            line.windows = basis.windows().stream()
                    .flatMapToLong(window -> LongStream.of(
                            window.from().getEpochSecond(), window.to().getEpochSecond()))
                    .toArray();
        }
        return line;
    }

    List<Interval> windows() {
        return IntStream.range(0, windows.length / 2)
                .mapToObj(i ->
                        new Interval(Instant.ofEpochSecond(windows[2 * i]), Instant.ofEpochSecond(windows[2 * i + 1])))
                .toList();
    }

    /** This line again, for a reissued invoice. The copy does not count as rating its item a second time. */
    Charge repeated() {
        Charge.Measure measure = quantity == null ? null : new Charge.Measure(quantity, unit, included, unitPrice);
        return new Charge(kind, description, interval(), measure, amount, basis(windows()));
    }

    /** Takes back {@code net} of this line. That lowers what its item was charged, but not what it was rated at. */
    Charge takenBack(LineKind as, String prefix, long net) {
        return new Charge(as, prefix + description, interval(), null, -net, basis(List.of()));
    }

    private Interval interval() {
        return periodStart == null ? null : new Interval(periodStart, periodEnd);
    }

    private Charge.Basis basis(List<Interval> counted) {
        return phase == null
                ? null
                : new Charge.Basis(new Item(phase, BillingPeriod.of(billedMonth), meter), 0, 0, counted);
    }
}
