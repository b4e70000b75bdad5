package io.penstock.accountservice.account;

import io.penstock.accountservice.config.RegionSettings;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.StoredTokens;
import io.penstock.claims.AccountClaims;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.stream.Stream;

/**
 * The regions in which an account may be used. Nodes read claims without a region tag as open everywhere, so with several
 * regions such an account is signed for the default region.
 */
@ApplicationScoped
public class OpenRegions {
    private static final String TAG = "penstock-region:";

    private final RegionSettings regions;
    private final Accounts accounts;
    private final Specs specs;

    OpenRegions(RegionSettings regions, Accounts accounts, Specs specs) {
        this.regions = regions;
        this.accounts = accounts;
        this.specs = specs;
    }

    public List<String> of(AccountEntity account) {
        List<String> named = named(specs.of(account).tags());
        return named.isEmpty() || !regions.several() ? List.of(regions.defaultRegion()) : named;
    }

    AccountClaims withDefault(AccountClaims claims) {
        if (!lacksRegion(claims)) {
            return claims;
        }
        List<String> tags = Stream.concat(claims.tags().stream(), Stream.of(TAG + regions.defaultRegion()))
                .toList();
        return claims.toBuilder().tags(tags).build();
    }

    /** Raises the revision of an account that was signed before there were several regions; returns whether it did. */
    boolean refresh(String accountId) {
        return regions.several()
                && Transaction.call(() -> {
                    AccountEntity account = accounts.lock(accountId).orElseThrow();
                    if (account.jwt == null || !lacksRegion(StoredTokens.account(account.jwt, accountId))) {
                        return false;
                    }
                    account.revision++;
                    return true;
                });
    }

    private boolean lacksRegion(AccountClaims claims) {
        return regions.several() && named(claims.tags()).isEmpty();
    }

    private static List<String> named(List<String> tags) {
        return tags.stream()
                .filter(tag -> tag.startsWith(TAG))
                .map(tag -> tag.substring(TAG.length()))
                .toList();
    }
}
