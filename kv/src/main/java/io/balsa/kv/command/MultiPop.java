package io.balsa.kv.command;

import java.util.List;
import java.util.function.Function;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Sequence;

/** Holds the arguments of LMPOP, ZMPOP and their blocking forms. */
record MultiPop(List<byte[]> keys, boolean fromLast, long count) {
    static MultiPop read(List<byte[]> arguments, boolean blocks, String firstEnd, String lastEnd) {
        final Words words = new Words(arguments, blocks ? 1 : 0);
        final MultiPop pop = new MultiPop(words.countedKeys(), words.isSecondOf(firstEnd, lastEnd), words.finalCount());
        if (blocks) {
            Blocking.millis(arguments.getFirst());
        }
        return pop;
    }

    /** Takes from the first key that has elements, and answers them with that key. */
    <E> KvReply run(Keyspace keyspace, Function<byte[], Sequence<E>> take, Function<E, KvReply> reply) {
        for (final byte[] key : keys) {
            final Sequence<E> taken = take.apply(key);
            if (taken.size() > 0) {
                return KvReply.Many.array(Replies.bulk(key), Replies.slice(keyspace, taken, fromLast, reply));
            }
        }
        return KvReply.Many.ABSENT;
    }
}
