package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;

import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.callback.BaseCallback;
import org.flywaydb.core.api.callback.Callback;
import org.flywaydb.core.api.callback.Context;
import org.flywaydb.core.api.callback.Event;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class SocketTimeoutTest {
    @Inject
    DataSource pool;

    @Inject
    Flyway flyway;

    @Test
    void aPooledConnectionHasATimeoutExceptDuringAMigration(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("V1__nothing.sql"), "select 1");
        List<Integer> timeouts = new ArrayList<>();
        List<Callback> callbacks =
                new ArrayList<>(List.of(flyway.getConfiguration().getCallbacks()));
        callbacks.add(new TimeoutRecorder(timeouts));
        Flyway scratch = Flyway.configure()
                .dataSource(pool)
                .callbacks(callbacks.toArray(Callback[]::new))
                .schemas("socket_timeout")
                .locations("filesystem:" + folder)
                .cleanDisabled(false)
                .load();
        scratch.migrate();
        scratch.clean();

        assertThat(timeouts).containsExactly(0, 60_000);
    }

    /** Flyway calls callbacks in the order of their names, so this one follows the service's. */
    private static final class TimeoutRecorder extends BaseCallback {
        private final List<Integer> timeouts;

        TimeoutRecorder(List<Integer> timeouts) {
            this.timeouts = timeouts;
        }

        @Override
        public boolean supports(Event event, Context context) {
            return event == Event.BEFORE_EACH_MIGRATE || event == Event.AFTER_EACH_MIGRATE;
        }

        @Override
        public void handle(Event event, Context context) {
            try {
                timeouts.add(context.getConnection().getNetworkTimeout());
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
