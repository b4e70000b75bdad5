package io.penstock.chaos.check;

import java.util.Map;
import java.util.Set;

/**
 * What the workers of a consumer replied, by stream sequence. Times are on the rig's steady clock.
 *
 * @param acked an acknowledgement was sent
 * @param ackedEarly an acknowledgement was answered before the last delivery could have timed out
 * @param termSent when the first termination was sent
 * @param termAnswered when the first termination was answered
 */
public record Outcomes(Set<Long> acked, Set<Long> ackedEarly, Map<Long, Long> termSent, Map<Long, Long> termAnswered) {}
