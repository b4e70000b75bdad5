package io.penstock.server.config.value;

import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigProblem;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.syntax.Position;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/** Gathers what is wrong with a configuration, so that the user learns of everything at once. */
public final class Problems {
    private final List<ConfigProblem> errors = new ArrayList<>();
    private final List<ConfigProblem> warnings = new ArrayList<>();
    private final Set<Position> variables;
    private final IdentityHashMap<Object, Position> places = new IdentityHashMap<>();
    private boolean suspect;

    /**
     * @param variables positions of keys that are only there for a variable to refer to
     */
    public Problems(Set<Position> variables) {
        this.variables = variables;
    }

    /** Notes where something was read, for what only all settings together can tell. */
    public void located(Object read, Position position) {
        places.put(read, position);
    }

    /** Where this very object was read, or null. */
    public Position placeOf(Object read) {
        return places.get(read);
    }

    public void error(Position position, String message) {
        errors.add(new ConfigProblem(position, message));
    }

    public void error(String message) {
        error(null, message);
    }

    public void addAll(ConfigException exception) {
        errors.addAll(exception.problems());
    }

    /** A likely mistake: the server starts, but {@code -t} fails. */
    public void warn(Position position, String message) {
        suspect = true;
        advise(position, message);
    }

    /** Something that the user should know of, and that does not fail {@code -t}. */
    public void advise(Position position, String message) {
        warnings.add(new ConfigProblem(position, message));
    }

    public boolean isSuspect() {
        return suspect;
    }

    /** A key nobody knows: an error, unless it only serves as a variable. */
    public void unknown(String key, ConfigValue value) {
        if (!isVariable(value)) {
            error(value.position(), "unknown field \"" + key + "\"");
        }
    }

    public boolean isVariable(ConfigValue value) {
        return variables.contains(value.position());
    }

    /** A key that is known, but whose feature this version does not have. */
    public void unavailable(String key, ConfigValue value, String feature) {
        error(
                value.position(),
                "\"" + key + "\": " + feature + " not available in this version; remove the setting to start without");
    }

    /** A setting that is accepted, so that files written for others work, but does nothing. */
    public void ignored(String key, ConfigValue value, String why) {
        advise(value.position(), "\"" + key + "\" is ignored: " + why);
    }

    public List<ConfigProblem> warnings() {
        return warnings;
    }

    public void throwIfAny() throws ConfigException {
        if (!errors.isEmpty()) {
            throw new ConfigException(errors);
        }
    }
}
