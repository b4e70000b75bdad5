package io.penstock.accountservice.account;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.Export;
import io.penstock.claims.Import;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.Permissions;
import io.penstock.claims.RateLimits;
import io.penstock.claims.ShareKind;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserLimits;
import io.penstock.claims.WeightedMapping;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Every field has a value of its own, and no two flags are always set together, so that a mix-up shows. */
class ClaimsFactoryTest {
    private static final ObjectMapper JSON =
            new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
    private static final String RULES = """
            "publish": {"allow": ["pa"], "deny": ["pd"]}, "subscribe": {"allow": ["sa"], "deny": ["sd"]},
            "responses": {"max": 3, "ttl_seconds": 120}
            """;
    private static final Permissions PERMISSIONS = new Permissions(
            new Permissions.Rules(List.of("pa"), List.of("pd")),
            new Permissions.Rules(List.of("sa"), List.of("sd")),
            new Permissions.Responses(3, 120_000_000_000L));

    @Test
    void everyFieldOfATemplateReachesTheKeysScope() throws IOException {
        TemplateSpec template = template(RULES + """
                , "subscriptions": 11, "data": 12, "payload_bytes": 13, "bearer": true,
                "connection_types": ["WEBSOCKET"], "source_cidrs": ["192.0.2.0/24"],
                "times": [{"start": "08:00:00", "end": "17:00:00"}], "time_zone": "Europe/Oslo"
                """);
        UserLimits limits = new UserLimits(
                PERMISSIONS,
                List.of("192.0.2.0/24"),
                List.of(new UserLimits.TimeRange("08:00:00", "17:00:00")),
                "Europe/Oslo",
                11,
                12,
                13,
                true,
                false,
                List.of("WEBSOCKET"));

        assertThat(ClaimsFactory.signingKey("AKEY", "shop", "Writes orders", template))
                .isEqualTo(new SigningKey("AKEY", new SigningKey.Scope("shop", limits, "Writes orders")));
    }

    @Test
    void anEmptyTemplateAllowsEverythingButBearerTokens() throws IOException {
        assertThat(ClaimsFactory.userLimits(template("")))
                .isEqualTo(new UserLimits(
                        Permissions.NONE, List.of(), List.of(), "", -1, -1, -1, false, false, List.of()));
    }

    @Test
    void aResponderAnswersOnceAndAtAnyTimeByDefault() throws IOException {
        assertThat(responses("{}")).isEqualTo(new Permissions.Responses(1, -1));
        assertThat(responses("{\"max\": -1, \"ttl_seconds\": -1}")).isEqualTo(new Permissions.Responses(-1, -1));
    }

    @Test
    void everyLimitReachesTheClaims() throws IOException {
        AccountClaims claims = account("""
                "limits": {"subscriptions": 1, "payload_bytes": 2, "imports": 3, "exports": 4, "connections": 5,
                  "leaf_nodes": 6, "wildcard_exports": false, "bearer_tokens_allowed": true,
                  "jetstream": {"memory_bytes": 11, "storage_bytes": 12, "streams": 13, "consumers": 14,
                    "max_ack_pending": 15, "memory_max_stream_bytes": 16, "storage_max_stream_bytes": 17,
                    "max_bytes_required": true},
                  "tiers": {"R1": {"memory_bytes": 21}, "R3": {"storage_bytes": 31}}}
                """);
        var flat = new JetStreamClaimLimits(11, 12, 13, 14, 15, 16, 17, true);
        var tiers = Map.of(
                "R1",
                new JetStreamClaimLimits(21, 0, -1, -1, -1, -1, -1, false),
                "R3",
                new JetStreamClaimLimits(0, 31, -1, -1, -1, -1, -1, false));

        assertThat(claims.limits()).isEqualTo(new AccountLimits(1, -1, 2, 3, 4, false, false, 5, 6, flat, tiers));
    }

