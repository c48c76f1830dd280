package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.Trait.WRITES;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

import io.balsa.kv.data.KvReply;

/** Executes the commands that name no key. */
final class DatabaseCommands {
    static final List<CommandSpec> ALL = List.of(
        CommandSpec.keyless("DBSIZE", 1, (keys, arguments) -> new KvReply.Int(keys.size())),
        CommandSpec.keyless("KEYS", 2, (keys, arguments) -> new KvReply.Values(matching(keys, arguments.get(0), null))),
        CommandSpec.keyless("SCAN", -2, DatabaseCommands::scan),
        CommandSpec.keyless("RANDOMKEY", 1, (keys, arguments) -> Replies.bulk(randomKey(keys))),
        CommandSpec.keyless("FLUSHALL", -1, DatabaseCommands::flush, WRITES),
        CommandSpec.keyless("FLUSHDB", -1, DatabaseCommands::flush, WRITES),
        CommandSpec.keyless("PUBLISH", 3, DatabaseCommands::publish, WRITES));

    private static final int RANDOM_KEY_DEPTH = 256;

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
        final Glob glob = Glob.bounded(pattern);
        final List<byte[]> found = new ArrayList<>();
        for (final byte[] key : keys.keysFrom(prefix)) {
            if (!startsWith(key, prefix, prefix.length)) {
                break;
            }
            if (glob.matches(key) && (type == null || keys.get(key).type().name().equals(type))) {
                Replies.requireRoom(found.size() + 1L);
                found.add(key);
            }
        }
        return found;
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
