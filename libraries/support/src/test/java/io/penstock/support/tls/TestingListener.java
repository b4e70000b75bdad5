package io.penstock.support.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.quarkus.tls.BaseTlsConfiguration;
import io.quarkus.tls.TlsConfiguration;
import io.quarkus.tls.TlsConfigurationRegistry;
import io.vertx.core.net.KeyCertOptions;
import java.security.KeyStore;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.X509KeyManager;

/** A listener's key store. Each reload waits for the test to change it. */
final class TestingListener extends BaseTlsConfiguration implements TlsConfigurationRegistry {
    private record Pair(KeyStore store, X509KeyManager keys) {}

    private final BlockingQueue<Pair> next = new LinkedBlockingQueue<>();
    /** The first reload follows no change. */
    private final Semaphore checked = new Semaphore(-1);

    private volatile Pair present;

    TestingListener(KeyStore store, X509KeyManager keys) {
        present = new Pair(store, keys);
    }

    /** Returns when the check of this change has ended. */
    void changeTo(KeyStore store, X509KeyManager keys) throws InterruptedException {
        next.add(new Pair(store, keys));
        assertThat(checked.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
    }

    @Override
    public boolean reload() {
        checked.release();
        try {
            present = next.take();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return true;
    }

    @Override
    public KeyStore getKeyStore() {
        return present.store();
    }

    @Override
    public KeyCertOptions getKeyStoreOptions() {
        return KeyCertOptions.wrap(present.keys());
    }

    @Override
    public Optional<TlsConfiguration> get(String name) {
        return Optional.empty();
    }

    @Override
    public Optional<TlsConfiguration> getDefault() {
        return Optional.of(this);
    }

    @Override
    public void register(String name, TlsConfiguration configuration) {
        throw new UnsupportedOperationException();
    }
}
