package io.balsa.kv.server.route;

import java.util.function.UnaryOperator;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.Request;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Needs;

/** One request of a pipeline on its way to an answer. */
public final class Slot {
    /** What must be asked; null when {@link #reply} was known from the start. */
    public final Call call;
    /** Whether the numbers below are this member's to choose. */
    public final boolean numberedHere;
    public long client;
    /** 0 until one is assigned. */
    public long sequence;
    public long acknowledged;
    /** Some attempt may have been, or may yet be, executed. */
    public boolean unknown;
    /** How many runs of its script were outdated at their entries. */
    public int outdated;
    /** Under way in this round. */
    public Route.Attempt attempt;
    /** The answer, once known. */
    public KvReply reply;
    /** Makes the client's reply of the answer, in the order of the connection; null where they are the same. */
    public UnaryOperator<KvReply> shown;
    /** About how long its reply from the log will be; 0 where it shows no value. */
    public long expectedBytes;
    /** Whether the {@link ReplyRoom} counts its reply when that comes, and with how many bytes it has. */
    public boolean isWatched;
    long arrivedBytes;
    private boolean isShownSlowly;
    private boolean isShared;

    private Slot(Call call, boolean numberedHere) {
        this.call = call;
        this.numberedHere = numberedHere;
    }

    public static Slot answered(KvReply reply) {
        final Slot slot = new Slot(null, false);
        slot.reply = reply;
        return slot;
    }

    public static Slot of(Call call) {
        return new Slot(call, call instanceof Call.Update);
    }

    public static Slot inSession(Request.InSession request) {
        final Slot slot = new Slot(new Call.Update(request.command()), false);
        slot.client = request.client();
        slot.sequence = request.sequence();
        slot.acknowledged = request.acknowledged();
        return slot;
    }

    /** Returns a look as a command for the log. */
    public Slot logged() {
        if (!(call instanceof Call.Point(Command command))) {
            return this;
        }
        final Slot slot = of(new Call.Update(command)).shownAs(shown);
        slot.expectedBytes = expectedBytes;
        return slot;
    }

    /** Notes whether several clients share the connection, so that only the writes of one session have an order. */
    public Slot setShared(boolean is) {
        isShared = is;
        return this;
    }

    public Slot shownAs(UnaryOperator<KvReply> how) {
        shown = how;
        return this;
    }

    /** As {@link #shownAs}, with a function that {@link #takesTime}. */
    public Slot shownSlowlyAs(UnaryOperator<KvReply> how) {
        isShownSlowly = true;
        return shownAs(how);
    }

    /** Tells whether the leader runs it first, as it does a script. */
    public boolean runsAtLeader() {
        return call instanceof Call.Update update && update.command().runsAtLeader();
    }

    /** Tells whether it may keep a thread busy for long, which the loop of many connections must not be. */
    public boolean takesTime() {
        return isShownSlowly || call instanceof Call.Range
            || (call instanceof Call.Point(Command command) && command.needs(Needs.EFFORT));
    }

    /**
     * Tells whether no request may follow it in its batch. Looks of the whole store must not show later writes; the
     * long replies of logged commands must not pile up before the client has read any.
     */
    public boolean endsBatch() {
        return call instanceof Call.Range || call instanceof Call.Size || call instanceof Call.Revision
            || (call instanceof Call.Update(Command command) && command.needs(Needs.EFFORT));
    }

    /** Tells whether a repeat does no harm: a read changes nothing, and a surplus session expires. */
    public boolean isHarmless() {
        return call instanceof Call.Look || call instanceof Call.OpenSession;
    }

    /** Tells whether the log keeps this behind the write submitted before it, whatever becomes of either. */
    public boolean mayFollow(Slot write) {
        if (write != null && isOfScriptCache() && !write.isOfScriptCache()) {
            return false; // it takes effect before the log, where a script before it may yet have to run again
        }
        return write == null || isHarmless() || (isShared && write.isShared)
            || (call instanceof Call.Update && write.call instanceof Call.Update && client == write.client);
    }

    private boolean isOfScriptCache() {
        return call instanceof Call.Update(Command command) && command.runsAtLeader()
            && command.name().equals("SCRIPT");
    }

    public boolean needsNumber() {
        return reply == null && numberedHere && sequence == 0;
    }

    public boolean isNumberedHere() {
        return reply == null && numberedHere && sequence != 0;
    }

    public void forgetNumber() {
        client = 0;
        sequence = 0;
        unknown = false;
    }
}
