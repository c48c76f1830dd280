package io.balsa.kv.server.connection;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.AccessRequest;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.Memory;
import io.balsa.kv.resp.NodeRequest;
import io.balsa.kv.resp.ProtocolException;
import io.balsa.kv.resp.Request;
import io.balsa.kv.resp.Request.Control;
import io.balsa.kv.resp.RequestParser;
import io.balsa.kv.resp.RequestReader;
import io.balsa.kv.resp.RespWriter;
import io.balsa.kv.resp.StoreWords;
import io.balsa.kv.server.access.Permissions;
import io.balsa.kv.server.net.ClientSocket;
import io.balsa.kv.server.net.SocketLoop;
import io.balsa.kv.server.pipeline.ScriptSupply;
import io.balsa.kv.server.pubsub.Subscriber;
import io.balsa.kv.server.route.ExpectedReplies;
import io.balsa.kv.server.route.ReplyRoom;
import io.balsa.kv.server.route.Slot;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.KvView;
import io.balsa.kv.store.PackedReply;

/**
 * Parses a connection's requests into a batch of {@linkplain Slot slots}, holds them until they are answered, and
 * writes their replies in order. The class is not thread-safe.
 */
final class RequestBatch {
    private static final int MAX_REQUESTS = 1_024;
    /** The heap overhead of one unanswered request, in addition to its own bytes. */
    private static final int REQUEST_BYTES = 400;

    /** The requests of the batch in order, except {@link #last}. */
    final List<Slot> slots = new ArrayList<>();
    private final ClientSocket socket;
    private final SocketLoop loop;
    private final Shared shared;
    private final Conversation conversation;
    private final Permissions permissions;
    private final RespWriter writer;
    private final Subscriber subscriber;
    private final ReplyRoom room;
    private final ExpectedReplies expected = new ExpectedReplies();
    private final BatchWork work = new BatchWork();
    private final RequestReader requests;
    private final OpenTransaction transaction;
    /** The raw requests of the batch, whose memory stays reserved until they are answered. */
    private final List<RequestReader.RawRequest> held = new ArrayList<>();
    /** The positions of the requests whose replies {@code CLIENT REPLY} has turned off. */
    private final BitSet suppressedReplies = new BitSet();
    /** The positions of {@code BALSA.AGE} requests, whose answer is known only after the read before them. */
    private final BitSet ages = new BitSet();
    /** A request that was read but has to begin the next batch, or null. */
    private RequestReader.RawRequest deferred;
    /** A request that may block, and so ends the batch and is answered after all slots; or null. */
    private Request last;
    /** The protocol error that follows the requests of this batch, or null. */
    private ProtocolException broken;
    /** Whether {@code Slot.takesTime} holds for some slot, as it does for a range read. */
    private boolean hasSlowSlot;
    private boolean becomesDirect;
    /** Whether a node passes on the requests of several clients over this connection. */
    private boolean isShared;
    private boolean quit;
    /** Whether the socket may have more input. */
    private boolean readable;
    /** Whether {@link #collect} stopped for lack of input, rather than at the end of a batch. */
    private boolean collectedAll;

    RequestBatch(ClientSocket socket, SocketLoop loop, Shared shared, Conversation conversation,
                 Permissions permissions, RespWriter writer, Subscriber subscriber, Memory memory,
                 ReplyRoom room) {
        this.room = room;
        this.subscriber = subscriber;
        this.socket = socket;
        this.loop = loop;
        this.shared = shared;
        this.conversation = conversation;
        this.permissions = permissions;
        this.writer = writer;
        this.requests = new RequestReader(memory);
        this.transaction = new OpenTransaction(memory, shared.router()::hasScript);
    }

    /** Records that the socket has input, so that {@link #collect} reads it. */
    void onReadable() {
        readable = true;
    }

    /** Returns the blocking request that ends this batch, or null if there is none. */
    Request last() {
        return last;
    }

    /** Returns the protocol error that ended this batch, or null. */
    ProtocolException broken() {
        return broken;
    }

    /** Tells whether the batch has nothing to answer. */
    boolean isEmpty() {
        return slots.isEmpty() && last == null && broken == null;
    }

    /**
     * Tells whether the batch must leave the loop's thread, since it has a slow slot, a request that may block, a
     * protocol error or a lost script.
     */
    boolean takesTime() {
        return last != null || broken != null || hasSlowSlot || hasLostScript();
    }

