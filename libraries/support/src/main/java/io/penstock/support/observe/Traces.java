package io.penstock.support.observe;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.TracerProvider;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporterBuilder;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** The service's tracer. Without an endpoint the SDK is not started. */
@Singleton
final class Traces {
    private static final int FLUSH_SECONDS = 2;

    private final Optional<SdkTracerProvider> provider;

    Traces(
            TracesConfig config,
            @ConfigProperty(name = "quarkus.application.name") String service,
            @ConfigProperty(name = "quarkus.application.version") String version) {
        if (!(config.ratio() >= 0 && config.ratio() <= 1)) {
            throw new IllegalArgumentException("penstock.traces.ratio must be between 0 and 1, such as 0.1");
        }
        provider = config.endpoint()
                .map(endpoint -> SdkTracerProvider.builder()
                        .setResource(Resource.getDefault()
                                .merge(Resource.create(Attributes.builder()
                                        .put("service.name", service)
                                        .put("service.version", version)
                                        .build())))
                        .setSampler(Sampler.parentBased(Sampler.traceIdRatioBased(config.ratio())))
                        .addSpanProcessor(BatchSpanProcessor.builder(exporter(endpoint, config))
                                .build())
                        .build());
    }

    Tracer tracer() {
        return provider.map(TracerProvider.class::cast)
                .orElse(TracerProvider.noop())
                .get("io.penstock");
    }

    @PreDestroy
    void flush() {
        provider.ifPresent(running -> running.shutdown().join(FLUSH_SECONDS, TimeUnit.SECONDS));
    }

    private static SpanExporter exporter(URI endpoint, TracesConfig config) {
        OtlpHttpSpanExporterBuilder builder = OtlpHttpSpanExporter.builder().setEndpoint(withPath(endpoint));
        for (String header : config.headers().orElse(List.of())) {
            int equals = header.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException("penstock.traces.headers must be a list of name=value");
            }
            builder.addHeader(
                    header.substring(0, equals).strip(),
                    header.substring(equals + 1).strip());
        }
        config.caFile().map(Traces::read).ifPresent(builder::setTrustedCertificates);
        return builder.build();
    }

    /** An endpoint without a path gets the standard one. */
    private static String withPath(URI endpoint) {
        if (endpoint.getHost() == null || !List.of("http", "https").contains(String.valueOf(endpoint.getScheme()))) {
            throw new IllegalArgumentException(
                    "penstock.traces.endpoint must be an http or https URL, such as http://collector:4318");
        }
        return (endpoint.getPath().length() > 1 ? endpoint : endpoint.resolve("/v1/traces")).toString();
    }

    private static byte[] read(Path authority) {
        try {
            return Files.readAllBytes(authority);
        } catch (IOException unreadable) {
            throw new IllegalArgumentException("penstock.traces.ca-file cannot be read: " + authority, unreadable);
        }
    }
}
