package io.penstock.controlplane.streams.message;

import dev.cel.bundle.Cel;
import dev.cel.bundle.CelBuilder;
import dev.cel.bundle.CelFactory;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelIssue;
import dev.cel.common.CelOptions;
import dev.cel.common.CelSourceLocation;
import dev.cel.common.CelValidationException;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.common.types.SimpleType;
import dev.cel.common.values.CelByteString;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelEvaluationListener;
import dev.cel.runtime.CelRuntime;
import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.support.problem.ProblemException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A condition on a message in CEL, whose cost for each message is bounded. Pure and thread-safe. */
final class Expression {
    static final int MAX_CHARACTERS = 1_000;

    /** Steps for one message. A step may compare whole payloads, so steps times payload bytes are bounded too. */
    private static final long MAX_STEPS = 100_000;

    private static final long MAX_STEP_BYTES = 1L << 30;

    /** Characters, bytes and list items that the steps for one message may yield. */
    private static final long MAX_YIELD = 8 << 20;

    private static final int MAX_REGEX_SIZE = 200;
    private static final Pattern REPETITION = Pattern.compile("\\{(?:\\d*,)?(\\d{1,9}),?}");

    /** Without {@code map} and {@code filter}, which build lists. */
    private static final Cel CEL = environment();

    /** What came of one message. */
    sealed interface Outcome {
        record Decided(boolean matches) implements Outcome {}

        /** Such as a missing field, or a payload that is not JSON. */
        record Failed(String reason) implements Outcome {}
    }

    private final CelRuntime.Program program;
    private final List<String> texts;

    private Expression(CelRuntime.Program program, List<String> texts) {
        this.program = program;
        this.texts = texts;
    }

    private static Cel environment() {
        CelBuilder builder = CelFactory.plannerCelBuilder()
                .setOptions(CelOptions.current()
                        .enableHeterogeneousNumericComparisons(true)
                        .maxExpressionCodePointSize(MAX_CHARACTERS)
                        .maxParseRecursionDepth(32)
                        .maxRegexProgramSize(MAX_REGEX_SIZE)
                        .comprehensionMaxIterations((int) MAX_STEPS)
                        .build())
                .setStandardMacros(
                        CelStandardMacro.HAS,
                        CelStandardMacro.ALL,
                        CelStandardMacro.EXISTS,
                        CelStandardMacro.EXISTS_ONE)
                .setResultType(SimpleType.BOOL);
        MessageVariables.TYPES.forEach(builder::addVar);
        JsonArithmetic.addTo(builder);
        return builder.build();
    }

    /** 400 with the line and column of the first mistake. */
    static Expression compile(String source) {
        if (source.length() > MAX_CHARACTERS) {
            throw ProblemException.invalidQuery("expression", "at most " + MAX_CHARACTERS + " characters");
        }
        try {
            CelAbstractSyntaxTree tree = CEL.compile(source).getAst();
            CelNavigableAst.fromAst(tree)
                    .getRoot()
                    .allNodes()
                    .map(CelNavigableExpr::expr)
                    .filter(node -> node.getKind() == Kind.CALL)
                    .forEach(call -> checkSearch(tree, call));
            CelAbstractSyntaxTree runnable =
                    CEL.check(JsonArithmetic.keepingFractions(tree)).getAst();
            return new Expression(CEL.createProgram(runnable), RequiredTexts.of(tree.getExpr()));
        } catch (CelValidationException wrong) {
            CelIssue first = wrong.getErrors().getFirst();
            throw mistake(first.getSourceLocation(), first.getMessage().replace(" (in container '')", ""));
        } catch (CelEvaluationException wrong) {
            throw ProblemException.invalidQuery("expression", wrong.getMessage());
        }
    }

