package io.penstock.billing.metering;

import io.penstock.support.observe.GaugeSource;
import io.penstock.support.observe.Gauges;
import jakarta.inject.Singleton;
import java.util.Map;
import org.eclipse.microprofile.health.Readiness;

/** The figures of the health check {@code metering} as gauges. */
@Singleton
class MeteringGauges implements GaugeSource {
    private final MeteringService metering;

    MeteringGauges(@Readiness MeteringService metering) {
        this.metering = metering;
    }

    @Override
    public String name() {
        return "metering";
    }

    @Override
    public void read(Gauges gauges) {
        Map<String, Object> check = metering.call().getData().orElseThrow();
        gauges.add(
                "penstock_usage_reading",
                "Whether this process reads the usage reports of all regions.",
                (Boolean) check.get("reading") ? 1 : 0);
        gauges.add("penstock_usage_pending_reports", "Usage reports that are stored and not read.", (Number)
                check.getOrDefault("pending_reports", 0));
    }
}
