package io.balsa.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Objects;

import io.balsa.client.internal.message.PortRequest;
import io.balsa.raft.spi.Codec;
import org.jspecify.annotations.NullMarked;

/**
 * Names a function of the state that clients may call. The port and its clients use equal descriptions, usually one
 * shared constant.
 *
 * @param name    distinguishes this query from the group's other queries; at most 1,024 bytes of UTF-8
 * @param answers encodes the answers, and is never given null: a null answer reaches the client as null
 * @param <Q>     the questions
 * @param <A>     the answers
 */
@NullMarked
public record Query<Q, A>(String name, Codec<Q> questions, Codec<A> answers) {
    /** Checks the length of the name, and that both codecs are given. */
    public Query {
        Objects.requireNonNull(questions, "questions");
        Objects.requireNonNull(answers, "answers");
        if (name.getBytes(UTF_8).length > PortRequest.MAX_NAME) {
            throw new IllegalArgumentException("name of a query: at most " + PortRequest.MAX_NAME + " bytes");
        }
    }
}