    /** Tells whether the connection must end after this batch; see {@link OpenTransaction#hasLostScript}. */
    boolean hasLostScript() {
        return transaction.hasLostScript();
    }

    /** Tells whether the client has sent QUIT or closed its side of the connection. */
    boolean endsConnection() {
        return quit;
    }

    /** Tells whether the client has sent {@code BALSA.DIRECT}, after which no request is forwarded to the leader. */
    boolean becomesDirect() {
        return becomesDirect;
    }

    /** Tells whether input may remain after this batch, so that the next batch must not wait for the selector. */
    boolean hasMoreInput() {
        return !collectedAll || (socket.hasReadAhead() && !socket.isStopping());
    }

    /**
     * Reads and parses the available requests, up to the limits of a batch. Runs on the loop's thread. Requests about
     * the connection take effect here. Reads that precede a write of the batch are changed to go through the log, so
     * that they cannot see that write. A request is deferred to the next batch if the expected replies fill this one,
     * if it needs another read consistency, or if {@code work} is full and {@code isLook} is false for it. A client
     * that has yet to authenticate may send only small requests, and each read of its socket uses up half of the byte
     * limit of the batch.
     */
    void collect() throws IOException {
        final int batchBytes = shared.batchBytes().getAsInt();
        long bytes = 0;
        int lastWrite = -1;
        boolean more = true;
        collectedAll = false;
        expected.clear();
        conversation.reads().beginBatch();
        final boolean isStranger = permissions.isStranger(shared.machine().users());
        requests.restrict(isStranger);
        while (more && slots.size() < MAX_REQUESTS && bytes < batchBytes) {
            final RequestReader.RawRequest raw = next();
            if (broken != null) {
                more = false; // the requests before the error are answered first
            } else if (raw != null) {
                final Request request = admit(raw);
                if (!isLook(request)) { // a write sends the reads before it through the log
                    bytes += judgeNewSlots();
                }
                if (bytes >= batchBytes || (work.isFull() && !isLook(request))
                    || !conversation.reads().admit(request)) {
                    deferred = raw;
                    break;
                }
                held.add(raw);
                bytes += raw.bytes() + REQUEST_BYTES;
                more = take(request, raw.words());
                hasSlowSlot |= !slots.isEmpty() && slots.getLast().takesTime();
                final Call call = slots.isEmpty() ? null : slots.getLast().call;
                if (call != null && !(call instanceof Call.Look)) {
                    lastWrite = slots.size() - 1;
                    bytes += judgeNewSlots();
                }
                more &= call == null || !slots.getLast().endsBatch();
            } else if ((readable || socket.hasReadAhead()) && !socket.isStopping()) {
                read();
                bytes += isStranger ? batchBytes / 2 : 0; // endless blank lines must not keep the loop
            } else {
                collectedAll = true;
                more = false;
            }
        }
        work.clear();
        // A view taken when its turn comes may show a write that comes later in this batch: such a read goes through
        // the log, in order.
        for (int i = 0; i < lastWrite; i++) {
            slots.set(i, slots.get(i).logged());
        }
    }

    /** Judges the work of the slots that were added since the last call, and returns the bytes of their replies. */
    private long judgeNewSlots() {
        final KvView view = shared.machine().view();
        final long bytes = expected.count(slots, view); // first, since it overwrites the slots' estimates
        return bytes + work.judge(slots, view);
    }

    /** Tells whether {@code request} is a read that bypasses the log. */
    private static boolean isLook(Request request) {
        return request instanceof Request.Plain(Call.Look look);
    }

    /** Parses {@code raw}. Returns a refusal in its place if the user's rights or a subscription forbid the request. */
    private Request admit(RequestReader.RawRequest raw) {
        final Request request = permissions.admit(shared.machine().users(), RequestParser.parse(raw), raw.words());
        return subscriber.isSubscribed() && conversation.profile().protocol == 2
            ? Subscriber.restrict(request, raw.words()) : request;
    }

    /**
     * Returns the deferred or next complete request. Returns null if there is none, or after setting {@code broken}.
     */
    private RequestReader.RawRequest next() {
        final RequestReader.RawRequest first = deferred;
        deferred = null;
        try {
            return first != null ? first : requests.next();
        } catch (ProtocolException e) {
            broken = e;
            return null;
        }
    }

