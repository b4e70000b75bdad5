package io.penstock.statement;

import java.time.Instant;

/** Remembers statements, so that each is accepted once. */
public interface UsedStatements {
    /**
     * Records a statement and tells whether it is new.
     *
     * @param validUntil the last moment at which the statement is accepted
     */
    boolean firstUse(String id, Instant validUntil, Instant now);
}
