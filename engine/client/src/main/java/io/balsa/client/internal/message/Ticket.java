package io.balsa.client.internal.message;

/**
 * Names a request among all copies of it, and says how long its caller waits.
 *
 * @param client drawn by the client; 0 in a request of a client that sends no tickets
 * @param number counts the client's requests from 1
 * @param leftNs the caller's time when this copy was sent
 */
public record Ticket(long client, long number, long leftNs) {
    /** Stands for the ticket that a request lacks. */
    public static final Ticket NONE = new Ticket(0, 0, Long.MAX_VALUE);
}
