package io.penstock.support.stop;

import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;

/** Makes a service exit with 0 after TERM. Quarkus's shutdown hook still does the orderly stop. */
@Singleton
class CleanExit {
    @SuppressWarnings("SystemExitOutsideMain")
    void install(@Observes StartupEvent event) {
        if (LaunchMode.current() == LaunchMode.NORMAL) {
            TermSignal.handle(() -> System.exit(0));
        }
    }
}
