package io.balsa.kv.store;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.Limits;
import io.balsa.kv.wire.ExecuteDecoder;
import io.balsa.kv.wire.OpCode;
import io.balsa.raft.spi.Levels;

/**
 * Represents one operation on the store. Effects are what a script has read, written and answered in its run at the
 * leader.
 *
 * @param arguments keys and values as {@link OpCode} says; never changed
 * @param number what INCRBY adds, or the {@link Needs} of a command above {@linkplain Levels level} 1; see also
 *     {@link #allowing}
 */
public record Command(OpCode op, List<byte[]> arguments, long number) {
    public Command(OpCode op, List<byte[]> arguments) {
        this(op, arguments, 0);
    }

    /** Copies the command out of a decoder, which the caller has wrapped around the message. */
    static Command of(ExecuteDecoder execute) {
        final OpCode op = execute.op();
        final long number = execute.number();
        final ExecuteDecoder.ArgumentsDecoder group = execute.arguments();
        final List<byte[]> arguments = new ArrayList<>(group.count());
        while (group.hasNext()) {
            final byte[] argument = new byte[group.next().bytesLength()];
            group.getBytes(argument, 0, argument.length);
            arguments.add(argument);
        }
        return new Command(op, arguments, number);
    }

    /**
     * Returns a CALL command for the {@code words} of a request, which begin with its name, and computes its
     * {@link Needs}.
     *
     * @throws CommandException when the words are no such command, their count is wrong, or a key is too long
     */
    public static Command call(List<byte[]> words) {
        return new Command(OpCode.CALL, List.copyOf(words), Needs.of(words));
    }

    /**
     * Returns the name by which clients know this command. That is EXEC for a transaction, EVAL for any effects, and
     * BALSA.IF for a command with that prefix.
     */
    public String name() {
        return switch (op) {
            case CALL -> CommandTable.name(arguments.getFirst());
            case TRANSACTION -> "EXEC";
            case EFFECTS -> "EVAL";
            default -> op.name();
        };
    }

    /**
     * Returns the lowest of the {@link Levels} that supports this command. A transaction needs the highest level of its
     * commands. Effects always give {@code STORE_TYPES}, since {@link ScriptRun} checks the levels of a script's calls.
     */
    public int level() {
        return switch (op) {
            case GET, EXISTS, STRLEN, MGET, SET, APPEND, DEL, CAS, CASABSENT, INCRBY, MSET, NULL_VAL -> Levels.FIRST;
            case CALL -> Needs.level(arguments);
            case TRANSACTION ->
                Transaction.of(arguments).commands().stream().mapToInt(Needs::level).max().orElse(Levels.STORE_TYPES);
            case EFFECTS -> Levels.STORE_TYPES;
        };
    }

    /**
     * Tells whether {@code number} holds {@link Needs} flags, as for every command above level 1. Such a command runs
     * only on a state that knows the time, and its reply is forwarded as a {@link PackedReply}.
     */
    public boolean hasNeeds() {
        return op == OpCode.CALL || op == OpCode.TRANSACTION || op == OpCode.EFFECTS;
    }

    /** Tells whether this command has any of the {@link Needs} flags in {@code bits}. */
    public boolean needs(long bits) {
        return hasNeeds() && (number & bits) != 0;
    }

    /**
     * Returns this command with a memory allowance of {@code bytes}. The command then counts its work, and fails if the
     * memory that it needs besides the state exceeds the allowance. The members' heaps differ, so the leader puts the
     * allowance into the entry, as whole KiB (at least 1) in the upper half of {@code number}. A command of level 1
     * other than GET, MGET, DEL and MSET is returned unchanged.
     */
    public Command allowing(long bytes) {
        final long kibibytes = Math.clamp(bytes >> 10, 1, Integer.MAX_VALUE);
        return takesAllowance() ? new Command(op, arguments, (kibibytes << Integer.SIZE) | (int) number) : this;
    }

    /** Returns this command with {@link Needs#CHECKED_DUMPS}, if it could hold a DUMP. */
    public Command checkingDumps() {
        return needs(Needs.EFFORT) ? new Command(op, arguments, number | Needs.CHECKED_DUMPS) : this;
    }

    /** Returns the memory allowance in bytes that {@link #allowing} has set, or 0 if there is none. */
    long allowance() {
        return takesAllowance() ? (number >>> Integer.SIZE) << 10 : 0;
    }

    /** Tells whether {@code number} can carry an allowance: above level 1, and for GET, MGET, DEL and MSET. */
    private boolean takesAllowance() {
        return hasNeeds() || op == OpCode.GET || op == OpCode.MGET || op == OpCode.DEL || op == OpCode.MSET;
    }

    /** Tells whether the leader executes this command first, and logs only its {@link Effects}. */
    public boolean runsAtLeader() {
        return needs(Needs.LEADER_RUN);
    }

    /**
     * Tells whether this command is a read that a view can answer without the log. A transaction is none, nor is a read
     * that needs the current time or a run at the leader.
     */
    public boolean isLook() {
        return isRead() && op != OpCode.TRANSACTION && !needs(Needs.TIME | Needs.LEADER_RUN);
    }

    /** Returns the first argument, which is the key only for a command of level 1. */
    byte[] key() {
        return arguments.get(0);
    }

    /** Tells whether this command is within a log entry's limits on bytes and arguments. */
    public boolean fits() {
        long bytes = Limits.COMMAND_OVERHEAD;
        for (final byte[] argument : arguments) {
            bytes += argument.length + Limits.ARGUMENT_OVERHEAD;
        }
        return bytes <= Limits.COMMAND_BYTES && arguments.size() <= Limits.ARGUMENTS;
    }

    /** Returns the error message for a command that fails {@link #fits}. */
    public static String tooLong() {
        return "a command of more than " + (Limits.COMMAND_BYTES - Limits.COMMAND_OVERHEAD) + " bytes, "
            + Limits.ARGUMENT_OVERHEAD + " more counted for each argument, or of more than " + Limits.ARGUMENTS
            + " arguments; make it several";
    }

    /**
     * Returns this command as the words of a RESP request, beginning with its name. A transaction begins with
     * {@code Transaction.NAME} and effects begin with EFFECTS, unlike in {@code name()}.
     */
    public List<byte[]> words() {
        if (op == OpCode.CALL) {
            return arguments;
        }
        final List<byte[]> words = new ArrayList<>(arguments.size() + 2);
        words.add((op == OpCode.TRANSACTION ? Transaction.NAME : op.name()).getBytes(StandardCharsets.US_ASCII));
        words.addAll(arguments);
        if (op == OpCode.INCRBY) {
            words.add(Decimal.format(number));
        }
        return words;
    }

    /**
     * Tells whether this command needs no right to write. Such a command may still need the log; see {@code isLook}.
     */
    public boolean isRead() {
        return switch (op) {
            case GET, EXISTS, STRLEN, MGET -> true;
            case SET, APPEND, DEL, CAS, CASABSENT, INCRBY, MSET, NULL_VAL -> false;
            case CALL, TRANSACTION, EFFECTS -> !needs(Needs.WRITE_RIGHT);
        };
    }
}
