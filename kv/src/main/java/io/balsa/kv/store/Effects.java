package io.balsa.kv.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.wire.OpCode;

/**
 * Holds what a {@link ScriptRun} has read, written and answered. A member executes the writes if what was read still
 * holds at the entry's place in the log, which makes the script atomic and linearizable there.
 *
 * <p>The arguments of its command are pieces of one stream, in the notation of {@link KvSnapshot}:
 * <pre>
 *   watched  (bytes  revision) ...  read  (bytes  revision) ...  storeRevision  written  time  latest
 *   writes  (words  bytes ...) ...  reply  [dateAhead  [predicted  (bytes  digest  expiry) ...]]
 * </pre>
 *
 * @param watched       the watched keys, as in a {@link Transaction}
 * @param read          keys that must have exactly these revisions
 * @param storeRevision the {@link KvView#revision()} that the store must have, or {@link #ANY}
 * @param written       the {@link KvView#written} that the store must have, or {@link #ANY}. It is set if the script
 *                      has listed keys. It ignores expiries, or such a script would never get through a store in which
 *                      keys expire all the time
 * @param time          the cluster time that the script has read, at which the writes are executed; or {@link #ANY} for
 *                      the time of the entry
 * @param latest        the cluster time after which {@code time} is too old, or a listed key has expired
 * @param writes        the commands to execute, each as its words
 * @param dateAhead     the {@link Moment#dateAhead} of the run; absent while the store has no date
 * @param predicted     keys that entries under way had changed, and that must hold the value that the script saw; none
 *                      while the store has no date
 */
