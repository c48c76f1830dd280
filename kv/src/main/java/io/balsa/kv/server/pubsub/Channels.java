package io.balsa.kv.server.pubsub;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.command.Glob;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.NodeRequest;
import io.balsa.kv.resp.ReadBudget;
import io.balsa.kv.server.net.RareWarning;
import io.balsa.kv.server.route.ReplyRoom;
import io.balsa.kv.server.route.Slot;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.StoreListener;
import io.balsa.kv.store.Users;

/**
 * Hands published messages to the subscribers at this node, in the order of the log. Matching and fan-out have a thread
 * of their own, so that applying never waits for them. Names hold one character for each byte. For any thread.
 */
public final class Channels implements StoreListener {
    /** What a message or a subscription takes beside its bytes, about. */
    private static final int OVERHEAD_BYTES = 256;
    /** What a message takes in the queue of one subscriber, about. */
    private static final int DELIVERY_BYTES = 48;
    /** A socket loop matches a channel against the patterns only within this many steps. */
    private static final long LOOP_STEPS = 1 << 20;
    private static final long EVENT_INDEX = -1;
    private static final long THREAD_IDLE_SECONDS = 60;
    private static final long BURST_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Queues the messages of one connection. For any thread. */
    interface Receiver {
        boolean isSubscribed();

        /** Tells whether it wants more than the events of Sentinel. */
        boolean readsLog();

        long backlogBytes();

        /** Tells whether the client may still have its subscriptions, and closes the connection otherwise. */
        boolean checkRights(Users users);

        void offer(Subscription subscription, Message message);

        /** Drops the messages and has the connection closed. */
        void end();
    }

    /** Asks for the messages of a channel or pattern that stand in the log after an index. */
    record Subscription(Receiver subscriber, boolean isPattern, String name, long afterIndex) {
    }

    /** Holds a message, and counts the queues that share it. */
    record Message(long index, byte[] channel, byte[] body, AtomicInteger holders) {
        int bytes() {
            return OVERHEAD_BYTES + channel.length + body.length;
        }
    }

    private final Map<String, Set<Subscription>> byChannel = new ConcurrentHashMap<>();
    private final Map<String, Set<Subscription>> byPattern = new ConcurrentHashMap<>();
    private final Set<Receiver> subscribers = ConcurrentHashMap.newKeySet();
    private final Executor dispatcher = new ThreadPoolExecutor(0, 1, THREAD_IDLE_SECONDS, TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(), Thread.ofVirtual().name("resp-channels").factory());
    private final RareWarning ends = new RareWarning();
    private final Supplier<Users> users;
    private final long backlogLimit;
    private final ReadBudget names;
    private final ReadBudget undispatched;
    private final AtomicBoolean overrun = new AtomicBoolean();
    /** Bytes in the queues of all subscribers; a message that several share counts once. */
    private final AtomicLong backlog = new AtomicLong();

    /** Keeps {@code limit} bytes for the subscribers' queues, as many before those, and as many of subscriptions. */
    public Channels(Supplier<Users> users, long limit) {
        this.users = users;
        this.backlogLimit = limit;
        this.names = new ReadBudget(limit);
        this.undispatched = new ReadBudget(limit);
    }

    @Override
    public void published(long index, byte[] channel, byte[] body) {
        if (subscribers.isEmpty()) {
            return;
        }
        final Message message = new Message(index, channel, body, new AtomicInteger(1));
        if (!overrun.get() && undispatched.reserve(message.bytes())) {
            final Users atIndex = users.get();
            final long appliedNs = System.nanoTime();
            dispatcher.execute(() -> {
                undispatched.release(message.bytes());
                dispatch(message, atIndex);
                boundBacklog(appliedNs);
            });
        } else if (overrun.compareAndSet(false, true)) {
            dispatcher.execute(() -> {
                overrun.set(false);
                endReadersOfLog("messages are published faster than this node hands them out");
            });
        }
    }

