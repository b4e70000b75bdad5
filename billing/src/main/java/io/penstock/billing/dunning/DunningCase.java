package io.penstock.billing.dunning;

import java.time.Instant;

/** An organisation's step on the ladder. {@code next} and {@code nextAt} are null on the last step. */
public record DunningCase(Ladder.Step step, Instant since, Ladder.Step next, Instant nextAt) {}
