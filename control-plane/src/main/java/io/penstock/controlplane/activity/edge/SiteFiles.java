package io.penstock.controlplane.activity.edge;

import io.penstock.controlplane.platform.web.Names;
import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The texts that set a site's server up. They hold no secret. Pure. */
final class SiteFiles {
    static final String DOMAIN = "[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?";
    static final String DOMAIN_RULE = "1 to 40 of a-z, 0-9 and -, with no - at the ends";

    /** Begins the domain by which clients address one region of the service. */
    static final String REGION_DOMAINS = "region-";

    /** Leaves room for a number that makes it unique. */
    private static final int DERIVED_CHARS = 32;

    private SiteFiles() {}

    /** A domain that resembles the name. */
    static String domainFor(String name) {
        String plain = Normalizer.normalize(name.toLowerCase(Locale.ROOT).replace("ß", "ss"), Normalizer.Form.NFKD)
                .replaceAll("\\p{M}", "")
                .replaceAll("[^a-z0-9]+", "-")
                .replaceAll("^-", "")
                .replaceAll("^region(-|$)", "site-region-");
        String domain =
                plain.substring(0, Math.min(plain.length(), DERIVED_CHARS)).replaceAll("-$", "");
        return domain.isEmpty() ? "site" : domain;
    }

    static String apiPrefix(String domain) {
        return "$JS." + domain + ".API";
    }

    /** The files are named after the domain. */
    static String configuration(String name, String domain, List<String> urls, List<EdgeStream> streams) {
        String local = list(
                streams.stream().flatMap(stream -> stream.subjects().stream()).toList());
        String kept = streams.isEmpty() ? "" : """
                      # The edge streams store these subjects, so they do not cross the link.
                      deny_exports: %s
                      deny_imports: %s
                """.formatted(local, local);
        return """
                # Edge site %1$s
                # Run it in the folder that holds %2$s.creds: nats-server -c %2$s.conf
                server_name: "edge-%2$s"

                # Whoever connects here acts in your account. Add users before you listen on another address.
                listen: "127.0.0.1:4222"

                # A link that dies silently is noticed within 20 seconds.
                ping_interval: "5s"
                ping_max: 2

                jetstream {
                  domain: "%2$s"
                  store_dir: "./%2$s-data"
                  # Acknowledged messages survive a power cut.
                  sync_interval: always
                }

                leafnodes {
                  reconnect: "250ms"
                  remotes: [
                    {
                      urls: %3$s
                      credentials: "./%2$s.creds"
                %4$s    }
                  ]
                }
                """.formatted(quoted(name), domain, list(urls), kept);
    }

    /** Creates the stream on the site's server. */
    static String command(String domain, EdgeStream stream) {
        return "nats --js-domain " + domain + " stream add " + Names.inShell(stream.name()) + " --subjects "
                + Names.inShell(String.join(",", stream.subjects())) + " --storage file --defaults";
    }

    private static String list(List<String> texts) {
        return texts.stream().map(SiteFiles::quoted).collect(Collectors.joining(", ", "[", "]"));
    }

    /** nats-server expands no variable in a quoted string. */
    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", " ") + '"';
    }
}
