package io.penstock.billing.budget;

import io.penstock.billing.credit.Credits;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.web.Texts;
import io.penstock.support.problem.ProblemException;
import java.util.Arrays;
import java.util.List;

/** The fields of a budget that a tenant writes. */
record BudgetForm(
        String name, String projectId, Long amount, List<Long> thresholds, String action, List<String> recipients) {
    static final int MAX_RECIPIENTS = 10;
    static final int MAX_THRESHOLDS = 10;
    static final int MAX_PERCENT = 1000;

    private static final int MAX_NAME_LENGTH = 200;
    private static final List<Integer> DEFAULT_THRESHOLDS = List.of(50, 80, 100);

    void writeTo(Budget budget, List<Customers.Project> projects) {
        budget.name = Texts.requiredLine("name", name, MAX_NAME_LENGTH);
        if (projectId != null
                && projects.stream().noneMatch(project -> project.id().equals(projectId))) {
            throw ProblemException.invalid(
                    "project_id", "the organisation has no such project; use null for all projects");
        }
        budget.projectId = projectId;
        Credits.requireAmount(amount == null ? 0 : amount);
        budget.amount = amount;
        budget.thresholds = percentages();
        budget.action = chosenAction();
        budget.recipients = Texts.emails("recipients", recipients, MAX_RECIPIENTS);
    }

    private List<Integer> percentages() {
        if (thresholds == null) {
            return DEFAULT_THRESHOLDS;
        }
        if (thresholds.size() > MAX_THRESHOLDS
                || thresholds.stream().anyMatch(percent -> percent == null || percent < 1 || percent > MAX_PERCENT)) {
            throw ProblemException.invalid(
                    "thresholds", "at most " + MAX_THRESHOLDS + " percentages, each from 1 to " + MAX_PERCENT);
        }
        return thresholds.stream().map(Long::intValue).distinct().sorted().toList();
    }

    private Action chosenAction() {
        if (action == null) {
            return Action.ALERT;
        }
        String choices = "alert, throttle, block_growth, stop_publish or stop_all";
        return Arrays.stream(Action.values())
                .filter(choice -> choice.key().equalsIgnoreCase(action.strip()))
                .findFirst()
                .orElseThrow(() -> ProblemException.invalid("action", "one of " + choices));
    }
}
