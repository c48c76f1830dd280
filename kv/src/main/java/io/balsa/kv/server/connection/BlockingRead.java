package io.balsa.kv.server.connection;

import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.command.StreamRead;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.StreamValue;
import io.balsa.kv.data.ValueType;
import io.balsa.kv.resp.Call;
import io.balsa.kv.server.pipeline.KeyWaiters;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Item;
import io.balsa.kv.wire.OpCode;

/**
 * Serves XREAD with BLOCK in the way of {@link BlockingPop}. Each attempt is an ordinary read without BLOCK, so only
 * the client's node waits. A reader takes nothing away, so all that wait for a stream have their turn at once.
 */
final class BlockingRead {
    private final Shared shared;
    private final Attempts attempts;
    private StreamRead read;

    BlockingRead(Shared shared, Attempts attempts, Command command) {
        this.shared = shared;
        this.attempts = attempts;
        this.read = parsed(command);
    }

    /** Tells whether {@code call} is a valid XREAD with BLOCK. */
    static boolean waits(Call call) {
        try {
            return call instanceof Call.Point(Command command) && command.op() == OpCode.CALL
                && command.name().equals(StreamRead.NAME) && parsed(command).blockMillis() != StreamRead.NO_WAIT;
        } catch (CommandException wrongOptions) {
            return false; // the command itself answers with the error
        }
    }

    /** Parses the arguments of an XREAD, and throws a {@code CommandException} if they are wrong. */
    private static StreamRead parsed(Command command) {
        return StreamRead.of(command.arguments().subList(1, command.arguments().size()));
    }

    /**
     * Blocks until the read finds entries or fails, and returns its reply, or the null array after the BLOCK time.
     * Throws if the client leaves between attempts.
     */
    KvReply await(BooleanSupplier clientHasLeft) throws IOException {
        final KvReply reply = attempt(read);
        if (!Attempts.isNull(reply)) {
            return reply;
        }
        if (!read.keysAtAnEnd().isEmpty()) {
            final KvReply ends = pinEnds();
            if (ends instanceof KvReply.Failure) {
                return ends;
            }
            attempts.forgetRevision(); // a key with an id of its own may have got an entry since the first attempt
        }
        try (KeyWaiters.Place place = shared.router().waiters().join(read.keys(), ValueType.STREAM)) {
            return attempts.repeat(call(read), place, read.blockMillis(), this::hasNewEntries, clientHasLeft);
        }
    }

    /**
     * Replaces each {@code $} in {@code read} by the id of its stream's last entry. Reads all streams at once, or one
     * by one if their last entries exceed a reply. Returns the last read's reply, which is a failure if this failed.
     */
    private KvReply pinEnds() throws IOException {
        KvReply reply = pin(read.keysAtAnEnd());
        if (reply instanceof KvReply.Failure why && why.code() == KvReply.Code.ERR) {
            for (final byte[] key : read.keysAtAnEnd()) {
                reply = pin(List.of(key));
                if (reply instanceof KvReply.Failure) {
                    break;
                }
            }
        }
        return reply;
    }

    /** Reads the last entries of {@code keys}, puts their ids into {@code read}, and returns the reply. */
    private KvReply pin(List<byte[]> keys) throws IOException {
        final KvReply reply = attempt(StreamRead.ofLastEntries(keys));
        if (reply instanceof KvReply.Many lastEntries) {
            read = read.pinned(keys, lastEntries);
        }
        return reply;
    }

    /**
     * Tells whether one of the streams has changed in the local replica since the last attempt, and has a top id above
     * the id after which {@code read} reads it.
     */
    private boolean hasNewEntries() {
        for (int i = 0; i < read.keys().size(); i++) {
            final Item item = attempts.changed(read.keys().get(i));
            if (item != null && item.value() instanceof StreamValue stream && stream.topId().isAbove(read.after(i))) {
                return true;
            }
        }
        return false;
    }

    /** Runs {@code once} without BLOCK, and returns its reply. */
    private KvReply attempt(StreamRead once) throws IOException {
        return attempts.make(call(once));
    }

    /** Returns {@code once} as a read without BLOCK. */
    private static Call call(StreamRead once) {
        return new Call.Point(Command.call(once.attempt()));
    }
}
