package io.penstock.controlplane.commerce.staff;

/**
 * Fired outside any transaction when an action has begun to wait for a second staff member.
 *
 * @param what names the action in a mail, such as "A prepayment"
 */
public record ApprovalWanted(String what) {}
