package io.penstock.broker.callout;

import io.penstock.broker.Broker;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.ConnectionKind;
import io.penstock.claims.GenericClaims;
import io.penstock.claims.Registered;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds the claims of an {@code authorization_request}. */
final class RequestClaims {
    private static final String AUDIENCE = "nats-authorization-request";
    private static final Base64.Encoder PEM = Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII));

    private RequestClaims() {}

    /** @param expires unix seconds */
    static GenericClaims of(Map<String, Object> server, String issuer, String userKey, Login login, long expires)
            throws CalloutException {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("server_id", server);
        body.put("user_nkey", userKey);
        body.put("client_info", client(login));
        body.put("connect_opts", options(login));
        if (login.connection().tls()) {
            body.put("client_tls", tls(login.connection()));
        }
        Registered registered = new Registered(AUDIENCE, expires, "", 0, "", "", 0, issuer);
        return new GenericClaims(registered, 2, List.of(), "authorization_request", body);
    }

    /**
     * @param xkey null for a plain request
     * @param forTenant leaves out the node's listen address and tags
     */
    static Map<String, Object> server(Broker broker, String id, String xkey, boolean forTenant) {
        Map<String, Object> server = new LinkedHashMap<>();
        server.put("name", broker.identity().name());
        server.put("host", forTenant ? "" : broker.options().host());
        server.put("id", id);
        put(server, "version", broker.identity().version());
        put(server, "cluster", broker.identity().cluster());
        put(server, "tags", forTenant ? List.<String>of() : broker.options().tags());
        put(server, "xkey", xkey);
        return server;
    }

    private static Map<String, Object> client(Login login) {
        ConnectionInfo connection = login.connection();
        Map<String, Object> client = new LinkedHashMap<>();
        put(client, "host", connection.remoteHost());
        client.put("id", connection.id());
        put(client, "user", login.user());
        put(client, "name", login.request().name());
        put(client, "tags", login.sentinel().tags());
        put(client, "name_tag", login.sentinel().nameTag());
        put(client, "kind", connection.kind().text());
        if (connection.kind() == ConnectionKind.CLIENT) {
            put(client, "type", connection.type().clientType());
        }
        if (connection.type().isMqtt()) {
            put(client, "mqtt_id", login.request().name());
        }
        if (login.request().signature() != null) {
            put(client, "nonce", connection.nonce());
        }
        return client;
    }

    private static Map<String, Object> options(Login login) {
        ConnectRequest request = login.request();
        Map<String, Object> options = new LinkedHashMap<>();
        put(
                options,
                "jwt",
                login.sentinel().jwt() == null
                        ? request.jwt()
                        : login.sentinel().jwt());
        put(options, "nkey", request.nkey());
        put(options, "sig", request.signature());
        put(options, "auth_token", request.token());
        put(options, "user", request.user());
        put(options, "pass", request.password());
        put(options, "name", request.name());
        put(options, "lang", request.language());
        put(options, "version", request.version());
        options.put("protocol", request.protocol());
        return options;
    }

    /** A listener asks for a certificate only to verify it, so a chain that the client showed is a verified one. */
    private static Map<String, Object> tls(ConnectionInfo connection) throws CalloutException {
        Map<String, Object> tls = new LinkedHashMap<>();
        put(tls, "version", connection.tlsVersion());
        put(tls, "cipher", connection.tlsCipher());
        List<String> chain = new ArrayList<>();
        for (X509Certificate certificate : connection.peerCertificates()) {
            chain.add(pem(certificate));
        }
        if (!chain.isEmpty()) {
            tls.put("verified_chains", List.of(chain));
        }
        return tls;
    }

    private static String pem(X509Certificate certificate) throws CalloutException {
        try {
            return "-----BEGIN CERTIFICATE-----\n" + PEM.encodeToString(certificate.getEncoded())
                    + "\n-----END CERTIFICATE-----\n";
        } catch (CertificateEncodingException e) {
            throw new CalloutException("The client's certificate cannot be encoded: " + e.getMessage());
        }
    }

    private static void put(Map<String, Object> fields, String name, String value) {
        if (value != null && !value.isEmpty()) {
            fields.put(name, value);
        }
    }

    private static void put(Map<String, Object> fields, String name, Collection<String> values) {
        if (!values.isEmpty()) {
            fields.put(name, values);
        }
    }
}
