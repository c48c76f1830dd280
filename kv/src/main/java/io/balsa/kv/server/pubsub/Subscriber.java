package io.balsa.kv.server.pubsub;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.kv.command.CommandTable;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.NodeRequest;
import io.balsa.kv.resp.Request;
import io.balsa.kv.resp.RequestParser;
import io.balsa.kv.resp.RespWriter;
import io.balsa.kv.server.access.Permissions;
import io.balsa.kv.server.pubsub.Channels.Message;
import io.balsa.kv.server.pubsub.Channels.Subscription;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Right;
import io.balsa.kv.store.Users;

/**
 * Keeps the subscriptions of one connection and the messages that wait for it. Only the thread that has the connection
 * changes subscriptions and writes, and it writes messages between replies. A subscriber never misses a message
 * unnoticed: its connection is closed instead.
 */
public final class Subscriber implements Channels.Receiver {
    /** As the index of a subscription, keeps all messages of the log from it. */
    public static final long EVENTS_ONLY = Long.MAX_VALUE;
    /** A socket loop writes this much for one subscriber in a turn. It would have to copy a longer message. */
    private static final int TURN_BYTES = 32 << 10;
    private static final byte[] MESSAGE = bytes("message");
    private static final byte[] PATTERN_MESSAGE = bytes("pmessage");

    private record Delivery(Subscription subscription, Message message) {
    }

    private final Channels channels;
    private final Permissions permissions;
    private final Runnable wake;
    private final Runnable evict;
    private final Map<String, Subscription> ofChannels = new ConcurrentHashMap<>();
    private final Map<String, Subscription> ofPatterns = new ConcurrentHashMap<>();
    private final AtomicInteger ofLog = new AtomicInteger();
    private final Queue<Delivery> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong backlogBytes = new AtomicLong();
    private volatile boolean ended;

    /** Calls {@code wake} when a message waits and {@code evict} to close the connection, both on any thread. */
    public Subscriber(Channels channels, Permissions permissions, Runnable wake, Runnable evict) {
        this.channels = channels;
        this.permissions = permissions;
        this.wake = wake;
        this.evict = evict;
    }

