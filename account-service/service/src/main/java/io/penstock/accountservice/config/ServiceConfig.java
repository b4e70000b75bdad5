package io.penstock.accountservice.config;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Settings of the service. Every key can also be given as an environment variable. */
@ConfigMapping(prefix = "penstock")
public interface ServiceConfig {
    Statement statement();

    Keystore keystore();

    Bootstrap bootstrap();

    Broker broker();

    /** Names of the regions, which are those of their clusters. The first is the default region. */
    @WithDefault("default")
    List<String> regions();

    /** The regions after the first, by name. */
    Map<String, Region> region();

    Sync sync();

    Issue issue();

    /** Signed statements of the control plane, of billing and of the operator. */
    interface Statement {
        /** Base64 of the 32-byte secret shared with the control plane. */
        String secret();

        /** Base64 of the 32-byte secret shared with billing; without it billing gets no credential. */
        Optional<String> billingSecret();

        /** Base64 of the 32-byte secret of `penstock-admin`; without it the operator's routes are closed. */
        Optional<String> operatorSecret();

        /** Base64 of the 32-byte secret shared with the connector workers. The control plane must not know it. */
        Optional<String> connectorsSecret();

        /** A second accepted value, for the time of a rotation. */
        Optional<String> secretAlternate();

        Optional<String> billingSecretAlternate();

        Optional<String> operatorSecretAlternate();

        Optional<String> connectorsSecretAlternate();

        /** The longest a statement may be valid. */
        @WithDefault("60s")
        Duration maxAge();

        /** How far the two clocks may be apart. */
        @WithDefault("5s")
        Duration clockSkew();
    }

    /** Where the wrapped keys lie, and who holds the key that wraps them. */
    interface Keystore {
        enum Store {
            FOLDER,
            DATABASE
        }

        enum Wrapping {
            FILE,
            TRANSIT
        }

        @WithDefault("folder")
        Store store();

        /** Folder of the wrapped keys. With the database as the store, it is imported once. */
        Optional<Path> dir();

        /** Which key wraps a new store, and to which a rotation moves an existing one. */
        @WithDefault("file")
        Wrapping wrapping();

        /** File with one 32-byte key a line, in base64, the newest first. */
        Optional<Path> kekFile();

        /** Whether a missing file is made, which happens only while there are no keys and no operator. */
        @WithDefault("true")
        boolean createKek();

        /** Second copy of the revocation log; with a folder as the store, `revocations.log` in it by default. */
        Optional<Path> revocationJournal();

        Transit transit();
    }

    /** The transit engine of Vault or OpenBao. */
    interface Transit {
        Optional<URI> url();

        @WithDefault("transit")
        String mount();

        @WithDefault("penstock")
        String key();

        Optional<String> token();

        /** Read at every call, so an agent may replace it. */
        Optional<Path> tokenFile();

        Optional<String> namespace();

        /** The authority of Vault's certificate, if it is not that of the other services. */
        Optional<Path> caFile();
    }

    /** Public files for the nodes. */
    interface Bootstrap {
        /** Folder of `operator.jwt`, `system-account.jwt` and `operator.conf`; none are written without it. */
        Optional<Path> dir();

        /** Name in the operator's token, used at the first start only. */
        @WithDefault("penstock")
        String operatorName();
    }

    /** The nodes. */
    interface Broker {
        /** Client URLs of nodes; the others are learned from them. */
        @WithDefault("nats://127.0.0.1:4222")
        List<String> urls();

        /** Pause between attempts to connect. */
        @WithDefault("1s")
        Duration reconnectWait();

        /** How long the service's own system user token is valid; a new one is made at each connect. */
        @WithDefault("24h")
        Duration userTtl();
    }

    /** A further region. */
    interface Region {
        /** Client URLs of its nodes. */
        Optional<List<String>> brokerUrls();
    }

    /** Bringing claims to the nodes. */
    interface Sync {
        /** How long every node has to answer a push. */
        @WithDefault("5s")
        Duration pushTimeout();

        /** How often the claims of all accounts on all nodes are compared. */
        @WithDefault("60s")
        Duration reconcileInterval();

        /** How long a request waits for the nodes before it answers `syncing`. */
        @WithDefault("3s")
        Duration requestWait();

        /** First pause before a failed push is tried again; doubles up to 30 s. */
        @WithDefault("1s")
        Duration retryPause();
    }

    /** Limits on issuing. */
    interface Issue {
        /** Off stops all issuing at once, management credentials included. */
        @WithDefault("true")
        boolean enabled();

        /** The longest a user token may be valid. */
        @WithDefault("365d")
        Duration maxTtl();

        /** Tokens an account may be issued in a minute. */
        @WithDefault("120")
        int perAccountPerMinute();

        /** Tokens all accounts together may be issued in a minute. */
        @WithDefault("3000")
        int perMinute();
    }
}
