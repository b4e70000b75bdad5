package io.penstock.admin.accountservice;

import java.io.IOException;

/** account-service refused a request, or no replica answered. */
public final class AccountServiceException extends IOException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final String code;

    AccountServiceException(int status, String code, String message) {
        super(message);
        this.status = status;
        this.code = code;
    }

    /** The HTTP status; 0 if there was no answer. */
    public int status() {
        return status;
    }

    /** The problem's code; empty if there is none. */
    public String code() {
        return code;
    }
}
