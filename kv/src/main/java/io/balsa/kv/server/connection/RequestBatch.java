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
import io.balsa.kv.server.pubsub.Subscriber;
import io.balsa.kv.server.route.ExpectedReplies;
import io.balsa.kv.server.route.ReplyRoom;
import io.balsa.kv.server.route.Slot;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.PackedReply;

/**
 * What a connection has read and not answered yet: some requests in their order, and what their answers look like. Not
 * for several threads.
 */
final class RequestBatch {
    private static final int MAX_REQUESTS = 1_024;
    /** What a request takes beside its bytes until it is answered. */
    private static final int REQUEST_BYTES = 400;

    /** All but the {@link #last} one. */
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
    private final RequestReader requests;
    private final OpenTransaction transaction;
    private final List<RequestReader.RawRequest> held = new ArrayList<>();
    /** By position: requests whose answers the client does not read. */
    private final BitSet unanswered = new BitSet();
    /** By position: questions for the age of the read before them, which is known when their turn comes. */
    private final BitSet ages = new BitSet();
    /** Was read, and begins the next batch. Or null. */
    private RequestReader.RawRequest deferred;
    /** Asked last, and answered after everything else: it may have to wait. Or null. */
    private Request last;
    /** Follows these requests and cannot be understood. Or null. */
    private ProtocolException broken;
    private boolean hasSlowSlot;
    private boolean becomesDirect;
    /** Whether a node passes on the requests of several clients over this connection. */
    private boolean isShared;
    private boolean quit;
    /** Whether the socket may hold something, and whether all that was read is here or was answered. */
    private boolean readable;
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
        this.transaction = new OpenTransaction(memory);
    }

    /** The socket has something to read. */
    void onReadable() {
        readable = true;
    }

    Request last() {
        return last;
    }

    ProtocolException broken() {
        return broken;
    }

    /** Whether nothing is to be answered. */
    boolean isEmpty() {
        return slots.isEmpty() && last == null && broken == null;
    }

    /** Whether some of it takes long, or may have to wait. */
    boolean takesTime() {
        return last != null || broken != null || hasSlowSlot;
    }

    /** Whether the client wants no more of this connection. */
    boolean endsConnection() {
        return quit;
    }

    /** Whether later requests are not to be passed on. */
    boolean becomesDirect() {
        return becomesDirect;
    }

    /** Whether more was read that is not here. */
    boolean hasMoreInput() {
        return !collectedAll || socket.hasReadAhead();
    }

    /** Takes all that is there, within bounds. On the loop's thread. */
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
                more = false; // everything before it is answered first
            } else if (raw != null) {
                final Request request = admit(raw);
                if (!isLook(request)) { // it may send the looks before it through the log
                    bytes += expected.count(slots, shared.machine().view());
                }
                if (bytes >= batchBytes || (hasSlowSlot && !isLook(request)) || !conversation.reads().admit(request)) {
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
                    bytes += expected.count(slots, shared.machine().view());
                }
            } else if (readable || socket.hasReadAhead()) {
                read();
                bytes += isStranger ? batchBytes / 2 : 0; // endless blank lines must not keep the loop
            } else {
                collectedAll = true;
                more = false;
            }
        }
        // A view taken when its turn comes may show a write that comes later in this batch: such a read goes through
        // the log, in order.
        for (int i = 0; i < lastWrite; i++) {
            slots.set(i, slots.get(i).logged());
        }
    }

    /** Only looks follow a slow one: a write would send it through the log, to every member. */
    private static boolean isLook(Request request) {
        return request instanceof Request.Plain(Call.Look look);
    }

    private Request admit(RequestReader.RawRequest raw) {
        final Request request = permissions.admit(shared.machine().users(), RequestParser.parse(raw), raw.words());
        return subscriber.isSubscribed() && conversation.profile().protocol == 2
            ? Subscriber.restrict(request, raw.words()) : request;
    }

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

    private void read() throws IOException {
        final byte[] buffer = loop.buffer();
        final int length;
        try {
            length = socket.read(buffer);
        } catch (ProtocolException e) {
            broken = e;
            return;
        }
        readable = length == buffer.length; // else that was all for now
        if (length < 0) {
            quit = true;
        } else {
            requests.feed(buffer, length);
        }
    }

    /** @return false when the batch ends with this request */
    private boolean take(Request request, List<byte[]> words) {
        final OpenTransaction.Taken taken = transaction.take(request, words);
        final int position = slots.size();
        final boolean more = take(taken.request());
        if (position < slots.size() && slots.get(position).shown == null) {
            slots.get(position).shownAs(StoreWords.isPacked(words) ? PackedReply::pack : taken.shown());
        }
        return more;
    }

    private boolean take(Request request) {
        final Optional<KvReply> answer = conversation.take(request);
        if (!conversation.isAnswered()) {
            unanswered.set(slots.size());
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

    /** @return false when the batch ends with this request */
    private boolean accept(Request request) {
        switch (request) {
            case Request.Immediate immediate -> slots.add(Slot.answered(immediate.reply()));
            case Request.InSession inSession -> {
                slots.add(Slot.inSession(inSession).setShared(isShared));
                return !slots.getLast().endsBatch();
            }
            case Request.Plain plain when BlockingPop.waits(plain.call()) || BlockingRead.waits(plain.call()) -> {
                last = plain;
                return false;
            }
            case Request.Plain plain -> {
                slots.add(shared.node().channels().counting(Slot.of(plain.call())));
                return !slots.getLast().endsBatch();
            }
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

    private boolean accept(Control control) {
        switch (control) {
            case STATUS, NODES -> last = control;
            case AGE -> {
                ages.set(slots.size());
                slots.add(Slot.answered(KvReply.Ok.OK));
                return true;
            }
            case DIRECT -> {
                becomesDirect = true;
                permissions.direct();
                slots.add(Slot.answered(KvReply.Ok.OK));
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

    /** Whether the client reads an answer to the {@link #last} request. */
    boolean isLastAnswered() {
        return !unanswered.get(slots.size()) || last instanceof NodeRequest.Subscribe
            || last instanceof NodeRequest.Unsubscribe;
    }

    /** Writes the answer to a request. @return false when the client must take something before there is more */
    boolean answer(int position, KvReply reply) throws IOException {
        final Slot slot = slots.get(position);
        conversation.reads().answered(slot.call, reply);
        final KvReply shown = slot.shown == null ? reply : slot.shown.apply(reply);
        if (!unanswered.get(position)) {
            room.cover(slot.shown == null ? reply.keptBytes() : Math.max(reply.keptBytes(), shown.keptBytes()));
            writer.reply(ages.get(position) ? conversation.reads().lastAge() : shown);
        }
        if (slot.runsAtLeader() && !loop.isCurrentThread()) {
            writer.flush(); // the next script may take seconds, and a node that passed both on gives up in silence
        }
        if (socket.isCongested()) {
            return false; // the socket keeps a copy
        }
        room.written();
        return true;
    }

    /** Lets go of all requests before the {@link #last} one, which are answered. */
    void keepOnlyLast() {
        slots.replaceAll(slot -> Slot.answered(KvReply.Ok.OK));
        transaction.answered();
        final RequestReader.RawRequest own = held.removeLast();
        releaseHeld();
        held.add(own);
    }

    /** All is answered: lets go of it. */
    void clear() {
        slots.clear();
        room.written();
        hasSlowSlot = false;
        unanswered.clear();
        ages.clear();
        last = null;
        permissions.answered();
        transaction.answered();
        releaseHeld();
    }

    private void releaseHeld() {
        shared.node().requests().add(held.size());
        held.forEach(requests::release);
        held.clear();
    }

    /** Nothing more will be read. */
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
