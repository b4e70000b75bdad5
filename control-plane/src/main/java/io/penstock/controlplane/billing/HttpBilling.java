package io.penstock.controlplane.billing;

import io.penstock.controlplane.accountservice.SignedRequests;
import io.penstock.statement.StatementSecret;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logging.Logger;

/** Billing over HTTP, with signed statements and a bounded number of calls at a time. */
@Startup
@ApplicationScoped
public class HttpBilling implements Billing {
    private static final Logger LOG = Logger.getLogger(HttpBilling.class);
    private static final String SECRET = "penstock.billing.secret";

    private final Optional<SignedRequests> requests;
    private final CallLimits limits = new CallLimits();
    /** An outage is logged when it begins and when it ends, not with every call. */
    private final AtomicBoolean away = new AtomicBoolean();

    @Inject
    HttpBilling(
            @ConfigProperty(name = "penstock.billing.url") Optional<URI> url,
            @ConfigProperty(name = SECRET) Optional<String> secret,
            Clock clock) {
        requests = url.map(
                address -> new SignedRequests(address, StatementSecret.parse(SECRET, secret.orElse("")), clock));
    }

    @Override
    public boolean configured() {
        return requests.isPresent();
    }

    @Override
    public Answer call(Call call) {
        SignedRequests billing = requests.orElseThrow(Billing::notConfigured);
        limits.enter(call.path());
        try {
            HttpResponse<byte[]> answer =
                    billing.send(call.why(), call.method(), target(call), call.headers(), call.body(), call.timeout());
            if (away.compareAndSet(true, false)) {
                LOG.info("billing answers again");
            }
            Map<String, String> headers = new HashMap<>();
            answer.headers().map().forEach((name, all) -> headers.put(name.toLowerCase(Locale.ROOT), all.getFirst()));
            return new Answer(answer.statusCode(), headers, answer.body());
        } catch (IOException unreachable) {
            if (away.compareAndSet(false, true)) {
                LOG.warnf("billing does not answer (%s): %s", call.why().requestId(), unreachable.getMessage());
            }
            throw Billing.away();
        } finally {
            limits.leave(call.path());
        }
    }

    private static String target(Call call) {
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        new TreeMap<>(call.query()).forEach((name, value) -> query.add(encoded(name) + "=" + encoded(value)));
        return call.path() + query;
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
