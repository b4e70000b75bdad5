/** Keeps clients' requests on their node until a stream's leader has answered, and resends them to the next leader. */
package io.penstock.broker.resend;
