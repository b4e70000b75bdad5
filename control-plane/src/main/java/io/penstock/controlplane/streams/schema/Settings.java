package io.penstock.controlplane.streams.schema;

import io.penstock.schema.registry.Compatibility;
import java.util.List;

/** The settings of a schema name or an account. A null member is inherited. Pure. */
public record Settings(Level level, Compatibility.Policy policy, Mode mode) {
    static final Settings UNSET = new Settings(null, null, null);
    static final Settings DEFAULT = new Settings(Level.BACKWARD, Compatibility.Policy.STRICT, Mode.READWRITE);

    /** Which earlier versions a new one must be compatible with, and in which direction. */
    public enum Level {
        NONE,
        BACKWARD,
        BACKWARD_TRANSITIVE,
        FORWARD,
        FORWARD_TRANSITIVE,
        FULL,
        FULL_TRANSITIVE;

        boolean newReadsOld() {
            return this != NONE && this != FORWARD && this != FORWARD_TRANSITIVE;
        }

        boolean oldReadsNew() {
            return this != NONE && this != BACKWARD && this != BACKWARD_TRANSITIVE;
        }

        /** Picks the versions to compare with, newest first. */
        <T> List<T> among(List<T> oldestFirst) {
            return switch (this) {
                case NONE -> List.of();
                case BACKWARD, FORWARD, FULL ->
                    oldestFirst.reversed().stream().limit(1).toList();
                case BACKWARD_TRANSITIVE, FORWARD_TRANSITIVE, FULL_TRANSITIVE -> oldestFirst.reversed();
            };
        }
    }

    public enum Mode {
        READWRITE,
        READONLY,
        /** Takes given ids and versions, without a compatibility check. */
        IMPORT
    }

    /** Either text may be null. */
    static Settings ofCompatibility(String level, String policy) {
        RegistryError invalid = RegistryError.INVALID_COMPATIBILITY;
        return new Settings(
                RegistryInput.word(Level.class, level, null, rule -> invalid.because("compatibility " + rule + ".")),
                RegistryInput.word(
                        Compatibility.Policy.class,
                        policy,
                        null,
                        rule -> invalid.because("compatibilityPolicy " + rule + ".")),
                null);
    }

    Settings orElse(Settings inherited) {
        return new Settings(
                level != null ? level : inherited.level,
                policy != null ? policy : inherited.policy,
                mode != null ? mode : inherited.mode);
    }

    Settings withMode(Mode other) {
        return new Settings(level, policy, other);
    }

    void requireWritable() {
        if (mode == Mode.READONLY) {
            throw RegistryError.NOT_PERMITTED.because("The mode is READONLY. Set it to READWRITE first.");
        }
    }
}
