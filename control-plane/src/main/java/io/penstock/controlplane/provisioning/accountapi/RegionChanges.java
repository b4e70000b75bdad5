package io.penstock.controlplane.provisioning.accountapi;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.MqttStorage;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.region.RegionHealth;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRegions;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Optional;

/** Opens and closes an account's regions. */
@ApplicationScoped
class RegionChanges {
    private static final int JETSTREAM_OFF = 10039;
    private static final int MAX_NAMED = 10;

    private final Regions regions;
    private final AccountRegions ofAccounts;
    private final JetStream jetStream;

    RegionChanges(Regions regions, AccountRegions ofAccounts, JetStream jetStream) {
        this.regions = regions;
        this.ofAccounts = ofAccounts;
        this.jetStream = jetStream;
    }

    RegionChoice current(AccountEntity row) {
        return RegionChoice.of(Regions.names(ofAccounts.open(row)));
    }

    /** In {@code raw}, null regions stand for the home alone. A null home stays, since there is no default to go back to. */
    RegionChoice patched(RegionChoice before, ObjectNode raw, AccountResource.AccountPatch patch) {
        RegionChoice next = before.with(patch.homeRegion(), patch.regions(), Regions.names(regions.all()));
        return raw.path("regions").isNull() ? new RegionChoice(next.home(), List.of()) : next;
    }

    void applyToNew(AccountEntity row, AccountResource.AccountCreate form) {
        store(
                row,
                RegionChoice.ofNew(
                        current(row).home(), form.homeRegion(), form.regions(), Regions.names(regions.all())));
    }

    /** With one region the account names none, and so follows that region if it is renamed. */
    void store(AccountEntity row, RegionChoice choice) {
        row.homeRegion = regions.several() ? choice.home() : null;
        row.otherRegions = choice.others();
    }

    /** Such an account is shown at home in the default region, but its claims still name the old one. */
    boolean hasRetiredHome(AccountEntity row) {
        return row.homeRegion != null && regions.named(row.homeRegion).isEmpty();
    }

    /** Refuses to close a region that stores streams of the account, or that cannot be asked. Call outside a transaction. */
    void requireEmpty(String accountId, List<String> closing) {
        if (closing.isEmpty()) {
            return;
        }
        JetStream.StreamList list;
        try {
            list = jetStream.list(accountId, null, /* stale= */ false);
        } catch (ProblemException refused) {
            if (Integer.valueOf(JETSTREAM_OFF).equals(refused.params().get("err_code"))) {
                return;
            }
            throw refused;
        }
        List<String> away =
                closing.stream().filter(list.missingRegions()::contains).toList();
        if (!away.isEmpty()) {
            throw RegionHealth.away(away, "It can be closed once it is back and stores no streams of the account.");
        }
        List<String> left = list.streams().stream()
                .filter(info -> info.region().filter(closing::contains).isPresent())
                .map(StreamInfo::name)
                .sorted()
                .limit(MAX_NAMED)
                .toList();
        if (!left.isEmpty()) {
            throw ProblemException.of(
                            ErrorCode.STATE_CONFLICT,
                            "A region cannot be closed while it stores streams or buckets, restorable ones included: "
                                    + String.join(", ", left) + ". Delete them for good first.")
                    .param("streams", left);
        }
        for (String region : closing) {
            if (new MqttStorage(jetStream.in(region), accountId)
                    .infos().stream().anyMatch(info -> info.region().equals(Optional.of(region)))) {
                throw ProblemException.of(
                        ErrorCode.STATE_CONFLICT,
                        "Region " + region
                                + " stores the account's MQTT sessions and retained messages. Change the home region, then delete them with DELETE /v1/accounts/"
                                + accountId + "/mqtt.");
            }
        }
    }
}
