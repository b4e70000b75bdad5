package io.penstock.support.production;

import io.penstock.protocol.Loopback;
import io.penstock.support.proxy.Balancers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds listeners and hops that leave the machine without verified TLS. No message quotes a URL, which may hold a password. */
final class TransportRules {
    static final String EXEMPT = "penstock.tls.plaintext-allowed";

    private static final Pattern URL =
            Pattern.compile("(?:([A-Za-z][\\w+.-]*)://)?(?:[^/]*@)?(\\[[^]]*]|[^:/?#]*).*", Pattern.DOTALL);
    private static final Pattern JDBC = Pattern.compile("jdbc:.*?//([^/?]*)[^?]*(?:\\?(.*))?");

    private static final List<String> HTTP_HOPS = List.of(
            "penstock.account-service.url",
            "penstock.billing.url",
            "penstock.identity-url",
            "penstock.keystore.transit.url",
            "penstock.traces.endpoint",
            "quarkus.oidc.auth-server-url",
            "quarkus.keycloak.admin-client.server-url");

    private static final List<String> CERTIFICATES = List.of(
            "quarkus.tls.key-store.pem.0.cert",
            "quarkus.tls.key-store.p12.path",
            "quarkus.tls.key-store.jks.path",
            "quarkus.http.tls-configuration-name",
            "quarkus.http.ssl.certificate.files",
            "quarkus.http.ssl.certificate.key-store-file");

    private final Settings settings;
    private final List<String> problems = new ArrayList<>();

    private TransportRules(Settings settings) {
        this.settings = settings;
    }

    static List<String> problems(Settings settings) {
        TransportRules rules = new TransportRules(settings);
        rules.listener();
        rules.database("quarkus.datasource.jdbc.url");
        if (!settings.text("quarkus.flyway.jdbc-url").equals(settings.text("quarkus.datasource.jdbc.url"))) {
            rules.database("quarkus.flyway.jdbc-url");
        }
        HTTP_HOPS.forEach(key -> rules.urls(key, "https"));
        rules.nodes("penstock.broker.urls", "penstock.");
        for (String region : settings.list("penstock.regions")) {
            String prefix = "penstock.region." + region + ".";
            rules.nodes(prefix + "broker-urls", prefix);
        }
        rules.mail();
        rules.verification();
        rules.balancers();
        return rules.problems;
    }

    private void listener() {
        String key = "quarkus.http.host";
        if (Loopback.is(settings.text(key))) {
            return;
        }
        if (CERTIFICATES.stream()
                .allMatch(certificate -> settings.text(certificate).isEmpty())) {
            plaintext(
                    key,
                    "is not a loopback address, and the listener has no certificate; set"
                            + " quarkus.tls.key-store.pem.0.cert and .key, and quarkus.http.insecure-requests=disabled");
        } else if (!settings.is("quarkus.http.insecure-requests", "disabled")) {
            plaintext(
                    key,
                    "is not a loopback address, and plain HTTP is on; set quarkus.http.insecure-requests=disabled");
        }
    }

    private void database(String key) {
        Matcher url = JDBC.matcher(settings.text(key));
        if (!url.matches() || Arrays.stream(url.group(1).split(",")).allMatch(host -> Loopback.is(host(host)))) {
            return;
        }
        String mode = settings.text("quarkus.datasource.jdbc.additional-jdbc-properties.sslmode");
        boolean unchecked = false;
        for (String parameter :
                url.group(2) == null ? List.<String>of() : List.of(url.group(2).split("&"))) {
            mode = parameter.startsWith("sslmode=") ? parameter.substring("sslmode=".length()) : mode;
            unchecked |= parameter.endsWith("NonValidatingFactory");
        }
        if (unchecked || !mode.equalsIgnoreCase("verify-full")) {
            plaintext(key, "does not verify the database's certificate; add sslmode=verify-full&sslrootcert=FILE");
        }
    }

    private void nodes(String own, String prefix) {
        urls(own, "tls", "wss");
        if (!settings.isOn("penstock.tls-required")) {
            urls(prefix + "client-urls", "tls");
        }
        urls(prefix + "websocket-urls", "wss");
        urls(prefix + "mqtt-urls", "mqtts");
    }

    private void urls(String key, String... schemes) {
        for (String url : settings.list(key)) {
            if (!Set.of(schemes).contains(scheme(url)) && !Loopback.is(host(url))) {
                plaintext(key, "reaches " + host(url) + " without verified TLS; use " + schemes[0] + "://");
                return;
            }
        }
    }

    private void mail() {
        String key = "quarkus.mailer.host";
        boolean encrypted = settings.is("quarkus.mailer.start-tls", "required")
                || settings.isOn("quarkus.mailer.tls")
                || settings.isOn("quarkus.mailer.ssl");
        if (!settings.text(key).isEmpty() && !Loopback.is(settings.text(key)) && !encrypted) {
            plaintext(
                    key,
                    "may be reached without TLS; set quarkus.mailer.start-tls=REQUIRED or quarkus.mailer.tls=true");
        }
    }

    private void verification() {
        for (String key : List.of("quarkus.tls.trust-all", "quarkus.mailer.trust-all")) {
            if (settings.isOn(key)) {
                problems.add(key + " accepts any certificate; remove it and set penstock.tls.ca-file");
            }
        }
        String oidc = "quarkus.oidc.tls.verification";
        if (!settings.text(oidc).isEmpty() && !settings.is(oidc, "required")) {
            problems.add(oidc + " weakens the check of Keycloak's certificate; remove it and set penstock.tls.ca-file");
        }
        String address = settings.text("penstock.public-url");
        if (!address.isEmpty() && !scheme(address).equals("https")) {
            problems.add("penstock.public-url is not an https:// address, so cookies and links would not be secure");
        }
    }

    private void balancers() {
        boolean used = settings.isOn("quarkus.http.proxy.proxy-address-forwarding")
                || settings.isOn("quarkus.http.proxy.use-proxy-protocol");
        List<String> entries = settings.list(Balancers.KEY);
        boolean anyone = entries.isEmpty()
                || Balancers.of(entries).networks().stream().anyMatch(network -> network.getNetmaskBits() == 0);
        if (used && anyone) {
            problems.add(Balancers.KEY + " lets any peer claim a client's address; list only the balancers");
        }
    }

    private void plaintext(String key, String fault) {
        if (!settings.list(EXEMPT).contains(key)) {
            problems.add(key + " " + fault);
        }
    }

    private static String scheme(String url) {
        Matcher parts = URL.matcher(url);
        return parts.matches() && parts.group(1) != null ? parts.group(1).toLowerCase(Locale.ROOT) : "";
    }

    private static String host(String url) {
        Matcher parts = URL.matcher(url);
        return parts.matches() ? parts.group(2) : "";
    }
}
