package io.balsa.aeron.internal.driver;

import io.balsa.aeron.Endpoint;

/**
 * Names the sender of a link's message, and so where answers go.
 *
 * @param address where a sender without a path listens; otherwise the first source of the path, which may have moved
 * @param pathId  drawn by the sender's {@link AskingSocket}, or {@link #NO_PATH}
 */
public record Origin(Endpoint address, long pathId) {
    /** Stands for a link that is asked, and so is reached at the port where it listens. */
    public static final long NO_PATH = 0;
}
