/**
 * What the control plane asks all nodes about one account: its connections, traffic, recent refusals and the effect of
 * its permissions. Only management connections can ask.
 *
 * <p>A management connection publishes {@code $SYS.REQ.MANAGE.<operation>}: {@code LIST}, {@code GET}, {@code KICK},
 * {@code USERS}, {@code TRAFFIC}, {@code EVENTS} or {@code ACCESS}. For any other client the subject has no responder.
 * Its node republishes the question in the system account as {@code $SYS.MANAGE.QUESTION.<account>.<operation>}, with
 * the account's name taken from the connection, and relays the answers to the inbox. So a node answers even if it has
 * not loaded the account. A refused login counts for an account only if
 * one of its keys signed the JWT.
 */
package io.penstock.broker.management;
