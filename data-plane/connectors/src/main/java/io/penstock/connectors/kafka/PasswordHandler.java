package io.penstock.connectors.kafka;

import java.net.PasswordAuthentication;
import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;

/** Gives Kafka's SASL clients the login, so that no tenant's text is parsed as JAAS. Kafka creates it by reflection. */
public final class PasswordHandler implements AuthenticateCallbackHandler {
    static final String LOGIN = "penstock.login";

    private PasswordAuthentication login;

    @Override
    public void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> entries) {
        login = (PasswordAuthentication) settings.get(LOGIN);
    }

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            switch (callback) {
                case NameCallback name -> name.setName(login.getUserName());
                case PasswordCallback password -> password.setPassword(login.getPassword());
                default -> throw new UnsupportedCallbackException(callback);
            }
        }
    }

    @Override
    public void close() {}
}
