package io.penstock.support.sql;

import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.config.SmallRyeConfigBuilderCustomizer;

/** Points Flyway at the primary. Its connection is outside the pool and takes driver settings only from its URL. */
public final class MigrationTarget implements SmallRyeConfigBuilderCustomizer {
    @Override
    public void configBuilder(SmallRyeConfigBuilder builder) {
        builder.withInterceptors(new Primary());
    }

    private static final class Primary implements ConfigSourceInterceptor {
        private static final long serialVersionUID = 1L;

        @Override
        public ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
            ConfigValue given = context.proceed(name);
            String url = given != null && name.equals("quarkus.flyway.jdbc-url") ? given.getValue() : null;
            if (url == null || !url.startsWith("jdbc:postgresql:") || url.contains("targetServerType=")) {
                return given;
            }
            return given.withValue(url + (url.contains("?") ? "&" : "?") + "targetServerType=preferPrimary");
        }
    }
}