    /** A search costs the text's length times the pattern's, so the pattern must be a short constant. */
    private static void checkSearch(CelAbstractSyntaxTree tree, CelExpr call) {
        String function = call.call().function();
        if (!"contains".equals(function) && !"matches".equals(function)) {
            return;
        }
        CelExpr pattern = call.call().args().getLast();
        CelSourceLocation place = Optional.ofNullable(
                        tree.getSource().getPositionsMap().get(pattern.id()))
                .flatMap(tree.getSource()::getOffsetLocation)
                .orElse(CelSourceLocation.NONE);
        if (pattern.getKind() != Kind.CONSTANT || pattern.constant().getKind() != CelConstant.Kind.STRING_VALUE) {
            throw mistake(place, function + " takes a text in quotes");
        }
        if ("matches".equals(function)) {
            regexMistake(pattern.constant().stringValue()).ifPresent(reason -> {
                throw mistake(place, reason);
            });
        }
    }

    private static Optional<String> regexMistake(String regex) {
        // Nested repetitions multiply, and RE2 expands them before it can tell the size.
        double repetitions = 1;
        for (Matcher count = REPETITION.matcher(regex); count.find(); ) {
            repetitions *= Math.max(1, Integer.parseInt(count.group(1)));
        }
        try {
            boolean large = repetitions > 10_000
                    || com.google.re2j.Pattern.compile(regex).programSize() > MAX_REGEX_SIZE;
            return large ? Optional.of("the regular expression is too large") : Optional.empty();
        } catch (com.google.re2j.PatternSyntaxException wrong) {
            return Optional.of(wrong.getMessage());
        }
    }

    private static ProblemException mistake(CelSourceLocation place, String reason) {
        int line = Math.max(1, place.getLine());
        int column = Math.max(0, place.getColumn()) + 1;
        return ProblemException.invalidQuery("expression", "line " + line + ", column " + column + ": " + reason)
                .param("line", line)
                .param("column", column);
    }

    /** Every match contains one of these; empty when that is not known. */
    List<String> texts() {
        return texts;
    }

    /** {@code decoded} is null if no schema applies. */
    Outcome evaluate(RawMessage message, Messages.DecodedPayload decoded) {
        String json = decoded == null ? null : decoded.json();
        int size = Math.max(message.payload().length, json == null ? 1 : json.length());
        MessageVariables variables = new MessageVariables(message, json);
        Cost cost = new Cost(Math.min(MAX_STEPS, MAX_STEP_BYTES / size));
        String reason;
        try {
            if (program.trace(variables, cost) instanceof Boolean matches && !cost.isExceeded()) {
                return new Outcome.Decided(matches);
            }
            reason = "the result is neither true nor false";
        } catch (CelEvaluationException failed) {
            reason = failed.getMessage();
        } catch (TooCostly stopped) {
            reason = "";
        }
        if (cost.isExceeded()) {
            return new Outcome.Failed("the expression takes too many steps");
        }
        if (variables.lacksJson() && decoded != null && json == null) {
            return new Outcome.Failed("the payload cannot be decoded: " + decoded.error());
        }
        return new Outcome.Failed(variables.lacksJson() ? "the payload is not JSON" : reason);
    }

    /** An error, since the interpreter catches exceptions and goes on with the other side of {@code ||} or the next item. */
    private static final class TooCostly extends Error {
        private static final long serialVersionUID = 1;

        TooCostly() {
            super(null, null, false, false);
        }
    }

    @SuppressWarnings("Immutable") // It serves one evaluation on one thread.
    private static final class Cost implements CelEvaluationListener {
        private long steps;
        private long room = MAX_YIELD;

        Cost(long steps) {
            this.steps = steps;
        }

        @Override
        public void callback(CelExpr node, Object result) {
            steps--;
            if (node.getKind() == Kind.CALL) {
                room -= switch (result) {
                    case String text -> text.length();
                    case CelByteString bytes -> bytes.size();
                    case List<?> list -> list.size();
                    case null, default -> 0;
                };
            }
            if (isExceeded()) {
                throw new TooCostly();
            }
        }

        boolean isExceeded() {
            return steps < 0 || room < 0;
        }
    }
}
