package io.penstock.billing.catalog;

import io.penstock.billing.customer.Currencies;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.scheduler.Scheduled;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logging.Logger;

/** The catalogue in force: the last valid content of {@code penstock.catalog.file}, or the shipped file. */
@ApplicationScoped
public class Catalog implements Currencies {
    private static final Logger LOG = Logger.getLogger(Catalog.class);

    /** The newest version in the catalogue that the previous release ships. */
    private static final int PREVIOUSLY_SHIPPED = 4;

    private final Optional<Path> file;
    private final SoldVersions sold;
    private final Event<CatalogChanged> changes;

    private volatile Loaded loaded;
    private volatile String refusal;

    /** What the shipped file sells while the previous release runs; null after that. */
    private volatile PriceBook duringRoll;

    private record Loaded(byte[] content, PriceBook book) {}

    Catalog(
            @ConfigProperty(name = "penstock.catalog.file") Optional<Path> file,
            SoldVersions sold,
            Event<CatalogChanged> changes) {
        this.file = file;
        this.sold = sold;
        this.changes = changes;
    }

    /**
     * Runs before the scheduler, which starts at priority 0. Quarkus prints the message of a ConfigurationException
     * without a stack trace.
     */
    void start(@Observes @Priority(-1) StartupEvent start) {
        try {
            loaded = check(
                    file.map(Path::toString).orElse(CatalogFile.SHIPPED),
                    file.map(CatalogFile::read).orElseGet(CatalogFile::shipped));
        } catch (CatalogException mistake) {
            throw new ConfigurationException(mistake.getMessage(), Set.of("penstock.catalog.file"));
        }
        if (file.isEmpty()
                && sold.areReadByPreviousRelease()
                && sold.all().stream().allMatch(version -> version.version() <= PREVIOUSLY_SHIPPED)) {
            duringRoll = loaded.book().upTo(PREVIOUSLY_SHIPPED);
            LOG.info("New versions of the shipped plans wait until no replica of the previous release runs");
        }
    }

    public PriceBook current() {
        Loaded current = loaded;
        if (current == null) {
            throw new IllegalStateException("The catalogue has not been read yet");
        }
        return Objects.requireNonNullElse(duringRoll, current.book());
    }

    @Override
    public List<String> offered() {
        return List.copyOf(current().currencies().keySet());
    }

    /** Why the file's present content is not in force. */
    Optional<String> refusal() {
        return Optional.ofNullable(refusal);
    }

    /** Picks up an edit. A refused edit is logged once and leaves the catalogue as it is. */
    @Scheduled(every = "2s", delayed = "2s", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    public void round() {
        if (duringRoll != null && !sold.areReadByPreviousRelease()) {
            duringRoll = null;
            LOG.info("The new versions of the shipped plans are in force");
            changes.fire(new CatalogChanged());
        }
        if (file.isEmpty() || loaded == null) {
            return;
        }
        try {
            byte[] content = CatalogFile.read(file.get());
            if (!Arrays.equals(content, loaded.content())) {
                replace(file.get().toString(), content);
            }
            refusal = null;
        } catch (CatalogException mistake) {
            if (!mistake.getMessage().equals(refusal)) {
                LOG.errorf("%s. The previous catalogue stays in force.", mistake.getMessage());
            }
            refusal = mistake.getMessage();
        }
    }

    void replace(String name, byte[] content) {
        loaded = check(name, content);
        LOG.infof("The catalogue %s has changed and is in force", name);
        changes.fire(new CatalogChanged());
    }

    private Loaded check(String name, byte[] content) {
        CatalogFile parsed = CatalogFile.parse(name, content);
        sold.all().forEach(parsed::requireUnchanged);
        return new Loaded(content, parsed.book());
    }
}
