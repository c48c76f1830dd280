package io.balsa.kv.resp;

import java.util.List;
import java.util.Set;
import java.util.function.Function;

import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.store.Needs;

/**
 * Describes a request that a node parses itself. Commands on keys have a {@link CommandSpec} in its place.
 *
 * @param name  in upper case
 * @param least the fewest words after the name; the parser is called only within these bounds
 */
record RequestSpec(String name, int least, int most, Function<List<byte[]>, Request> parser, Set<Trait> traits) {
    /** As {@code most}, allows any number of arguments. */
    static final int MANY = Integer.MAX_VALUE;

    /** Says where else a request appears. */
    enum Trait {
        /** {@code COMMAND} lists it. */
        LISTED,
        /** A subscriber may send it in RESP2 too. */
        WHILE_SUBSCRIBED
    }

    /** Describes a request whose parser takes all its words as they came, name first. */
    static RequestSpec ofBytes(String name, int least, int most, Function<List<byte[]>, Request> parser,
                               Trait... traits) {
        return new RequestSpec(name, least, most, parser, Set.of(traits));
    }

    /** Describes a request whose parser takes the arguments as text. */
    static RequestSpec ofText(String name, int least, int most, Function<TextWords, Request> parser, Trait... traits) {
        return ofBytes(name, least, most, words -> parser.apply(TextWords.of(name, words)), traits);
    }

    /** Describes a request whose arguments, if it takes any, make no difference. */
    static RequestSpec fixed(String name, int most, Request request, Trait... traits) {
        return ofBytes(name, 0, most, words -> request, traits);
    }

    /** Describes a command of Redis that a node answers with the reason for its absence. */
    static RequestSpec refused(String name, String why) {
        return fixed(name, MANY, new Request.Immediate(KvReply.Failure.error(why)));
    }

    /** Returns the arity as {@code COMMAND} reports it. */
    int arity() {
        return least == most ? least + 1 : -(least + 1);
    }

    Request parse(List<byte[]> words) {
        if (words.size() - 1 < least || words.size() - 1 > most) {
            throw Needs.arity(name);
        }
        return parser.apply(words);
    }
}
