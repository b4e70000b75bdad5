package io.penstock.broker;

import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.LinkProbe;
import io.penstock.broker.internal.WorkerLink;
import io.penstock.broker.tracing.MessageTrace;
import java.util.Arrays;

/** A message while it is being routed. Valid only during the call that hands it over. */
public interface RoutedMessage extends InboundMessage {
    /** The account in whose graph it is being routed. */
    Account account();

    /** The publishing connection, or null when the server itself published it. */
    Connection connection();

    /** Copy of the header block, empty when there is none. */
    byte[] headers();

    /** Copy of the payload. */
    byte[] payload();

    /**
     * Routes the same message, uncopied, in another account (or this one) under another subject: the core of a service
     * import. The publisher's identity goes with it; its permissions are not asked again. Chains deeper than 16 are
     * dropped.
     *
     * @param reply null for none
     * @return receivers reached
     */
    int forward(Account to, String subject, String reply);

    /**
     * The same with another header block.
     *
     * @param headers complete block, or an empty array to send none
     */
    int forward(Account to, String subject, String reply, byte[] headers);

    /** The same, and the trace goes on in that account. With the other forms it ends at the border of an account. */
    int forward(Account to, String subject, String reply, byte[] headers, MessageTrace trace);

    /** Its trace, or null. */
    MessageTrace trace();

    /**
     * The subject it is routed by. {@link #subject} says another one when the server delivers on an inbox what shows the
     * subject it was published under.
     */
    default String route() {
        return subject();
    }

    /** Returns an answer to its requester's account. It keeps its reply subject and the subject that it shows. */
    int relay(Account to, String route, Authority authority);

    /** The authority of an answer in that account from somebody who has no right of their own to the reply subject. */
    Authority answerAuthority(Account in);

    @Override
    default boolean forward(String subject) {
        forward(account(), subject, reply());
        return true;
    }

    /** Whether a server sent it as the probe of a {@link WorkerLink}. */
    default boolean isProbe() {
        return headersLength() == WorkerLink.PROBE.length()
                && payloadLength() == 0
                && connection() == null
                && Arrays.equals(headers(), WorkerLink.probe())
                && LinkProbe.parse(reply()) != null;
    }
}
