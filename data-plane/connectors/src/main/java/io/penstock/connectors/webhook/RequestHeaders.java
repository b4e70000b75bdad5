package io.penstock.connectors.webhook;

import io.penstock.connectorapi.Definition;
import io.penstock.connectors.stream.Header;
import io.penstock.connectors.stream.OutboundMessage;
import io.penstock.connectors.stream.PercentEncoding;
import io.penstock.connectors.stream.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Turns a message's headers into those of its request. Pure. */
final class RequestHeaders {
    private RequestHeaders() {}

    static Header defaultContentType(Definition definition) {
        return Header.of(
                Header.CONTENT_TYPE,
                Objects.requireNonNullElse(definition.webhook().contentType(), "application/octet-stream"));
    }

    /**
     * The message's own headers get a prefix, so that a publisher cannot set those of HTTP or of the signature. The W3C
     * trace context also travels under its own names.
     */
    static List<Header> of(OutboundMessage message, Definition definition, Place place) {
        List<Header> headers = new ArrayList<>();
        Header contentType = defaultContentType(definition);
        for (Header header : message.headers(place)) {
            if (header.name().equals(Header.SUBJECT)) {
                headers.add(Header.of(Header.SUBJECT, PercentEncoding.encode(header.value(), "")));
            } else if (header.name().equals(Header.ID) || header.name().equals(Header.VIA)) {
                headers.add(header);
            } else if (!header.isPlain()) {
                headers.add(Header.of(Header.ESCAPED, header.escape()));
            } else if (header.name().equalsIgnoreCase(Header.CONTENT_TYPE)) {
                contentType = header;
            } else {
                headers.add(new Header(Header.ESCAPED + "-" + header.name(), header.value()));
                if (header.name().equalsIgnoreCase("traceparent")
                        || header.name().equalsIgnoreCase("tracestate")) {
                    headers.add(header);
                }
            }
        }
        headers.add(contentType);
        return headers;
    }
}
