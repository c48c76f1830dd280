package io.balsa.kv.server.pipeline;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.script.Scripts;
import io.balsa.kv.server.forward.RemoteRoute;
import io.balsa.kv.server.route.Route;
import io.balsa.kv.server.route.Route.Attempt;
import io.balsa.kv.server.route.Slot;
import io.balsa.kv.server.script.ScriptUses;
import io.balsa.kv.store.Command;
import io.balsa.kv.wire.OpCode;

/**
 * Keeps the scripts that one pipeline passes on, and gives their texts to a leader that lacks them. Libraries send a
 * script once for a connection, and here a connection outlives its leader. The class is not thread-safe.
 *
 * <p>NOSCRIPT is never retried: that reply has used its sequence number, so later writes may have been executed, and a
 * script may return the same words after its own writes. Instead, the leader refuses the command before the log, with
 * {@link #TEXT_NEEDED}. The pipeline submits it again under the same number, with EVAL in place of EVALSHA.
 */
public final class ScriptSupply {
    /** The refusal of a {@code BALSA.TRY}. Members recognise it by its words, so they must stay as they are. */
    public static final KvReply.Failure TEXT_NEEDED =
        new KvReply.Failure(KvReply.Code.UNAVAILABLE, "the leader needs the text of a script; not executed");
    /** A round ends after so many bytes of texts, since short requests could otherwise fill the heap with copies. */
    private static final long ROUND_BYTES = 256 << 10;

    private final Scripts cache;
    /** Whether a leader has asked for a text during this batch. The rest of the batch then carries its texts. */
    private boolean sendsTexts;
    private long roundBytes;
    private boolean roundFlushes;

    ScriptSupply(Scripts cache) {
        this.cache = cache;
    }

    void beginBatch() {
        sendsTexts = false;
    }

    void beginRound() {
        roundBytes = 0;
        roundFlushes = false;
    }

    /** Submits the command of {@code slot} as {@link Route#resubmit} does, with the texts that the leader may need. */
    Attempt submit(Route route, Slot slot, long acknowledged, Command command, int outdated) {
        if (slot.runsElsewhere) {
            final ScriptUses uses = new ScriptUses(command, cache);
            roundFlushes |= uses.flushes();
            if (route instanceof RemoteRoute remote && uses.namesCached()) {
                // If an earlier attempt has used the number, a refusal would let the later writes displace its reply.
                return !sendsTexts && !slot.unknown
                    ? remote.submitIfCached(slot.client, slot.sequence, acknowledged, command)
                    : remote.submit(slot.client, slot.sequence, acknowledged, supply(remote, command, uses));
            }
        }
        return route.resubmit(slot.client, slot.sequence, acknowledged, command, outdated);
    }

    /** Returns the command with its texts. If that is too long, it sends them ahead and returns {@code command}. */
    private Command supply(RemoteRoute remote, Command command, ScriptUses uses) {
        final ScriptUses.Expanded expanded = uses.expand();
        roundBytes += expanded.texts().stream().mapToLong(text -> text.length).sum();
        if (expanded.command().fits()) {
            return expanded.command();
        }
        expanded.texts().forEach(remote::load);
        return command;
    }

    /**
     * Tells whether later slots must wait for the next round. That also holds behind a SCRIPT FLUSH, since this
     * member's cache keeps its texts until the reply.
     */
    boolean endsRound() {
        return roundFlushes || roundBytes >= ROUND_BYTES;
    }

    void refused(KvReply.Failure why) {
        sendsTexts |= why.equals(TEXT_NEEDED);
    }

    /** Updates this member's cache before the reply of {@code slot} is handed out. It may compile, and block. */
    void answered(Slot slot) {
        if ((slot.runsElsewhere || isCutShort(slot)) && slot.call instanceof Call.Update(Command command)) {
            slot.reply = new ScriptUses(command, cache).repeatOnCache(slot.reply);
        }
    }

    /**
     * Tells whether an answered slot may hold a script that has not run, and so is uncached even if this member leads.
     * A command can be refused before its run, and a transaction rolled back before its later steps.
     */
    static boolean isCutShort(Slot slot) {
        return slot.reply instanceof KvReply.Failure failure && slot.call instanceof Call.Update(Command command)
            && command.runsAtLeader() && switch (failure.code()) {
                case UNAVAILABLE, OVERLOADED, DISKFULL, OOM, UNKNOWN -> true;
                case ERR, VERBATIM, TOOLARGE -> command.op() == OpCode.TRANSACTION;
                default -> false;
            };
    }
}