    @Override
    public void restored() {
        dispatcher.execute(() -> endReadersOfLog("this node has skipped messages by installing a snapshot"));
    }

    /** Publishes an event of Sentinel at this node. */
    void announce(String channel, String text) {
        dispatcher.execute(() -> dispatch(
            new Message(EVENT_INDEX, channel.getBytes(UTF_8), text.getBytes(UTF_8), new AtomicInteger(1)),
            users.get()));
    }

    private void dispatch(Message message, Users atIndex) {
        final String channel = new String(message.channel, ISO_8859_1);
        final boolean isEvent = message.index == EVENT_INDEX;
        if (!isEvent && NodeRequest.Sentinel.isEvent(channel)) {
            return; // or a writer could send the other clients, with their passwords, to a host of its choice
        }
        backlog.addAndGet(message.bytes());
        matching(channel).flatMap(Set::stream).forEach(wanted -> {
            if ((isEvent || message.index > wanted.afterIndex) && wanted.subscriber.checkRights(atIndex)) {
                message.holders.incrementAndGet();
                backlog.addAndGet(DELIVERY_BYTES);
                wanted.subscriber.offer(wanted, message);
            }
        });
        release(message, 0);
    }

    /** A burst to many subscribers outruns the sockets though all of them read, so it is first held back a little. */
    private void boundBacklog(long appliedNs) {
        while (backlog.get() > backlogLimit && System.nanoTime() - appliedNs < BURST_NS
            && undispatched.left() > undispatched.total() / 2) {
            LockSupport.parkNanos(POLL_NS);
        }
        if (backlog.get() > backlogLimit) {
            endSlowest();
        }
    }

    private void endSlowest() {
        subscribers.stream().map(subscriber -> Map.entry(subscriber, subscriber.backlogBytes()))
            .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
            .takeWhile(behind -> behind.getValue() > 0 && backlog.get() > backlogLimit)
            .forEach(behind -> end(behind.getKey(),
                "more than " + (backlogLimit >> 20) + " MiB of messages wait to be read, most of them for it"));
    }

    /** Notes that a message has left the queue of a subscriber. */
    void delivered(Message message) {
        release(message, DELIVERY_BYTES);
    }

    private void release(Message message, long queueBytes) {
        backlog.addAndGet(-queueBytes - (message.holders.decrementAndGet() == 0 ? message.bytes() : 0));
    }

    /** Closes the connections that would miss messages from the log. */
    void endReadersOfLog(String reason) {
        subscribers.stream().filter(Receiver::readsLog).forEach(subscriber -> end(subscriber, reason));
    }

    private void end(Receiver subscriber, String reason) {
        subscriber.end();
        ends.log(System.nanoTime(), "a subscriber was disconnected: " + reason + "; it has to subscribe again");
    }

    /** Waits until the messages that this node has applied are in the queues of their subscribers. */
    void awaitDispatch() {
        CompletableFuture.runAsync(() -> {}, dispatcher).join();
    }

    /** Adds all subscriptions, or returns false where they would take too much memory. */
    boolean add(List<Subscription> subscriptions) {
        if (!names.reserve(subscriptions.stream().mapToInt(Channels::bytes).sum())) {
            return false;
        }
        for (final Subscription subscription : subscriptions) {
            table(subscription.isPattern).compute(subscription.name, (name, known) -> {
                final Set<Subscription> all = known == null ? ConcurrentHashMap.newKeySet(1) : known;
                all.add(subscription);
                return all;
            });
            subscribers.add(subscription.subscriber);
        }
        return true;
    }

    void remove(Subscription subscription) {
        table(subscription.isPattern).computeIfPresent(subscription.name,
            (name, all) -> all.remove(subscription) && all.isEmpty() ? null : all);
        names.release(bytes(subscription));
        if (!subscription.subscriber.isSubscribed()) {
            subscribers.remove(subscription.subscriber);
        }
    }

