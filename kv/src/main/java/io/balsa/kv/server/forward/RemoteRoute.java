package io.balsa.kv.server.forward;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.ReadBudget;
import io.balsa.kv.resp.RespConnection;
import io.balsa.kv.resp.StoreWords;
import io.balsa.kv.server.route.ReplyRoom;
import io.balsa.kv.server.route.Route;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Effects;
import io.balsa.kv.store.Needs;
import io.balsa.kv.store.PackedReply;

/**
 * Sends calls to the leader's client port, with their session numbers, so that a retry is not executed twice. An
 * instance serves one round: calls that are buffered, sent by {@code flush}, and then awaited in order. A
 * <i>receipt</i> is an OK that the leader sends at once, however long the calls take, to show that the connection is
 * alive.
 */
public final class RemoteRoute implements Route {
    private static final byte[] DO = "BALSA.DO".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] TRY = "BALSA.TRY".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SCRIPT = "SCRIPT".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] LOAD = "LOAD".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] OPEN = "BALSA.OPEN".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SHARED = "BALSA.SHARED".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] CLOSE = "BALSA.CLOSE".getBytes(StandardCharsets.US_ASCII);

    private static final Attempt WITHOUT_KEY = new Unsent(new Result.Refused(new KvReply.Failure(
        KvReply.Code.UNAVAILABLE, "this node and the leader need a cluster key to pass on a user's requests; not "
            + "executed"),
        false));

    private final Upstreams upstreams;
    private final int leader;
    private final HostPort address;
    private final Upstream upstream;
    private final RespConnection connection;
    private final BooleanSupplier stillLeads;
    private Caller caller = Caller.ANONYMOUS;
    /** The requests buffered or sent in this round, including the notices about sharing and the caller. */
    private long sent;
    private long received;
    private boolean broken;
    /** Whether to ask for a receipt (see {@link Upstream}), since this round may be slow, or costly to repeat. */
    private boolean needsReceipt;
    /** The session of the last command of this round that the log gets; 0 before the first. */
    private long lastClient;
    /** Why the connection broke, in brackets; or empty. */
    private String breakCause = "";
    /** Whether nothing had come by {@link #silentUntilNs}, so that waiting for the same deadline again is useless. */
    private boolean silent;
    private long silentUntilNs;
    /** Reserves memory for replies. It is null for the {@link ForwardBatcher}, whose rounds count their own. */
    private final ReplyRoom room;
    /** Whether the reply that comes next is unpacked into a second copy. */
    private boolean unpacks;
    /** The time spent waiting for reply memory, by which the deadline is extended. */
    private long waitedNs;
    /** Whether the latest reservation for a reply failed, in which case a break is no fault of the connection. */
    private boolean lacksRoom;

    /**
     * Begins a round on a borrowed connection.
     *
     * @param room       the memory for the answers, or null
     * @param stillLeads tells whether {@code leader} is still believed to lead
     */
    RemoteRoute(Upstreams upstreams, Upstream upstream, int leader, HostPort address, ReplyRoom room,
                BooleanSupplier stillLeads) {
        this.upstreams = upstreams;
        this.leader = leader;
        this.address = address;
        this.stillLeads = stillLeads;
        this.room = room;
        this.upstream = upstream;
        this.connection = upstream.connection;
        connection.takeMemoryFrom(this::makeRoom);
    }

    /** Asks for a receipt in this round, so that a late answer is not taken for a dead connection. */
    void expectDelay() {
        needsReceipt = true;
    }

    /**
     * Buffers a notice to the leader that several clients share this connection. It is sent once for each connection,
     * and not again in later rounds.
     */
    void share() {
        if (upstream.share()) {
            connection.send(List.of(SHARED));
            sent++;
        }
    }

    /**
     * Sets the caller of later calls. A holder of the cluster key becomes anonymous if this connection has not proved
     * the key.
     */
    @Override
    public void actFor(Caller next) {
        // before there are users, the leader may still lack the key that a client has shown here
        caller = next.holdsKey() && !connection.canActFor(next) ? Caller.ANONYMOUS : next;
    }

    /**
     * Buffers {@code command} with its session numbers. The round then needs a receipt if the previous command had the
     * same session, or this one runs at the leader before it is logged, as a script does. The same holds for
     * {@code Needs.EFFORT}, which marks a command whose work or reply may grow with the state.
     */
    @Override
    public Attempt submit(long client, long sequence, long acknowledged, Command command) {
        return sendInSession(DO, client, sequence, acknowledged, command);
    }

    /** Buffers a command as {@code submit} does. The leader refuses it if it lacks a script that the command names. */
    public Attempt submitIfCached(long client, long sequence, long acknowledged, Command command) {
        return sendInSession(TRY, client, sequence, acknowledged, command);
    }

    /** Buffers a SCRIPT LOAD, whose reply is discarded. The leader finishes it before the next write. */
    public void load(byte[] source) {
        send(List.of(SCRIPT, LOAD, source));
    }

    private Attempt sendInSession(byte[] name, long client, long sequence, long acknowledged, Command command) {
        // For a retry, a session may have kept only its newest reply.
        needsReceipt |= client == lastClient || command.runsAtLeader() || command.needs(Needs.EFFORT);
        lastClient = client;
        final List<byte[]> words = new ArrayList<>(command.arguments().size() + 6);
        words.add(name);
        words.add(Decimal.format(client));
        words.add(Decimal.format(sequence));
        words.add(Decimal.format(acknowledged));
        words.addAll(command.words());
        return send(words, command.hasNeeds());
    }

    /**
     * Buffers a call without session numbers. Throws {@code IllegalArgumentException} for an update. The round needs a
     * receipt after a range read, or a point read with {@code Needs.EFFORT}.
     */
    @Override
    public Attempt submit(Call call) {
        needsReceipt |= call instanceof Call.Range
            || (call instanceof Call.Point(Command command) && command.needs(Needs.EFFORT));
        return switch (call) {
            case Call.OpenSession open -> send(List.of(OPEN));
            case Call.CloseSession close -> send(List.of(CLOSE, Decimal.format(close.client())));
            case Call.ChangeUsers change -> send(change.words());
            case Call.Point point -> send(point.words(), point.hasNeeds());
            case Call.Look look -> send(look.words());
            case Call.Update update -> throw new IllegalArgumentException("an update needs a session");
        };
    }

    /** Sends the buffered calls, if any. A failure breaks the route, and its attempts then report a lost answer. */
    @Override
    public void flush() {
        try {
            if (sent > 0) {
                upstream.begin(needsReceipt, upstreams.clock.nowNs());
            }
        } catch (IOException e) {
            breakOff(e); // some of it may have been sent
        }
    }

    /**
     * Reserves memory for an incoming reply of {@code bytes}, and tells whether it succeeded. It may block. A small
     * reply needs no reservation, nor does any without a {@code room}; a packed one counts twice. The wait extends the
     * deadline.
     */
    private boolean makeRoom(long bytes) {
        if (room == null || bytes <= ReadBudget.SMALL_BYTES) {
            return true;
        }
        final long sinceNs = System.nanoTime();
        lacksRoom = !room.receive(unpacks ? 2 * bytes : bytes);
        waitedNs += System.nanoTime() - sinceNs;
        return !lacksRoom;
    }

    /**
     * Returns the connection to the pool, or closes it if it is broken or has replies outstanding. It also closes the
     * idle connections to the leader if this round heard nothing, or broke for another reason than lack of memory.
     */
    @Override
    public void close() {
        connection.takeMemoryFrom(bytes -> true);
        if ((broken && !lacksRoom) || (sent > 0 && !upstream.isHeard())) {
            upstreams.forget(address);
        }
        if (broken || received < sent) {
            connection.close();
        } else {
            upstreams.giveBack(address, upstream);
        }
    }

    private Attempt send(List<byte[]> words) {
        return send(words, false);
    }

    /**
     * Buffers a request until {@link #flush}; {@code isPacked} asks for a {@link PackedReply}. If the connection cannot
     * act for {@code caller}, it buffers nothing and returns {@code WITHOUT_KEY}. If the connection's caller changes, a
     * notice of that precedes the request.
     */
    private Attempt send(List<byte[]> words, boolean isPacked) {
        if (!connection.canActFor(caller)) {
            return WITHOUT_KEY;
        }
        if (connection.actFor(caller)) {
            sent++;
        }
        // Many connections may send the same cached script, and no budget would count their copies.
        connection.sendImmutable(isPacked ? StoreWords.packed(words) : words);
        sent++;
        return new RemoteAttempt(sent, isPacked);
    }

    /**
     * Waits for the next reply; returns null after the deadline, or when the connection is broken. A change of the
     * leader during the wait counts as a break, and so does a silence that {@code checkSilence} rejects. The deadline
     * is extended by {@code waitedNs}. After a timeout, a call with the same deadline returns null at once.
     */
    private KvReply receive(long deadlineNs) {
        while (!broken && !(silent && silentUntilNs == deadlineNs)) {
            try {
                final long pollByNs = System.nanoTime() + Upstreams.POLL_NS;
                final KvReply reply = connection.receive(Math.min(pollByNs, deadlineNs + waitedNs));
                received++;
                return reply;
            } catch (SocketTimeoutException e) {
                if (System.nanoTime() >= deadlineNs + waitedNs) {
                    silent = true;
                    silentUntilNs = deadlineNs;
                    return null;
                }
                broken = !stillLeads.getAsBoolean();
                checkSilence();
            } catch (IOException e) {
                breakOff(e);
            }
        }
        return null;
    }

    /** Once the round is overdue, breaks the route if nothing has arrived, or else starts keepalive probes. */
    private void checkSilence() {
        try {
            upstream.checkSilence(upstreams.clock.nowNs());
        } catch (IOException e) {
            breakOff(e);
        }
    }

    /** Records that the connection is broken, and warns if the failure shows that it had died silently. */
    private void breakOff(IOException failure) {
        broken = true;
        breakCause = " (" + failure.getMessage() + ")";
        if (!lacksRoom && upstream.provesDeadConnection(upstreams.clock.nowNs())) {
            upstreams.fellSilent(leader, address, failure);
        }
    }

    /**
     * Classifies a reply. Values, errors of the command and errors of its session are answers, UNKNOWN is a lost
     * answer, and the other errors are refusals. Only NOTLEADER, OVERLOADED and UNAVAILABLE are marked for a retry. The
     * failure {@code Effects.OUTDATED} is never marked for one.
     */
    private static Result resultOf(KvReply reply) {
        if (!(reply instanceof KvReply.Failure failure)) {
            return new Result.Answered(reply);
        }
        return switch (failure.code()) {
            case ERR, STALE, SEQUENCE, SESSIONEXPIRED, NOPROTO, EXECABORT, WRONGTYPE, VERBATIM ->
                new Result.Answered(reply);
            case NOTLEADER, OVERLOADED, UNAVAILABLE -> new Result.Refused(failure, !failure.equals(Effects.OUTDATED));
            case TOOLARGE, DISKFULL, OOM, NOAUTH, NOPERM, WRONGPASS -> new Result.Refused(failure, false);
            case UNKNOWN -> new Result.Lost(failure.message());
        };
    }

    private final class RemoteAttempt implements Attempt {
        /** The number of this attempt's request within the round, counted from 1. */
        private final long position;
        private final boolean isPacked;

        RemoteAttempt(long position, boolean isPacked) {
            this.isPacked = isPacked;
            this.position = position;
        }

        /** Returns false, since a refusal by the leader shows only in {@code await}. */
        @Override
        public boolean isRefused() {
            return false;
        }

        /**
         * Waits for this attempt's reply, and discards unread earlier ones. So the answer is lost if it was consumed
         * before, as well as after the deadline or a break.
         */
        @Override
        public Result await(long deadlineNs) {
            if (received >= position) {
                return new Result.Lost("a later answer was awaited first");
            }
            unpacks = isPacked;
            KvReply reply = null;
            do { // the replies to attempts that nobody waited for come first
                reply = receive(deadlineNs);
            } while (reply != null && received < position);
            return reply == null ? new Result.Lost("the leader at " + address + " did not answer" + breakCause)
                : resultOf(isPacked ? PackedReply.unpack(reply) : reply);
        }
    }
}