    @Test
    void anAccountWithoutLimitsHasNeitherJetStreamNorBearerTokens() throws IOException {
        assertThat(account("\"limits\": null").limits())
                .isEqualTo(new AccountLimits(
                        -1, -1, -1, -1, -1, true, true, -1, -1, JetStreamClaimLimits.DISABLED, Map.of()));
    }

    @Test
    void nameTagsRatesDefaultPermissionsAndMappingsReachTheClaims() throws IOException {
        AccountClaims claims = account("""
                "tags": ["plan:pro"], "default_permissions": {%s},
                "rate_limits": {"messages": 1, "bytes": 2, "api_calls": 3, "connects": 4},
                "mappings": {"from": [{"subject": "a", "weight": 70, "cluster": "eu"}, {"subject": "b", "weight": 20}]}
                """.formatted(RULES));

        assertThat(claims.subject()).isEqualTo("AOWN");
        assertThat(claims.registered().name()).isEqualTo("acme");
        assertThat(claims.tags()).contains("plan:pro").hasSize(5);
        assertThat(RateLimits.fromTags(claims.tags())).isEqualTo(new RateLimits(1, 2, 3, 4));
        assertThat(claims.defaultPermissions()).isEqualTo(PERMISSIONS);
        assertThat(claims.mappings())
                .isEqualTo(
                        Map.of("from", List.of(new WeightedMapping("a", 70, "eu"), new WeightedMapping("b", 20, ""))));
    }

    @Test
    void everyFieldOfAnExportReachesTheClaims() throws IOException {
        AccountClaims claims = account("""
                "exports": [
                  {"name": "quotes", "subject": "q.*", "type": "service", "token_required": true,
                   "revocations": {"AGONE": 99}, "response_type": "Chunked", "account_token_position": 2,
                   "latency": {"sampling": 40, "results": "lag"}, "description": "Prices"},
                  {"subject": "a", "type": "stream", "advertise": true},
                  {"subject": "t", "type": "service", "allow_trace": true}]
                """);

        assertThat(claims.exports())
                .containsExactlyInAnyOrder(
                        new Export(
                                "quotes",
                                "q.*",
                                ShareKind.SERVICE,
                                true,
                                Map.of("AGONE", 99L),
                                "Chunked",
                                0,
                                new Export.Latency(40, "lag"),
                                2,
                                false,
                                false,
                                "Prices",
                                ""),
                        new Export("", "a", ShareKind.STREAM, false, Map.of(), "", 0, null, 0, true, false, "", ""),
                        new Export("", "t", ShareKind.SERVICE, false, Map.of(), "", 0, null, 0, false, true, "", ""));
    }

    @Test
    void everyFieldOfAnImportReachesTheClaims() throws IOException {
        AccountClaims claims = account("""
                "imports": [
                  {"name": "quotes", "subject": "q", "account_id": "bank", "token": "jwt", "local_subject": "here",
                   "type": "service", "share": true},
                  {"subject": "t", "account_public_key": "AOTHER", "type": "stream", "allow_trace": true}]
                """);

        assertThat(claims.imports())
                .containsExactlyInAnyOrder(
                        new Import("quotes", "q", "key of bank", "jwt", "", "here", ShareKind.SERVICE, true, false),
                        new Import("", "t", "AOTHER", "", "", "", ShareKind.STREAM, false, true));
    }

    private static Permissions.Responses responses(String json) throws IOException {
        return ClaimsFactory.userLimits(template("\"responses\": " + json))
                .permissions()
                .responses();
    }

    private static TemplateSpec template(String fields) throws IOException {
        return JSON.readValue("{" + fields + "}", TemplateSpec.class);
    }

    private static AccountClaims account(String fields) throws IOException {
        AccountSpec spec = JSON.readValue("{\"name\": \"acme\", " + fields + "}", AccountSpec.class);
        return ClaimsFactory.account("AOWN", spec, List.of(), Map.of(), id -> "key of " + id);
    }
}