    private static int bytes(Subscription subscription) {
        return OVERHEAD_BYTES + subscription.name.length();
    }

    public Set<Receiver> subscribers() {
        return subscribers;
    }

    /** Returns how many patterns, or channels, have a subscriber. */
    public int count(boolean patterns) {
        return table(patterns).size();
    }

    /**
     * Makes a PUBLISH answer how many subscriptions at this node get it. They are counted before any can react to it,
     * unless matching could hold up the socket loop.
     */
    public Slot counting(Slot slot) {
        if (subscribers.isEmpty() || !(slot.call instanceof Call.Update(Command command))
            || !command.name().equals("PUBLISH")) {
            return slot;
        }
        final byte[] channel = command.arguments().get(1);
        if (isSlowToMatch(channel)) {
            return slot.shownSlowlyAs(
                reply -> reply instanceof KvReply.Int ? new KvReply.Int(receivers(channel)) : reply);
        }
        final KvReply count = new KvReply.Int(receivers(channel));
        return slot.shownAs(reply -> reply instanceof KvReply.Int ? count : reply);
    }

    private boolean isSlowToMatch(byte[] channel) {
        long steps = 0;
        for (final String pattern : byPattern.keySet()) {
            steps += (pattern.length() + 1L) * (channel.length + 1L);
            if (steps > LOOP_STEPS) {
                return true;
            }
        }
        return false;
    }

    private int receivers(byte[] channel) {
        final String name = new String(channel, ISO_8859_1);
        return NodeRequest.Sentinel.isEvent(name) ? 0 : matching(name).mapToInt(Set::size).sum();
    }

    /** Answers a question for this node alone, and asks {@code memory} for each name that it lists. */
    public KvReply answer(NodeRequest.PubSub request, LongPredicate memory) {
        return switch (request.question()) {
            case CHANNELS -> named(byChannel, Glob.bounded(request.names().getFirst().getBytes(ISO_8859_1))::matches,
                memory);
            case PATTERNS -> named(byPattern, name -> true, memory);
            case NUMSUB -> new KvReply.Many(KvReply.Shape.ARRAY, request.names().stream()
                .flatMap(name -> Stream.<KvReply>of(new KvReply.Bulk(name.getBytes(ISO_8859_1)),
                    new KvReply.Int(byChannel.getOrDefault(name, Set.of()).size())))
                .toList());
            case NUMPAT -> new KvReply.Int(count(true));
        };
    }

    private static KvReply named(Map<String, Set<Subscription>> table, Predicate<byte[]> wanted, LongPredicate memory) {
        final List<byte[]> found = new ArrayList<>();
        try {
            for (final String channel : table.keySet()) {
                final byte[] name = channel.getBytes(ISO_8859_1);
                if (wanted.test(name)) {
                    if (!memory.test(KvReply.Values.bytesOf(name))) {
                        return ReplyRoom.NO_ROOM;
                    }
                    found.add(name);
                }
            }
            return new KvReply.Values(found);
        } catch (CommandException e) {
            return e.failure();
        }
    }

    private Stream<Set<Subscription>> matching(String channel) {
        return Stream.concat(Stream.ofNullable(byChannel.get(channel)),
            byPattern.entrySet().stream().filter(pattern -> wants(pattern, channel)).map(Map.Entry::getValue));
    }

    private boolean wants(Map.Entry<String, Set<Subscription>> pattern, String channel) {
        try {
            return Glob.bounded(pattern.getKey().getBytes(ISO_8859_1)).matches(channel.getBytes(ISO_8859_1));
        } catch (CommandException e) {
            pattern.getValue().forEach(wanted -> end(wanted.subscriber, "its pattern takes too many steps to match"));
            return false;
        }
    }

    private Map<String, Set<Subscription>> table(boolean patterns) {
        return patterns ? byPattern : byChannel;
    }
}
