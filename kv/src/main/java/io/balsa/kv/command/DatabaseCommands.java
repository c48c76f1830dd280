package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.keyless;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;
import static io.balsa.kv.command.Effort.SEARCHES;
import static io.balsa.raft.spi.Levels.STORE_TYPES;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

import io.balsa.kv.data.KvReply;

/** Executes the commands that name no key. */
final class DatabaseCommands {
    static final List<CommandSpec> ALL = List.of(
        keyless("DBSIZE", STORE_TYPES, 1, (keys, arguments) -> new KvReply.Int(keys.size())),
        keyless("KEYS", STORE_TYPES, 2, (keys, arguments) -> new KvReply.Values(matching(keys, arguments.get(0), null)))
            .costs(SEARCHES),
        keyless("SCAN", STORE_TYPES, -2, DatabaseCommands::scan).costs(SEARCHES),
        keyless("RANDOMKEY", STORE_TYPES, 1, (keys, arguments) -> Replies.bulk(randomKey(keys))).costs(SEARCHES),
        keyless("FLUSHALL", STORE_TYPES, -1, DatabaseCommands::flush, WRITES),
        keyless("FLUSHDB", STORE_TYPES, -1, DatabaseCommands::flush, WRITES),
        keyless("PUBLISH", STORE_TYPES, 3, DatabaseCommands::publish, WRITES));

    private static final int RANDOM_KEY_DEPTH = 256;
    /** The steps of beginning a walk over the keys. */
    private static final int SEEK_STEPS = 16;

    private DatabaseCommands() {
    }

    /** Answers all keys in one step: the cursors of a node mean nothing in the log. */
    private static KvReply scan(Keyspace keys, List<byte[]> arguments) {
        ScanOptions.cursor(arguments.get(0));
        final ScanOptions options = ScanOptions.read(new Words(arguments, 1), null);
        return Replies.scanStep(0, matching(keys, options.pattern(), options.type()));
    }

    private static List<byte[]> matching(Keyspace keys, byte[] pattern, String type) {
        final byte[] prefix = Glob.prefix(pattern);
        final Glob glob = Glob.bounded(pattern, keys.work());
        final Replies.Items<byte[]> found = Replies.Items.ofStrings(keys);
        for (final byte[] key : keys.keysFrom(prefix)) {
            if (!startsWith(key, prefix, prefix.length)) {
                break;
            }
            if (glob.matches(key) && (type == null || keys.get(key).type().name().equals(type))) {
                found.add(key);
            }
        }
        return found.list();
    }

    /** Draws a key byte by byte, as down a trie. The chances differ, but the work is small with any number of keys. */
    private static byte[] randomKey(Keyspace keys) {
        final Draw draw = new Draw(keys.random().nextLong());
        byte[] chosen = firstFrom(keys, new byte[0]);
        for (int depth = 0; chosen != null && depth <= Math.min(chosen.length, RANDOM_KEY_DEPTH); depth++) {
            final List<byte[]> branches = new ArrayList<>();
            byte[] key = chosen;
            while (key != null && startsWith(key, chosen, depth)) {
                branches.add(key);
                key = nextBranch(keys, key, depth);
            }
            chosen = branches.get(draw.below(branches.size()));
        }
        return chosen;
    }

    /** Returns the first key after those that equal this one up to and with the byte at a depth, or null. */
    private static byte[] nextBranch(Keyspace keys, byte[] key, int depth) {
        final byte[] next = Arrays.copyOf(key, depth + 1);
        return key.length > depth && ++next[depth] == 0 ? null : firstFrom(keys, next);
    }

    private static byte[] firstFrom(Keyspace keys, byte[] first) {
        keys.work().step(SEEK_STEPS);
        final Iterator<byte[]> following = keys.keysFrom(first).iterator();
        return following.hasNext() ? following.next() : null;
    }

    private static boolean startsWith(byte[] key, byte[] prefix, int length) {
        return key.length >= length && Arrays.equals(key, 0, length, prefix, 0, length);
    }

    private static KvReply flush(Keyspace keys, List<byte[]> arguments) {
        final Words words = new Words(arguments, 0);
        Words.require(arguments.isEmpty() || words.take("SYNC") || words.take("ASYNC"));
        words.end();
        keys.clear();
        return KvReply.Ok.OK;
    }

    /** Answers 0: the subscribers are no part of the state, so the node puts their number in. */
    private static KvReply publish(Keyspace keys, List<byte[]> arguments) {
        keys.publish(arguments.get(0), arguments.get(1));
        return KvReply.Int.ZERO;
    }
}
