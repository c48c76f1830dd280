package io.balsa.kv.resp;

import java.util.List;
import java.util.Set;
import java.util.function.Function;

import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.store.Needs;

/**
 * Describes a request that has a parser of its own. Most commands on keys have a {@link CommandSpec} instead.
 *
 * @param name the command's name, in upper case
 * @param least the fewest words after the name
 * @param most the most words after the name; {@code parser} is called only within these bounds
 */
record RequestSpec(String name, int least, int most, Function<List<byte[]>, Request> parser, Set<Trait> traits) {
    /** As {@code most}, allows any number of arguments. */
    static final int MANY = Integer.MAX_VALUE;

    /** Names the optional properties of a request. */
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

    /** Describes a command that always parses to {@code request}, and ignores its up to {@code most} arguments. */
    static RequestSpec fixed(String name, int most, Request request, Trait... traits) {
        return ofBytes(name, 0, most, words -> request, traits);
    }

    /** Describes an unsupported command of Redis, which is answered with the error {@code why}. */
    static RequestSpec refused(String name, String why) {
        return fixed(name, MANY, new Request.Immediate(KvReply.Failure.error(why)));
    }

    /** Returns the arity that {@code COMMAND} reports: the fewest words with the name, negated if more are allowed. */
    int arity() {
        return least == most ? least + 1 : -(least + 1);
    }

    /** Runs {@code parser} on {@code words}, name first. Throws Redis' arity error if their number is out of bounds. */
    Request parse(List<byte[]> words) {
        if (words.size() - 1 < least || words.size() - 1 > most) {
            throw Needs.arity(name);
        }
        return parser.apply(words);
    }
}
