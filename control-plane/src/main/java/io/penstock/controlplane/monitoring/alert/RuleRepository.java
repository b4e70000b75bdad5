package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.platform.tenancy.TenantRepository;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;

/** Alert rules of one organisation. */
@ApplicationScoped
public class RuleRepository extends TenantRepository<RuleEntity> {
    /** The rules of a deleted account do not count, since nobody can change them. */
    private static final String LIVING =
            "orgId = ?1 and accountId in (select id from AccountEntity where deletedAt is null)";

    long countLiving(String orgId) {
        return count(LIVING, orgId);
    }

    List<String> namesUsing(ChannelEntity channel) {
        return list(LIVING + " order by name", channel.orgId).stream()
                .filter(rule -> rule.channelIds.contains(channel.id))
                .map(rule -> rule.name)
                .toList();
    }
}
