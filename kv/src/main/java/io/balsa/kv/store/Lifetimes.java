package io.balsa.kv.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;

import io.balsa.kv.command.CommandTable;
import io.balsa.kv.data.KvReply;
import io.balsa.raft.spi.Levels;

/**
 * Finds the commands that a group below {@link Levels#MONOTONIC_TIME} refuses while its time lags. They are those that
 * start a lifetime, a relative TTL, which would end early when the time catches up.
 */
public final class Lifetimes {
    public static final KvReply.Failure TIME_LAGS = new KvReply.Failure(KvReply.Code.UNAVAILABLE,
        "the clocks of the nodes that answer disagree, so this lifetime could end early; not executed. Synchronise the "
            + "clocks, or start the missing nodes; with all of them up, 'balsa member upgrade' ends such refusals");

    private Lifetimes() {
    }

    /**
     * Tells whether a command may give a key an expiry that counts from now. The commands within a transaction and the
     * writes in a script's effects count. A script that has yet to run gives false.
     */
    public static boolean areStartedBy(Command command) {
        try {
            return switch (command.op()) {
                case GET, EXISTS, STRLEN, MGET, SET, APPEND, DEL, CAS, CASABSENT, INCRBY, MSET, NULL_VAL -> false;
                case CALL -> startsTtl(command.arguments());
                case TRANSACTION ->
                    Transaction.of(command.arguments()).commands().stream().anyMatch(Lifetimes::startsTtl);
                case EFFECTS -> Effects.of(command.arguments()).writes().stream().anyMatch(Lifetimes::startsTtl);
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Tells whether a command, which may have {@code BALSA.IF} prefixes, may start a relative TTL. That holds for
     * SETEX, PSETEX, EXPIRE and PEXPIRE, for SET and GETEX with EX or PX, and for RESTORE and RESTORE-ASKING with a TTL
     * other than 0 and without ABSTTL.
     */
    private static boolean startsTtl(List<byte[]> guarded) {
        final List<byte[]> words = guarded.subList(Needs.afterConditions(guarded), guarded.size());
        return switch (CommandTable.name(words.getFirst())) {
            case "SETEX", "PSETEX", "EXPIRE", "PEXPIRE" -> true;
            case "SET" -> hasOption(words, 3, "EX", "PX");
            case "GETEX" -> hasOption(words, 2, "EX", "PX");
            case "RESTORE", "RESTORE-ASKING" ->
                !CommandTable.name(words.get(2)).equals("0") && !hasOption(words, 4, "ABSTTL");
            default -> false;
        };
    }

    /** Tells whether a word from position {@code first} on is one of the upper-case options, ignoring its own case. */
    private static boolean hasOption(List<byte[]> words, int first, String... options) {
        return words.stream().skip(first).map(CommandTable::name).anyMatch(Set.of(options)::contains);
    }
}
