package io.balsa.kv.server.route;

import java.util.function.UnaryOperator;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.Request;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Needs;

/** Tracks one request of a pipeline until it has its reply. */
public final class Slot {
    /** The call to execute, or null if {@link #reply} was known from the start. */
    public final Call call;
    /** Whether this member assigns {@code client} and {@code sequence}, since the client has no session of its own. */
    public final boolean numberedHere;
    /** The ID of the command's session, or 0 until one is assigned. */
    public long client;
    /** The sequence number in session {@code client}, or 0 until one is assigned. */
    public long sequence;
    /** The number up to which a client with its own session has the replies. It is unused if {@code numberedHere}. */
    public long acknowledged;
    /** Whether some attempt may have been executed, or may yet be. */
    public boolean unknown;
    /** How often the effects of this slot's script were rejected as outdated when their entry was applied. */
    public int outdated;
    /** Whether the command runs at the leader, and was sent to another member in some round. */
    public boolean runsElsewhere;
    /** The attempt in flight, or null. */
    public Route.Attempt attempt;
    /** The reply, or null until it is known. The pipeline overwrites it with OK after handing it out. */
    public KvReply reply;
    /** Converts {@code reply} into what the client gets, in the connection's order; null if nothing is converted. */
    public UnaryOperator<KvReply> shown;
    /** The estimated size of the reply from the log, or 0 if the reply holds no value. */
    public long expectedBytes;
    /** Whether the command's work may grow with the state, but its values were small when its batch was collected. */
    public boolean isCheap;
    /** Whether the {@link ReplyRoom} counts the reply as soon as it arrives. */
    public boolean isWatched;
    /** The bytes that were counted when the reply arrived: 0 before that, and -1 once the watch has ended. */
    long arrivedBytes;
    private boolean isShownSlowly;
    private boolean isShared;

    private Slot(Call call, boolean numberedHere) {
        this.call = call;
        this.numberedHere = numberedHere;
    }

    /** Returns a slot whose reply is known already. */
    public static Slot answered(KvReply reply) {
        final Slot slot = new Slot(null, false);
        slot.reply = reply;
        return slot;
    }

    /** Returns a slot for {@code call}. This member numbers it if it is a {@code Call.Update}. */
    public static Slot of(Call call) {
        return new Slot(call, call instanceof Call.Update);
    }

    /** Returns a slot for a command that carries the client's own session and sequence number. */
    public static Slot inSession(Request.InSession request) {
        final Slot slot = new Slot(new Call.Update(request.command()), false);
        slot.client = request.client();
        slot.sequence = request.sequence();
        slot.acknowledged = request.acknowledged();
        return slot;
    }

    /**
     * Returns a new slot that sends this {@link Call.Point} read through the log, or this slot for any other call. The
     * new slot takes over only the command, {@code shown}, {@code expectedBytes} and {@code isCheap}.
     */
    public Slot logged() {
        if (!(call instanceof Call.Point(Command command))) {
            return this;
        }
        final Slot slot = of(new Call.Update(command)).shownAs(shown);
        slot.expectedBytes = expectedBytes;
        slot.isCheap = isCheap;
        return slot;
    }

    /** Sets whether several clients share the connection, so that only the writes of one session are ordered. */
    public Slot setShared(boolean is) {
        isShared = is;
        return this;
    }

    /** Sets the function that converts the reply for the client, and returns this slot. */
    public Slot shownAs(UnaryOperator<KvReply> how) {
        shown = how;
        return this;
    }

    /** Sets a conversion as {@link #shownAs} does, and makes {@link #takesTime} true. */
    public Slot shownSlowlyAs(UnaryOperator<KvReply> how) {
        isShownSlowly = true;
        return shownAs(how);
    }

    /** Tells whether the leader executes the command before logging its effects, as it does a script. */
    public boolean runsAtLeader() {
        return call instanceof Call.Update update && update.command().runsAtLeader();
    }

    /**
     * Tells whether the request may keep a thread busy for so long that it must not run on a socket loop. That holds
     * for a slow conversion, a {@code Call.Range}, and a {@code Call.Point} whose work may grow with the state. A write
     * or a script does not count by itself.
     */
    public boolean takesTime() {
        return isShownSlowly || call instanceof Call.Range
            || (call instanceof Call.Point(Command command) && command.needs(Needs.EFFORT));
    }

    /** Tells whether no write may follow in the batch: the request {@link #takesTime}, and is no cheap read. */
    public boolean barsWrites() {
        return isShownSlowly || (takesTime() && !isCheap);
    }

    /**
     * Tells whether this must be the last request of its batch. That holds for a read of the whole store (a range, the
     * size or the revision), which must not show later writes. It also holds for a logged command whose work or reply
     * may grow with the state, unless it {@link #isCheap}: long replies must not pile up before the client has read
     * any.
     */
    public boolean endsBatch() {
        return call instanceof Call.Range || call instanceof Call.Size || call instanceof Call.Revision
            || (call instanceof Call.Update(Command command) && command.needs(Needs.EFFORT) && !isCheap);
    }

    /**
     * Tells whether a repeat does no harm: a read changes nothing, and a surplus session expires. A read that goes
     * through the log uses a sequence number, and so does not count.
     */
    public boolean isHarmless() {
        return call instanceof Call.Look || call instanceof Call.OpenSession;
    }

    /**
     * Tells whether this slot can be submitted while {@code write} is in flight, without breaking the order that the
     * client relies on. That holds if {@code write} is null, this call is harmless, both slots are shared, or both are
     * commands of one session. A SCRIPT command, however, may follow no write but another SCRIPT.
     */
    public boolean mayFollow(Slot write) {
        if (write != null && isScriptCacheCommand() && !write.isScriptCacheCommand()) {
            return false; // SCRIPT acts before the log, and an earlier script may yet have to run again
        }
        return write == null || isHarmless() || (isShared && write.isShared)
            || (call instanceof Call.Update && write.call instanceof Call.Update && client == write.client);
    }

    /** Tells whether the command is SCRIPT, with any subcommand. */
    private boolean isScriptCacheCommand() {
        return call instanceof Call.Update(Command command) && command.runsAtLeader()
            && command.name().equals("SCRIPT");
    }

    /** Tells whether the slot is unanswered and still needs a sequence number from this member. */
    public boolean needsNumber() {
        return reply == null && numberedHere && sequence == 0;
    }

    /** Tells whether the slot is unanswered and already has a sequence number from this member. */
    public boolean isNumberedHere() {
        return reply == null && numberedHere && sequence != 0;
    }

    /** Clears the session, the sequence number and {@code unknown}, so that the command is numbered anew. */
    public void forgetNumber() {
        client = 0;
        sequence = 0;
        unknown = false;
    }
}
