package io.penstock.server.config.account;

import io.penstock.broker.auth.AuthConfig;
import io.penstock.broker.callout.CalloutConfig;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.value.BlockReader;
import io.penstock.server.config.value.Problems;
import io.penstock.server.config.value.Values;
import java.util.List;

/** Reads the {@code auth_callout} block. */
public final class CalloutReader extends BlockReader {
    private String issuer;
    private String account = "";
    private List<String> authUsers = List.of();
    private String xkey = "";
    private List<String> allowedAccounts = List.of();

    private CalloutReader(Problems problems) {
        super(problems);
    }

    public static CalloutConfig read(ConfigValue value, Problems problems) throws ConfigException {
        CalloutReader block = new CalloutReader(problems);
        block.readAll(Values.block("authorization callout", value));
        if (block.issuer == null) {
            throw new ConfigException(value.position(), "Authorization callouts require an issuer to be specified");
        }
        if (block.authUsers.isEmpty()) {
            throw new ConfigException(
                    value.position(), "Authorization callouts require authorized users to be specified");
        }
        String account = block.account.isEmpty() ? AuthConfig.GLOBAL_ACCOUNT : block.account;
        return new CalloutConfig(block.issuer, account, block.authUsers, block.xkey, block.allowedAccounts);
    }

    @Override
    protected boolean key(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "issuer" -> {
                issuer = Values.text(value);
                require(KeyType.ACCOUNT, value, "Expected callout user to be a valid public account nkey");
            }
            case "account", "acc" -> account = Values.text(value);
            case "auth_users", "users" -> authUsers = Values.texts(value);
            case "xkey", "key" -> {
                xkey = Values.text(value);
                require(KeyType.CURVE, value, "Expected callout xkey to be a valid public xkey");
            }
            case "allowed_accounts" -> allowedAccounts = Values.texts(value);
            default -> {
                return false;
            }
        }
        return true;
    }

    private static void require(KeyType type, ConfigValue value, String expected) throws ConfigException {
        String text = Values.text(value);
        if (!NKeys.isPublicKey(type, text)) {
            boolean secret = text.length() == NKeys.SEED_LENGTH && text.startsWith("S");
            throw new ConfigException(value.position(), expected + ", got " + (secret ? "a seed" : "\"" + text + "\""));
        }
    }
}