    /**
     * Reads the socket once and feeds the parser. The end of input sets {@code quit}, and a protocol error
     * {@code broken}.
     */
    private void read() throws IOException {
        final byte[] buffer = loop.buffer();
        final int length;
        try {
            length = socket.read(buffer);
        } catch (ProtocolException e) {
            broken = e;
            return;
        }
        readable = length == buffer.length; // a short read has emptied the socket
        if (length < 0) {
            quit = true;
        } else {
            requests.feed(buffer, length);
        }
    }

    /**
     * Passes {@code request} through {@code transaction}, and adds the result to the batch. Returns false if it ends
     * the batch. A new slot without a conversion of its reply gets one: packing into one bulk string if {@code words}
     * ask for that, or else the transaction's, if any.
     */
    private boolean take(Request request, List<byte[]> words) {
        final OpenTransaction.Taken taken = transaction.take(request, words);
        final int position = slots.size();
        final boolean more = take(taken.request());
        if (position < slots.size() && slots.get(position).shown == null) {
            slots.get(position).shownAs(StoreWords.isPacked(words) ? PackedReply::pack : taken.shown());
        }
        return more && !hasLostScript();
    }

    /**
     * Adds {@code request}, with its answer if {@code conversation} has one. Returns false if it ends the batch. RESET
     * also cancels the subscriptions, logs the client out and ends the batch.
     */
    private boolean take(Request request) {
        final Optional<KvReply> answer = conversation.take(request);
        if (!conversation.isAnswered()) {
            suppressedReplies.set(slots.size());
        }
        if (answer.isPresent()) {
            slots.add(Slot.answered(answer.get()));
            if (request instanceof Request.OfConnection.Reset) {
                subscriber.cancelAll();
                permissions.logIn(Caller.ANONYMOUS);
                return false; // a batch has one caller
            }
            return true;
        }
        return accept(request);
    }

    /**
     * Adds {@code request} as a slot or as {@link #last}. Returns false if it ends the batch, as do a {@code last}
     * request, KEYS, SCAN, {@code BALSA.AS} and most controls. Blocking pops and blocking reads become {@code last}, as
     * do requests about snapshots, the group, the node and, except for {@code BALSA.AS}, access. {@code BALSA.AS}
     * changes the caller at once. Requests about transactions or the connection's settings must have been handled
     * before.
     */
    private boolean accept(Request request) {
        switch (request) {
            case Request.Immediate immediate -> slots.add(Slot.answered(immediate.reply()));
            case Request.InSession inSession -> {
                final boolean needsText = inSession.ifCached() && shared.router().lacksScriptOf(inSession.command());
                slots.add(needsText ? Slot.answered(ScriptSupply.TEXT_NEEDED)
                    : Slot.inSession(inSession).setShared(isShared));
            }
            case Request.Plain plain when BlockingPop.waits(plain.call()) || BlockingRead.waits(plain.call()) -> {
                last = plain;
                return false;
            }
            case Request.Plain plain -> slots.add(shared.node().channels().counting(Slot.of(plain.call())));
            case Request.Keys keys -> {
                slots.add(KeyWalks.keys(keys.pattern(), shared.router().levels()));
                return false;
            }
            case Request.Scan scan -> {
                slots.add(KeyWalks.scan(scan, shared.cursors()));
                return false;
            }
            case Request.OfTransaction step -> throw new IllegalStateException(step + " was not taken");
            case Request.OfSnapshots asked -> {
                last = asked;
                return false;
            }
            case Request.OfGroup asked -> {
                last = asked;
                return false;
            }
            case AccessRequest.ActAs(Caller client) -> {
                permissions.actAs(client);
                slots.add(Slot.answered(KvReply.Ok.OK));
                return false;
            }
            case NodeRequest asked -> {
                last = asked;
                return false;
            }
            case AccessRequest asked -> {
                last = asked;
                return false;
            }
            case Control control -> {
                return accept(control);
            }
            case Request.OfConnection about -> throw new IllegalStateException(about + " was not answered");
        }
        return true;
    }

    /**
     * Applies {@code control} and adds its slot, or makes STATUS or NODES the {@code last} request. Returns false if it
     * ends the batch, as all but AGE and SHARED do.
     */
    private boolean accept(Control control) {
        switch (control) {
            case STATUS, NODES -> last = control;
            case CLUSTER -> slots.add(Slot.answered(new KvReply.Int(shared.replica().clusterId())));
            case AGE -> {
                ages.set(slots.size());
                slots.add(Slot.answered(KvReply.Ok.OK));
                return true;
            }
            case DIRECT, DIRECT_LEVEL -> {
                becomesDirect = true;
                permissions.noteDirectMode();
                slots.add(Slot.answered(control == Control.DIRECT ? KvReply.Ok.OK
                    : shared.access().keyedPort().levelReply(shared.replica().leadership().level())));
            }
            case SHARED -> {
                isShared = true;
                slots.add(Slot.answered(KvReply.Ok.OK));
                return true;
            }
            case QUIT -> {
                quit = true;
                slots.add(Slot.answered(KvReply.Ok.OK));
            }
        }
        return false;
    }

