package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.Sample;

/** The CDI event after a sample was stored. Observers run on the sampler's thread, outside a transaction. */
public record Sampled(String orgId, Sample sample) {}
