package io.penstock.support.tls;

import io.penstock.protocol.tls.ValidAuthorities;
import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.config.SmallRyeConfigBuilderCustomizer;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** With an authority file, points Quarkus's own clients at it, unless the operator configured them otherwise. */
public final class TlsDefaults implements SmallRyeConfigBuilderCustomizer {
    static final String CA_FILE = "penstock.tls.ca-file";

    /** The name of the configuration in Quarkus's TLS registry. */
    static final String OUTGOING = "outgoing";

    private static final String MAILER = "quarkus.mailer.tls-configuration-name";
    private static final Set<String> CLIENTS = Set.of(
            "quarkus.oidc.tls.tls-configuration-name", "quarkus.keycloak.admin-client.tls-configuration-name", MAILER);

    /** This library's keys. A service that maps the prefix {@code penstock} would refuse them as unknown. */
    private static final List<String> SHARED_KEYS = List.of(
            "penstock.production", "penstock.tls.**", "penstock.metrics.**", "penstock.traces.**", "penstock.log.**");

    @Override
    public void configBuilder(SmallRyeConfigBuilder builder) {
        // This runs before the database's driver and the other libraries make their connections.
        ValidAuthorities.install();
        builder.withInterceptors(new Fallback());
        SHARED_KEYS.forEach(builder::withMappingIgnore);
    }

    private static final class Fallback implements ConfigSourceInterceptor {
        private static final long serialVersionUID = 1L;

        @Override
        public ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
            ConfigValue given = context.proceed(name);
            boolean mailerTls = name.equals("quarkus.mailer.tls");
            if (isSet(given) || !(mailerTls || CLIENTS.contains(name)) || !isSet(context.proceed(CA_FILE))) {
                return given;
            }
            if (!mailerTls) {
                return value(name, OUTGOING);
            }
            if (isSet(context.proceed(MAILER))) {
                return given;
            }
            // A mailer with a named configuration would begin with TLS instead of STARTTLS.
            ConfigValue ssl = context.proceed("quarkus.mailer.ssl");
            return value(name, isSet(ssl) ? ssl.getValue() : "false");
        }

        /** Quarkus does not match the variables of these keys to its map of pairs, unless it is told their names. */
        @Override
        public Iterator<String> iterateNames(ConfigSourceInterceptorContext context) {
            Set<String> names = new LinkedHashSet<>();
            context.iterateNames().forEachRemaining(names::add);
            for (String name : List.of("quarkus.tls.key-store.pem.0.cert", "quarkus.tls.key-store.pem.0.key")) {
                if (isSet(context.proceed(name))) {
                    names.add(name);
                }
            }
            return names.iterator();
        }

        private static boolean isSet(ConfigValue value) {
            return value != null
                    && value.getValue() != null
                    && !value.getValue().isEmpty();
        }

        private static ConfigValue value(String name, String value) {
            return ConfigValue.builder()
                    .withName(name)
                    .withValue(value)
                    .withRawValue(value)
                    .build();
        }
    }
}
