package io.penstock.server.config;

import io.penstock.server.config.syntax.ConfigDocument;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigParser;
import io.penstock.server.config.syntax.ConfigProblem;
import io.penstock.server.config.value.Problems;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * A configuration that can be run.
 *
 * @param warnings what the user should know of, in the order of the file
 * @param suspect whether one of the warnings is about a likely mistake, which fails {@code -t}
 */
public record Configuration(ServerOptions options, List<ConfigProblem> warnings, boolean suspect) {
    public Configuration {
        warnings = List.copyOf(warnings);
    }

    /**
     * Reads the file that the flags name, if any, and lets the flags override it.
     *
     * @param environment value of an environment variable, or null
     */
    public static Configuration load(Flags flags, UnaryOperator<String> environment) throws ConfigException {
        OptionsDraft draft = new OptionsDraft();
        Problems problems = new Problems(Set.of());
        if (!flags.configFile().isEmpty()) {
            ConfigDocument document = ConfigParser.parseFile(flags.configFile(), environment);
            problems = new Problems(document.variables());
            draft.configFile = Path.of(flags.configFile());
            draft.configDigest = document.digest();
            if (!flags.storeDirectory().isEmpty()) {
                // As with other servers of this language: a directory given twice is a mistake, not an override.
                draft.storeDirectory = Path.of(flags.storeDirectory());
            }
            new OptionsReader(draft, problems).read(document);
            problems.throwIfAny();
        }
        flags.applyTo(draft);
        flags.advise(problems);
        OptionsValidator.check(draft, problems);
        if (draft.watchOperator && (draft.operatorJwts.isEmpty() || draft.fileCheckInterval.isZero())) {
            problems.error("watch_operator needs an operator and a file_check_interval above 0");
        }
        problems.throwIfAny();
        ServerOptions options = draft.build();
        if (draft.production) {
            ProductionRules.problems(options, draft.plaintextAllowed).forEach(problems::error);
            problems.throwIfAny();
        }
        return new Configuration(options, problems.warnings(), problems.isSuspect());
    }
}