    /**
     * Tells whether the reply to {@link #last} is to be sent, which {@code CLIENT REPLY} may have turned off.
     * Subscribing and unsubscribing are always answered.
     */
    boolean isLastAnswered() {
        return !suppressedReplies.get(slots.size()) || last instanceof NodeRequest.Subscribe
            || last instanceof NodeRequest.Unsubscribe;
    }

    /**
     * Writes {@code reply} as the answer of the slot at {@code position}, and reports it to
     * {@code conversation.reads()}. Returns false if the socket is congested afterwards. The slot's {@code shown}
     * transforms the reply first, and {@code BALSA.AGE} gets the age of the last read instead. Nothing is written if
     * {@code CLIENT REPLY} has turned that reply off. Off the loop's thread, it flushes the writer after a slot that
     * runs at the leader, such as a script. The reply is charged to {@code room}, and stays charged if the socket is
     * congested.
     */
    boolean answer(int position, KvReply reply) throws IOException {
        final Slot slot = slots.get(position);
        conversation.reads().answered(slot.call, reply);
        final KvReply shown = slot.shown == null ? reply : slot.shown.apply(reply);
        if (reply instanceof KvReply.Failure || slot.shown != null) {
            noteRefusals(position, shown instanceof KvReply.Bulk ? reply : shown); // a packed reply hides its errors
        }
        if (!suppressedReplies.get(position)) {
            room.cover(slot.shown == null ? reply.keptBytes() : Math.max(reply.keptBytes(), shown.keptBytes()));
            writer.reply(ages.get(position) ? conversation.reads().lastAge() : shown);
        }
        if (slot.runsAtLeader() && !loop.isCurrentThread()) {
            writer.flush(); // the next script may take seconds, and a forwarding node gives up on silence
        }
        if (socket.isCongested()) {
            return false; // the socket keeps a copy
        }
        room.written();
        return true;
    }

    /** Passes the errors in the reply to a held request to {@link SizeRefusals}, also those within that of EXEC. */
    private void noteRefusals(int position, KvReply reply) {
        if (reply instanceof KvReply.Failure failure) {
            shared.sizeRefusals().note(failure, held.get(position).words(), socket, shared.clock().nowNs());
        } else if (reply instanceof KvReply.Many(KvReply.Shape shape, List<KvReply> parts)
            && shape == KvReply.Shape.ARRAY) {
            for (int i = 0; i < parts.size(); i++) {
                if (parts.get(i) instanceof KvReply.Failure failure) {
                    noteRefusals(position, failure);
                }
            }
        }
    }

    /** Passes an error that answers {@link #last} to {@link SizeRefusals}. */
    void noteRefusalOfLast(KvReply.Failure failure) {
        noteRefusals(held.size() - 1, failure);
    }

    /**
     * Releases the memory of the answered requests before {@link #last}, which may block for long. Placeholders replace
     * their slots, so that {@code slots} keeps its size.
     */
    void keepOnlyLast() {
        slots.replaceAll(slot -> Slot.answered(KvReply.Ok.OK));
        transaction.answered();
        final RequestReader.RawRequest own = held.removeLast();
        releaseHeld();
        held.add(own);
    }

    /**
     * Empties the batch and releases its memory, once all its requests are answered. A deferred request and a protocol
     * error are kept.
     */
    void clear() {
        slots.clear();
        room.written();
        hasSlowSlot = false;
        suppressedReplies.clear();
        ages.clear();
        last = null;
        permissions.answered();
        transaction.answered();
        releaseHeld();
    }

    /** Adds the held requests to the node's request count, and releases their memory. */
    private void releaseHeld() {
        shared.node().requests().add(held.size());
        held.forEach(requests::release);
        held.clear();
    }

    /** Releases all memory when the connection ends, including that of incomplete requests. */
    void close() {
        slots.clear(); // replies that are still to come must not pile up here
        if (deferred != null) {
            held.add(deferred);
        }
        releaseHeld();
        transaction.close();
        requests.close();
    }
}
