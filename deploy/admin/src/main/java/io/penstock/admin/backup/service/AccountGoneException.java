package io.penstock.admin.backup.service;

import io.penstock.admin.support.AdminException;

/** The account was deleted after it was listed. */
public final class AccountGoneException extends AdminException {
    private static final long serialVersionUID = 1L;

    public AccountGoneException(String account, Throwable cause) {
        super("account " + account + " is deleted", cause);
    }
}
