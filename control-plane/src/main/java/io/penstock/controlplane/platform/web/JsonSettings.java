package io.penstock.controlplane.platform.web;

import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.support.web.ApiJson;
import io.quarkus.jackson.ObjectMapperCustomizer;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.time.Clock;
import java.time.ZoneOffset;

/** JSON of the public API, with bounds on what a request may contain. */
@Singleton
public class JsonSettings implements ObjectMapperCustomizer {
    static final int MAX_DEPTH = 32;
    static final int MAX_DIGITS = 1000;
    static final int MAX_NAME_CHARACTERS = 50_000;

    @Override
    public void customize(ObjectMapper mapper) {
        ApiJson.configure(mapper);
        mapper.getFactory()
                .setStreamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(MAX_DEPTH)
                        .maxNumberLength(MAX_DIGITS)
                        .maxNameLength(MAX_NAME_CHARACTERS)
                        .build());
    }

    /** The clock of the application, in milliseconds as the API shows them, so that stored and shown times are equal. */
    @Produces
    @Singleton
    Clock clock() {
        return Clock.tickMillis(ZoneOffset.UTC);
    }
}
