package io.penstock.controlplane.activity.edge;

import io.penstock.controlplane.clients.region.Region;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.controlplane.provisioning.credential.UserKeys;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.support.web.Etags;
import jakarta.annotation.Nullable;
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
    @Schema
    public record EdgeSite(
            @Doc(id = "edge") String id,
            @Doc(id = "acct") String accountId,

            @Doc(value = "Any text on one line, unique in the account.", minLength = 1, maxLength = 100)
            String name,

            @Doc(
                    value = "The JetStream domain of the site's server.",
                    pattern = "^[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?$",
                    maxLength = 40,
                    examples = "shop-1")
            String domain,

            @Doc("`external.api` of a source or mirror that copies from the site.")
            String apiPrefix,

            @Nullable @Doc("The region that the site dials; null is the account's home region.")
            String region,

            @Doc(value = "The user that the site logs in as.", id = "usr")
            String userId,

            @Doc(id = "skg") String signingKeyGroupId,

            @Nullable @Doc("Null while the site has no valid credential.")
            Instant credentialExpiresAt,

            @Doc(
                    value = "Streams on the site's server. The configuration keeps their subjects off the link.",
                    maxItems = 32)
            List<EdgeStream> edgeStreams,

            @Doc("Empty when the service takes no leaf connections.")
            List<String> leafUrls,

            @Doc("A nats-server configuration, to be saved as `<domain>.conf` beside `<domain>.creds`. It "
                    + "holds no secret.")
            String configuration,

            @Doc("For each edge stream, the command that creates it at the site.")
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
