package io.penstock.accountservice.connector;

import io.penstock.accountservice.account.AccountLocks;
import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.custody.KeyRef;
import io.penstock.accountservice.custody.KeyVault;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.Accounts;
import io.penstock.connectorapi.ConnectorJson;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.SealRequest;
import io.penstock.statement.Statement;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Encrypts connectors' secrets under their account's data key. A value opens only for its own connector, name and destination. */
@ApplicationScoped
class SealedSecrets {
    private final Accounts accounts;
    private final KeyVault vault;
    private final AuditLog audit;

    SealedSecrets(Accounts accounts, KeyVault vault, AuditLog audit) {
        this.accounts = accounts;
        this.vault = vault;
        this.audit = audit;
    }

    Map<String, String> seal(Statement statement, String accountId, String connector, SealRequest request) {
        if (request == null
                || !KeyRef.isId(connector)
                || !KeyRef.isId(request.destination())
                || request.secrets() == null
                || !request.secrets().entrySet().stream()
                        .allMatch(secret -> KeyRef.isId(secret.getKey()) && secret.getValue() != null)) {
            throw ProblemException.invalid("a connector id, a destination and named secrets must be given");
        }
        return Transaction.call(() -> {
            AccountEntity _ = AccountLocks.alive(accounts, accountId);
            Map<String, String> sealed = new TreeMap<>();
            request.secrets()
                    .forEach((name, value) -> sealed.put(
                            name,
                            vault.seal(
                                    accountId,
                                    context(connector, name, request.destination()),
                                    value.getBytes(StandardCharsets.UTF_8))));
            audit.append(
                    statement,
                    "connector.secrets_sealed",
                    accountId,
                    Map.of("connector", connector, "names", List.copyOf(sealed.keySet())));
            return sealed;
        });
    }

    ConnectorSecrets open(String accountId, String connector, String destination, Map<String, String> sealed) {
        Map<String, String> plain = new HashMap<>();
        sealed.forEach((name, value) -> plain.put(
                name,
                vault.unseal(accountId, context(connector, name, destination), value)
                        .map(bytes -> new String(bytes, StandardCharsets.UTF_8))
                        .orElseThrow(() -> ProblemException.of(
                                409,
                                "secret_mismatch",
                                "the secret " + name + " was not sealed for this connector and destination"))));
        return ConnectorJson.MAPPER.convertValue(plain, ConnectorSecrets.class);
    }

    private static String context(String connector, String name, String destination) {
        return String.join(
                "|", "connector", connector, name, name.equals(SealRequest.SIGNING_SECRET) ? "" : destination);
    }
}
