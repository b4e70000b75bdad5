package io.penstock.controlplane.platform.tenancy;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Issuers at which anybody can have an identity that no organisation can take away. Pure. */
public final class PublicIssuers {
    private static final String GOOGLE = "accounts.google.com";
    private static final Set<String> PRIVATE_GOOGLE_DOMAINS = Set.of("gmail.com", "googlemail.com");

    /** Microsoft's addresses for all tenants, and the tenant of its personal accounts. */
    private static final String MICROSOFT_FOR_ALL =
            "(login\\.microsoftonline\\.com|login\\.windows\\.net|sts\\.windows\\.net)"
                    + "/(common|organizations|consumers|9188040d-6c67-4c5b-b112-36a304b66dad)(/.*)?";

    /** Their ID tokens lack the claim {@code hd}. */
    private static final Set<String> WITHOUT_DOMAINS = Set.of(
            "login.live.com",
            "appleid.apple.com",
            "account.apple.com",
            "gitlab.com",
            "github.com",
            "codeberg.org",
            "huggingface.co",
            "orcid.org",
            "login.salesforce.com",
            "test.salesforce.com",
            "api.login.yahoo.com",
            "linkedin.com",
            "facebook.com",
            "paypal.com",
            "dropbox.com",
            "discord.com",
            "id.twitch.tv");

    /** Why a provider must not sign anybody in, and the field of the API to change. */
    public record Refusal(String field, String reason) {}

    private PublicIssuers() {}

    /**
     * @param issuer as typed or as stored; null without a provider
     * @param domain the required one, or null
     */
    public static Optional<Refusal> refusal(String issuer, String domain) {
        if (issuer == null) {
            return Optional.empty();
        }
        String address = issuer.toLowerCase(Locale.ROOT)
                .replaceFirst("^(?:https?://)?(?:www\\.)?([^/:]*?)\\.?(?::[0-9]+)?(?=/|$)", "$1");
        String host = address.split("/", -1)[0];
        if (host.equals(GOOGLE) && (domain == null || PRIVATE_GOOGLE_DOMAINS.contains(domain))) {
            return Optional.of(new Refusal(
                    "required_domain", "Google signs in private accounts too, so enter your Workspace domain"));
        }
        if (WITHOUT_DOMAINS.contains(host) || address.matches(MICROSOFT_FOR_ALL)) {
            return Optional.of(new Refusal(
                    "issuer", "this issuer signs in people outside your organisation, so use your organisation's own"));
        }
        return Optional.empty();
    }
}
