package io.penstock.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Error;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.path.NodePath;
import com.networknt.schema.regex.RegularExpression;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.Mismatch;
import io.penstock.schema.pattern.BoundedPattern;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** One validation of a value, with its budget. */
final class Evaluation extends ExecutionContext {
    /** Bounds keywords inside keywords, including those reached through {@code $ref}. */
    static final int MAX_DEPTH = 400;

    static final int ERROR_STEPS = 16;
    private static final int ERROR_BYTES = 256;
    private static final int ANNOTATION_BYTES = 512;
    private static final int ANNOTATED_MEMBER_BYTES = 48;
    private static final int FORMAT_STEPS = 200;
    private static final int MAX_RULES_SHOWN = 3;
    private static final int MAX_ERRORS_READ = 100;
    private static final ExecutionConfig CONFIG = ExecutionConfig.builder()
            .locale(Locale.ROOT)
            .formatAssertionsEnabled(false)
            .build();

    /** The library passes no context to a pattern. */
    private static final ScopedValue<Budget> BUDGET = ScopedValue.newInstance();

    /** Where a running keyword is, and the item or member that it has reached. */
    private static final class Place {
        private final Place outer;
        private final NodePath location;
        private NodePath child;
        private long bytesBeforeChild;

        Place(Place outer, NodePath location) {
            this.outer = outer;
            this.location = location;
        }
    }

    final Budget budget;
    private Place place;
    private int depth;
    private long annotationBytes;

    /** How many enclosing keywords format the message of each error at once. */
    private int formatters;

    private Evaluation(Budget budget) {
        super(CONFIG);
        this.budget = budget;
    }

    static List<Error> errors(Schema schema, JsonNode value, Budget budget) {
        Evaluation evaluation = new Evaluation(budget);
        ScopedValue.where(BUDGET, budget).run(() -> schema.validate(evaluation, value));
        return evaluation.getErrors();
    }

    /** Adapts a pattern for the library's keywords, charging the evaluation that runs it. */
    static RegularExpression charged(BoundedPattern pattern) {
        return value -> pattern.matches(value, BUDGET.get());
    }

    /** Returns the error that lies deepest in the value. Among alternatives, it belongs to the closest match. */
    static Error deepest(List<Error> errors) {
        return errors.stream()
                .limit(MAX_ERRORS_READ)
                .max(Comparator.comparingInt(
                        error -> error.getInstanceLocation().getNameCount()))
                .orElseThrow();
    }

    static Mismatch describe(List<Error> errors) {
        NodePath path = deepest(errors).getInstanceLocation();
        Mismatch mismatch = new Mismatch(errors.stream()
                .limit(MAX_ERRORS_READ)
                .filter(error -> error.getInstanceLocation().equals(path))
                .limit(MAX_RULES_SHOWN)
                .map(Error::getMessage)
                .distinct()
                .collect(Collectors.joining("; ")));
        return placed(mismatch, path);
    }

    static Mismatch placed(Mismatch unplaced, NodePath path) {
        Mismatch mismatch = unplaced;
        for (int i = path.getNameCount() - 1; i >= 0; i--) {
            mismatch = path.getElement(i) instanceof Integer index
                    ? mismatch.inItem(index)
                    : mismatch.inField(path.getName(i));
        }
        return mismatch;
    }

    /** Returns the heap that is held before the keyword, apart from annotations. */
    long enter(boolean formatsErrors) {
        formatters += formatsErrors ? 1 : 0;
        if (++depth > MAX_DEPTH) {
            throw new Budget.Exhausted("more than " + MAX_DEPTH + " nested keywords");
        }
        return budget.keptBytes() - annotationBytes;
    }

    /** A keyword that has passed keeps nothing but annotations. */
    void leave(boolean formatsErrors, long keptBefore) {
        budget.keep(getErrors().isEmpty() ? keptBefore + annotationBytes - budget.keptBytes() : ERROR_BYTES);
        formatters -= formatsErrors ? 1 : 0;
        depth--;
    }

    /** The library searches a location's annotations by path for {@code unevaluatedProperties} and its like. */
    void chargeAnnotations(NodePath location, long stepsEach) {
        // Locations with equal hashes are compared key by key.
        for (NodePath at = location; at.getParent() != null; at = at.getParent()) {
            budget.spend(at.getElement(-1) instanceof String key ? key.length() / 8 : 0);
        }
        int count = getAnnotations().asMap().getOrDefault(location, List.of()).size();
        long steps = 24 + depth + count * (depth + stepsEach);
        // The library's search cannot pause.
        if (steps > Budget.MESSAGE_STEPS) {
            throw new Budget.Exhausted("more than " + Budget.MESSAGE_STEPS + " steps to find what is unevaluated");
        }
        budget.spend(steps);
    }

    /**
     * Begins a keyword while annotations are collected. Nothing reads those of an item or member after the keyword
     * above has gone on to the next, so they are dropped then.
     *
     * @param annotated the value that the keyword annotates, or null
     */
    @SuppressWarnings("ReferenceEquality") // The library passes one path object to all keywords of a place.
    void enterPlace(NodePath location, JsonNode annotated) {
        if (place != null && location != place.child && location.getParent() == place.location) {
            dropChild();
            place.child = location;
            place.bytesBeforeChild = annotationBytes;
        }
        place = new Place(place, location);
        if (annotated != null && annotated.isContainerNode()) {
            keepAnnotations(ANNOTATION_BYTES + (long) ANNOTATED_MEMBER_BYTES * annotated.size());
        }
    }

    void leavePlace() {
        dropChild();
        place = place.outer;
    }

    private void dropChild() {
        if (place.child != null) {
            getAnnotations().asMap().remove(place.child);
            keepAnnotations(place.bytesBeforeChild - annotationBytes);
        }
    }

    private void keepAnnotations(long bytes) {
        annotationBytes += bytes;
        budget.keep(bytes);
    }

    /** Keeps the first error of each alternative. Some keywords print their whole schema into an error. */
    @Override
    public void addError(Error error) {
        budget.spend(ERROR_STEPS + (long) formatters * FORMAT_STEPS);
        if (error.getArguments() != null) {
            for (Object argument : error.getArguments()) {
                budget.spend(argument instanceof String text ? text.length() / 4 : 1);
                budget.keep(argument instanceof String text && getErrors().isEmpty() ? 2L * text.length() : 0);
            }
        }
        if (getErrors().isEmpty()) {
            super.addError(error);
        }
    }
}
