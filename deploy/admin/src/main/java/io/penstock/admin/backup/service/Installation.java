package io.penstock.admin.backup.service;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.admin.accountservice.AccountServiceClient;
import io.penstock.admin.accountservice.AccountServiceException;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Json;
import io.penstock.admin.support.Settings;
import io.penstock.admin.support.Trust;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.Import;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The operator's routes of account-service that backup and restore use. Thread-safe. */
public final class Installation {
    /** A node closes a connection when its credential expires, so this also bounds the time for one stream. */
    private static final Duration CREDENTIAL_LIFE = Duration.ofHours(24);

    private final AccountServiceClient client;

    /** @param restoring whether tenants are kept out because streams are being restored */
    public record Overview(String operator, boolean restoring, List<Region> regions) {}

    /** @param connected whether account-service reaches one of its nodes */
    public record Region(String name, List<String> urls, boolean connected) {}

    /** @param synced whether the nodes have its newest claims */
    public record Account(String id, boolean hasJetStream, boolean synced, String publicKey, List<Import> imports) {}

    /** A NATS user. */
    public record Credential(String jwt, String seed) {
        @Override
        public String toString() {
            return "a credential";
        }
    }

    /** How a backup ended. A failed one that has bytes is partial. */
    public record Result(boolean failed, long bytes, long seconds) {}

    public Installation(Settings settings) {
        try {
            List<URI> urls = Stream.of(settings.required("account-service.url").split("\\s*,\\s*"))
                    .map(Installation::url)
                    .toList();
            this.client = new AccountServiceClient(urls, Trust.caFile(settings), settings.required("operator-secret"));
        } catch (IllegalArgumentException e) {
            throw new AdminException(e.getMessage(), e);
        }
    }

    private static URI url(String text) {
        if (!text.matches("(?i)https?://[^/]+/?")) {
            throw new AdminException("account-service.url must be like https://host:8443, not \"" + text + "\"");
        }
        return URI.create(text);
    }

    public Overview overview() throws IOException {
        return Json.MAPPER.treeToValue(client.get("/admin/backup"), Overview.class);
    }

    /** All accounts that the nodes should know, suspended ones too. */
    public List<Account> accounts() throws IOException {
        List<Account> accounts = new ArrayList<>();
        String after = null;
        do {
            JsonNode page = client.get("/admin/accounts" + (after == null ? "" : "?after=" + after));
            for (JsonNode account : page.path("data")) {
                if (!account.path("state").asText().equals("deleting") && account.hasNonNull("jwt")) {
                    accounts.add(account(account));
                }
            }
            after = page.path("next_after").textValue();
        } while (after != null);
        return accounts;
    }

    private static Account account(JsonNode view) {
        String id = view.path("account_id").asText();
        try {
            AccountClaims claims = JwtDecoder.decodeAccount(view.path("jwt").asText());
            return new Account(
                    id,
                    claims.limits().isJetStreamEnabled(),
                    view.path("sync_state").asText().equals("synced"),
                    claims.registered().subject(),
                    claims.imports());
        } catch (InvalidTokenException e) {
            throw new AdminException("the claims of account " + id + " are damaged: " + e.getMessage(), e);
        }
    }

    /** A management user of the account. */
    public Credential credential(String account, String purpose) throws IOException {
        try {
            return credential(client.post(
                    "/admin/accounts/" + account + "/credential",
                    Map.of("ttl_seconds", CREDENTIAL_LIFE.toSeconds(), "purpose", purpose)));
        } catch (AccountServiceException e) {
            if ("account_deleted".equals(e.code())) {
                throw new AccountGoneException(account, e);
            }
            throw e;
        }
    }

    /** A user of the metering account, which may read and store reports. */
    public Credential usageCredential() throws IOException {
        return credential(client.post("/admin/backup/usage-credential", Map.of()));
    }

    private static Credential credential(JsonNode view) {
        return new Credential(view.path("jwt").asText(), view.path("seed").asText());
    }

    /** A page of the key store. {@code after} is null for the first. */
    JsonNode keys(String after) throws IOException {
        return client.post("/admin/keys/actions/export", after == null ? Map.of() : Map.of("after", after));
    }

    public void record(Result result) throws IOException {
        client.post(
                "/admin/backup/results",
                Map.of("failed", result.failed(), "bytes", result.bytes(), "seconds", result.seconds()));
    }

    /** Gives the accounts their own claims back. It can be repeated. */
    public void endRestore() throws IOException {
        client.post("/admin/backup/actions/end-restore", Map.of());
    }
}
