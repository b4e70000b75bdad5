package io.penstock.controlplane.activity.edge;

import io.penstock.controlplane.clients.region.Region;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.support.web.Etags;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.controlplane.provisioning.credential.UserKeys;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRepository;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.List;

/** Edge sites as the API shows them. Runs in its caller's transaction. */
@ApplicationScoped
public class SiteViews {
    private final AccountRepository accounts;
    private final UserKeys keys;
    private final Regions regions;

    SiteViews(AccountRepository accounts, UserKeys keys, Regions regions) {
        this.accounts = accounts;
        this.keys = keys;
        this.regions = regions;
    }

    /** An edge site. */
    public record EdgeSite(
            String id,
            String accountId,
            String name,
            String domain,
            String apiPrefix,
            String region,
            String userId,
            String signingKeyGroupId,
            Instant credentialExpiresAt,
            List<EdgeStream> edgeStreams,
            List<String> leafUrls,
            String configuration,
            List<String> commands,
            Instant createdAt,
            Instant updatedAt,
            String etag)
            implements Shown {}

    EdgeSite site(Scope scope, EdgeSiteEntity row) {
        AccountEntity account = accounts.get(scope, row.accountId);
        List<Region> open = regions.open(account.homeRegion, account.otherRegions);
        List<String> urls = open.stream()
                .filter(region -> region.name().equals(row.region))
                .findFirst()
                .orElse(open.getFirst())
                .leafUrls();
        List<EdgeStream> streams = EdgeStream.read(row.edgeStreams);
        UserKeys.Login login = keys.login(scope, row.userId);
        return new EdgeSite(
                row.id,
                row.accountId,
                row.name,
                row.domain,
                SiteFiles.apiPrefix(row.domain),
                row.region,
                row.userId,
                login.user().groupId,
                login.expiresAt(),
                streams,
                urls,
                SiteFiles.configuration(row.name, row.domain, urls, streams),
                streams.stream()
                        .map(stream -> SiteFiles.command(row.domain, stream))
                        .toList(),
                row.createdAt,
                row.updatedAt,
                Etags.ofVersion(row.version));
    }
}
