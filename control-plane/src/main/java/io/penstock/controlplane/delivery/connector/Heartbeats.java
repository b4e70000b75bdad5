package io.penstock.controlplane.delivery.connector;

import io.penstock.connectorapi.Heartbeat;
import io.penstock.connectorapi.TestRequest;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.broker.Parallel;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Ids;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/** Answers a worker's heartbeat. */
@ApplicationScoped
class Heartbeats {
    private static final Logger LOG = Logger.getLogger(Heartbeats.class);

    /** How long a heartbeat waits for account-service. Existing assignments do not depend on it. */
    private static final Duration MAX_REGISTERING = Duration.ofSeconds(3);

    private final Tenancy tenancy;
    private final Leases leases;
    private final Reports reports;
    private final Regions regions;
    private final AccountService accountService;
    private final Ids ids;

    Heartbeats(
            Tenancy tenancy, Leases leases, Reports reports, Regions regions, AccountService accountService, Ids ids) {
        this.tenancy = tenancy;
        this.leases = leases;
        this.reports = reports;
        this.regions = regions;
        this.accountService = accountService;
        this.ids = ids;
    }

    Heartbeat.Reply answer(String worker, Heartbeat heartbeat) {
        if (regions.several()
                && heartbeat.region() != null
                && regions.named(heartbeat.region()).isEmpty()) {
            throw Fields.invalid("region", "one of " + String.join(", ", Regions.names(regions.all())));
        }
        String region = regions.home(heartbeat.region()).name();
        List<Leases.Unregistered> due = tenancy.worker(() -> {
            leases.lock(region);
            reports.store(worker, heartbeat);
            if (heartbeat.leaving()) {
                leases.leave(worker);
                return List.of();
            }
            leases.renew(worker, region, heartbeat.maxRunners());
            leases.assign(worker, region);
            return Stream.concat(leases.takeTests(worker, region).stream(), leases.unregistered(worker).stream())
                    .toList();
        });
        List<Optional<Boolean>> answers = Parallel.asFarAsPossible(due, this::register, MAX_REGISTERING);
        return tenancy.worker(() -> {
            List<TestRequest> tests = new ArrayList<>();
            for (int i = 0; i < due.size(); i++) {
                Leases.Unregistered one = due.get(i);
                boolean registered = answers.get(i).orElse(false);
                leases.settle(one, registered);
                if (registered && one.lease().test()) {
                    tests.add(new TestRequest(
                            one.connector(),
                            one.account(),
                            one.lease().epoch(),
                            one.lease().definition()));
                }
            }
            return new Heartbeat.Reply(leases.assignments(worker), tests);
        });
    }

    private boolean register(Leases.Unregistered one) {
        try {
            accountService.putConnectorLease(
                    new AccountService.Reason("system:connectors", "connector.lease", ids.next("req")),
                    one.account(),
                    one.connector(),
                    one.lease());
            return true;
        } catch (RuntimeException failed) {
            LOG.warnf("the lease of connector %s is not registered yet: %s", one.connector(), failed.toString());
            return false;
        }
    }
}