    /** Returns what becomes of a subscriber's request in RESP2, where a reply could be taken for a message. */
    public static Request restrict(Request request, List<byte[]> words) {
        if (request instanceof Request.Immediate(KvReply.Failure refusal)) {
            return request; // a request that was too large may have no words
        }
        final String name = CommandTable.name(words.getFirst());
        if (RequestParser.isForSubscribers(name)) {
            return request;
        }
        return new Request.Immediate(name.equals("PING")
            ? new KvReply.Values(List.of(bytes("pong"), words.size() > 1 ? words.get(1) : new byte[0]))
            : KvReply.Failure.error("Can't execute '" + name.toLowerCase(Locale.ROOT)
                + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"));
    }

    @Override
    public boolean isSubscribed() {
        return !ofChannels.isEmpty() || !ofPatterns.isEmpty();
    }

    @Override
    public boolean readsLog() {
        return ofLog.get() > 0;
    }

    public int count(boolean patterns) {
        return table(patterns).size();
    }

    @Override
    public long backlogBytes() {
        return backlogBytes.get();
    }

    public void subscribe(NodeRequest.Subscribe request, long afterIndex, RespWriter writer) throws IOException {
        final Map<String, Subscription> table = table(request.patterns());
        final Map<String, Subscription> added = new HashMap<>();
        request.names().stream().filter(name -> !table.containsKey(name))
            .forEach(name -> added.put(name, new Subscription(this, request.patterns(), name, afterIndex)));
        final int logReaders = afterIndex == EVENTS_ONLY ? 0 : added.size();
        ofLog.addAndGet(logReaders); // first: the right is checked by this as soon as a message can come
        if (!channels.add(List.copyOf(added.values()))) {
            ofLog.addAndGet(-logReaders);
            writer.reply(new KvReply.Failure(KvReply.Code.OVERLOADED,
                "this node has too many subscriptions; not executed. Unsubscribe, or use another node"));
            return;
        }
        int total = total();
        table.putAll(added);
        for (final String name : request.names()) {
            total += added.remove(name) == null ? 0 : 1;
            confirm(writer, request.patterns() ? "psubscribe" : "subscribe", bytes(name), total);
        }
    }

    /** Writes the messages that came before, then the confirmations. May wait. */
    public void unsubscribe(NodeRequest.Unsubscribe request, RespWriter writer) throws IOException {
        channels.awaitDispatch();
        writeAll(writer);
        final String kind = request.patterns() ? "punsubscribe" : "unsubscribe";
        final Map<String, Subscription> table = table(request.patterns());
        final List<String> names = request.names().isEmpty() ? List.copyOf(table.keySet()) : request.names();
        if (names.isEmpty()) {
            confirm(writer, kind, null, total());
        }
        for (final String name : names) {
            Optional.ofNullable(table.get(name)).ifPresent(this::cancel);
            confirm(writer, kind, bytes(name), total());
        }
    }

    private static void confirm(RespWriter writer, String kind, byte[] name, int total) throws IOException {
        writer.push(3);
        writer.bulk(bytes(kind));
        writer.bulk(name);
        writer.reply(new KvReply.Int(total));
    }

    /** Ends all subscriptions without confirming it. */
    public void cancelAll() {
        ofChannels.values().forEach(this::cancel);
        ofPatterns.values().forEach(this::cancel);
    }

    private void cancel(Subscription subscription) {
        table(subscription.isPattern()).remove(subscription.name());
        channels.remove(subscription);
        ofLog.addAndGet(subscription.afterIndex() == EVENTS_ONLY ? 0 : -1);
    }

    @Override
    public boolean checkRights(Users users) {
        final Caller caller = permissions.caller(); // first: RESET cancels the subscriptions before it logs out
        final boolean lacksRight =
            readsLog() ? !users.allows(caller, Right.READ) : isSubscribed() && !users.knows(caller);
        if (lacksRight || (permissions.lacksCredential(users) && isSubscribed())) {
            end();
        }
        return !ended;
    }

    @Override
    public void offer(Subscription subscription, Message message) {
        backlogBytes.addAndGet(message.bytes());
        queue.add(new Delivery(subscription, message));
        if (ended) {
            dropAll();
        } else {
            wake.run();
        }
    }

    public boolean hasMessages() {
        return !queue.isEmpty();
    }

    /** Writes some messages on a socket loop. Returns false when the next one needs {@link #writeAll}. */
    public boolean writeSome(RespWriter writer) throws IOException {
        return write(writer, TURN_BYTES) <= TURN_BYTES;
    }

    /** Writes the messages that wait now. May wait. */
    public void writeAll(RespWriter writer) throws IOException {
        write(writer, backlogBytes.get());
    }

    /** Returns the size of the first message that did not fit, or 0. */
    private int write(RespWriter writer, long atMostBytes) throws IOException {
        long left = atMostBytes;
        for (Delivery next = queue.peek(); next != null && !ended; next = queue.peek()) {
            left -= next.message.bytes();
            if (left < 0) {
                return next.message.bytes();
            }
            final Subscription wanted = next.subscription;
            if (table(wanted.isPattern()).get(wanted.name()) == wanted) {
                writer.push(wanted.isPattern() ? 4 : 3);
                writer.bulk(wanted.isPattern() ? PATTERN_MESSAGE : MESSAGE);
                if (wanted.isPattern()) {
                    writer.bulk(bytes(wanted.name()));
                }
                writer.bulk(next.message.channel());
                writer.bulk(next.message.body());
            }
            dropFirst(); // only now: a message counts while a slow client takes it
        }
        return 0;
    }

    @Override
    public void end() {
        ended = true;
        dropAll();
        evict.run();
    }

    /** Lets go of everything, after the connection has ended. */
    public void close() {
        ended = true;
        cancelAll();
        dropAll();
    }

    private void dropAll() {
        while (hasMessages()) {
            dropFirst();
        }
    }

    private void dropFirst() {
        final Delivery first = queue.poll();
        if (first != null) {
            backlogBytes.addAndGet(-first.message.bytes());
            channels.delivered(first.message);
        }
    }

    private int total() {
        return ofChannels.size() + ofPatterns.size();
    }

    private Map<String, Subscription> table(boolean patterns) {
        return patterns ? ofPatterns : ofChannels;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }
}
