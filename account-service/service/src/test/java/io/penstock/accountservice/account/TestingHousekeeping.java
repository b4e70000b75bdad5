package io.penstock.accountservice.account;

/** Runs a step of {@link Housekeeping} for one account, so that a test need not wait for the reconciler. */
public final class TestingHousekeeping {
    private TestingHousekeeping() {}

    public static void removeRetiredKeys(GroupService groups, String accountId) {
        boolean _ = groups.removeRetired(accountId);
    }
}