public record Effects(List<KeyRevision> watched, List<KeyRevision> read, long storeRevision, long written, long time,
                      long latest, List<List<byte[]>> writes, KvReply reply, OptionalLong dateAhead,
                      List<KeyContent> predicted) {
    /** The reply to effects that no longer hold. They have not used their sequence number. */
    public static final KvReply.Failure OUTDATED = new KvReply.Failure(KvReply.Code.UNAVAILABLE,
        "the keys that the script or command reads kept changing; not executed. Send it again");
    /** Stands for a revision or a time on which the run does not depend. */
    static final long ANY = 0;

    /**
     * Tells whether all that the run has read still holds in {@code view}, and the time and the date of {@code view}
     * are within {@code latest}. The keys in {@code read} and {@code predicted} must hold at the view's moment and at
     * that of {@code asTried}. The caller has to check {@code watched}.
     */
    boolean holdAt(KvView view) {
        if (view.moment().hasDate() && !holdAtDate(view.moment().date())) {
            return false;
        }
        final KvView then = asTried(view); // shows keys that came and expired since
        return (storeRevision == ANY || storeRevision == view.revision()) && view.now() <= latest
            && (written == ANY || written == view.written())
            && read.stream().allMatch(
                one -> view.revision(one.key()) == one.revision() && then.revision(one.key()) == one.revision())
            // both views have the same map, so one digest serves
            && predicted.stream().allMatch(one -> one.isIn(view) && then.item(one.key()) != null);
    }

    /**
     * Tells whether {@code date}, converted to a cluster time by the run's {@code dateAhead}, is at most
     * {@code latest}. This check is separate, since the date may leap while the cluster time goes on evenly. A run
     * without a date passes only if it has not read the time.
     */
    private boolean holdAtDate(long date) {
        return dateAhead.isPresent() ? date - dateAhead.getAsLong() <= latest : time == ANY;
    }

    /**
     * Returns {@code view} at the moment of the run, at which the writes are executed, or unchanged if {@code time} is
     * {@code ANY}.
     */
    KvView asTried(KvView view) {
        return time == ANY ? view
            : view.at(new Moment(time, dateAhead.isPresent() ? time + dateAhead.getAsLong() : 0));
    }

    /**
     * Executes the writes as the entry at {@code index}, and returns the unpublished draft, whose moment is that of
     * {@code asTried}. It does not check {@code holdAt}. Once the store has a date, the TTLs that the writes set count
     * from the time of {@code view}, even if the run was earlier.
     */
    Draft executeOn(KvView view, long index) {
        final Draft draft = new Draft(asTried(view), index, index);
        // The run's time may be older than the request, and the lifetimes that it began must count from this entry.
        final long lateMs = view.moment().hasDate() ? view.now() - draft.view().now() : 0;
        if (lateMs > 0) {
            draft.noteLifetimes();
        }
        writes.forEach(new Execution(draft)::call);
        if (lateMs > 0) {
            draft.lengthenLifetimes(lateMs);
        }
        return draft;
    }

    /**
     * Encodes these effects as an EFFECTS command, in arguments of at most {@code Limits.VALUE_BYTES}. The command may
     * be too long for an entry.
     *
     * @param rights the {@link Needs} flags for the rights that the command's caller must have
     */
    Command command(long rights) {
        final byte[] bytes = SnapshotOutput.bytesOf(this::writeTo);
        final List<byte[]> pieces = new ArrayList<>();
        for (int at = 0; at < bytes.length; at += Limits.VALUE_BYTES) {
            pieces.add(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + Limits.VALUE_BYTES)));
        }
        return new Command(OpCode.EFFECTS, pieces, rights);
    }

    /** Writes the stream that the class comment describes. It omits an absent date and an empty {@code predicted}. */
    private void writeTo(SnapshotOutput out) throws IOException {
        for (final List<KeyRevision> keys : List.of(watched, read)) {
            out.number(keys.size());
            for (final KeyRevision one : keys) {
                out.bytes(one.key());
                out.number(one.revision());
            }
        }
        out.number(storeRevision);
        out.number(written);
        out.number(time);
        out.number(latest);
        out.number(writes.size());
        for (final List<byte[]> words : writes) {
            out.number(words.size());
            for (final byte[] word : words) {
                out.bytes(word);
            }
        }
        out.reply(reply);
        if (dateAhead.isPresent()) {
            out.number(dateAhead.getAsLong());
        }
        if (!predicted.isEmpty()) {
            out.number(predicted.size());
            for (final KeyContent one : predicted) {
                out.bytes(one.key());
                out.number(one.digest());
                out.number(one.expiry());
            }
        }
    }

    /** Decodes the arguments of an EFFECTS command, and throws if they are damaged or have bytes left over. */
    static Effects of(List<byte[]> pieces) throws IOException {
        final SnapshotInput in = new SnapshotInput(
            new SequenceInputStream(Collections.enumeration(pieces.stream().map(ByteArrayInputStream::new).toList())));
        final Effects effects = new Effects(keys(in), keys(in), in.number(), in.number(), in.number(), in.number(),
            writes(in), in.reply(), in.hasMore() ? OptionalLong.of(in.number()) : OptionalLong.empty(),
            in.hasMore() ? contents(in) : List.of());
        in.requireEnd();
        return effects;
    }

    /** Reads a count and that many keys with their revisions. */
    private static List<KeyRevision> keys(SnapshotInput in) throws IOException {
        final List<KeyRevision> keys = new ArrayList<>();
        for (int left = in.count("keys", Limits.COMMAND_BYTES); left > 0; left--) {
            keys.add(new KeyRevision(in.bytes(), in.number()));
        }
        return keys;
    }

    /** Reads a count and that many predicted keys, each with its digest and expiry. */
    private static List<KeyContent> contents(SnapshotInput in) throws IOException {
        final List<KeyContent> contents = new ArrayList<>();
        for (int left = in.count("predicted keys", Limits.COMMAND_BYTES); left > 0; left--) {
            contents.add(new KeyContent(in.bytes(), in.number(), in.number()));
        }
        return contents;
    }

    /** Reads a count and that many commands, each as its words. */
    private static List<List<byte[]>> writes(SnapshotInput in) throws IOException {
        final List<List<byte[]>> writes = new ArrayList<>();
        for (int left = in.count("writes", Limits.COMMAND_BYTES); left > 0; left--) {
            writes.add(in.parts(bytes -> {}));
        }
        return writes;
    }
}
