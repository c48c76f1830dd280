package io.balsa.kv;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

import io.balsa.kv.client.CallException;
import io.balsa.kv.client.CallException.Fate;
import io.balsa.kv.client.ClientCalls;
import io.balsa.kv.client.KeyIterator;
import io.balsa.kv.client.MemberReads;
import io.balsa.kv.client.SnapshotFetch;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.store.Command;
import io.balsa.kv.wire.OpCode;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.RaftException;

/**
 * Reads and writes the keys of a Balsa key/value cluster. The client finds the leader itself, and retries a call across
 * all nodes until it knows the outcome or the timeout passes. A write is executed at most once, however often it is
 * retried.
 *
 * <p>While in use, the client refreshes its list of members once a second, so it follows a cluster whose hosts are
 * replaced. It sends a request to a learned address only if the node there has the cluster id of the node that named
 * it.
 *
 * <p>The client takes one call at a time: a second thread that calls meanwhile gets an {@link IllegalStateException}.
 * Calls block, and suit virtual threads. Every call may throw {@link KvException.Unavailable} or
 * {@link KvException.Refused}. A write throws {@link KvException.Unknown} if it may have been executed. Once
 * a later call of this client has returned, that write has been executed or never will be. A {@link Reading#STALE} read
 * does not count, nor does an empty call that sends nothing. A write that throws an {@link OutOfMemoryError} is
 * unknown in the same way, and the client stays usable.
 *
 * <p>A key has at most 64 KiB, a value 1 MiB, and all arguments of one call about 2 MiB. The client keeps no reference
 * to the arrays that it is given.
 */
public final class KvClient implements AutoCloseable {
    private static final int KEYS_PER_REQUEST = 1_000;

    private final ClientCalls calls;
    private final MemberReads reads;
    private final AtomicBoolean busy = new AtomicBoolean();

    KvClient(ClientCalls calls) {
        this.calls = calls;
        this.reads = new MemberReads(calls);
    }

    /**
     * Returns a client of the cluster that these nodes belong to. The client connects at its first call.
     *
     * @param hostPorts the nodes' client addresses, such as {@code 127.0.0.1:7400}; one that answers is enough
     * @param timeout   how long each call may take, 1 ms to 1 day
     * @throws IllegalArgumentException if {@code hostPorts} is empty or malformed, or {@code timeout} is out of range
     */
    public static KvClient connect(List<String> hostPorts, Duration timeout) {
        return connect(hostPorts, timeout, Credentials.NONE);
    }

    /** Returns a client of the cluster that these nodes belong to, with TLS or authentication. */
    public static KvClient connect(List<String> hostPorts, Duration timeout, Credentials credentials) {
        return new KvClient(
            new ClientCalls(hostPorts.stream().map(HostPort::parse).toList(), timeout, credentials.connector()));
    }

    /**
     * Returns the status of one node as a JSON object; docs/operations.md lists the fields.
     *
     * @throws KvException.Unavailable if the node does not answer
     */
    public static String status(String hostPort, Duration timeout) {
        return status(hostPort, timeout, Credentials.NONE);
    }

    /** Returns the status of one node as a JSON object, with TLS or authentication. */
    public static String status(String hostPort, Duration timeout, Credentials credentials) {
        try {
            return text(ClientCalls.askOne(HostPort.parse(hostPort), timeout, credentials.connector(), "BALSA.STATUS"));
        } catch (CallException e) {
            throw KvException.of(e);
        }
    }

    /**
     * Makes one node take a snapshot now, and waits until the snapshot is written. Before a change of release, read
     * "Snapshots end the repair by replay" in docs/faulty-release.md.
     *
     * @param timeout how long to wait for the snapshot
     * @return the index of the last log entry that the snapshot covers
     * @throws KvException.Unavailable when the node does not answer
     * @throws RaftException           when the node could not take the snapshot
     */
    public static long takeSnapshot(String hostPort, Duration timeout) {
        return takeSnapshot(hostPort, timeout, Credentials.NONE);
    }

    /** Makes one node take a snapshot now, with TLS or authentication. */
    public static long takeSnapshot(String hostPort, Duration timeout, Credentials credentials) {
        try (SnapshotFetch node = SnapshotFetch.open(HostPort.parse(hostPort), timeout, credentials.connector())) {
            return node.take(0).snapshot().index();
        } catch (CallException e) {
            throw KvException.of(e);
        }
    }

    /** Sets {@code key} to {@code value}, replacing any former value and expiry. */
    public void set(byte[] key, byte[] value) {
        write(new Command(OpCode.SET, List.of(key, value)));
    }

    /** Sets several keys atomically: a reader sees all of the new values or none. An empty map sends nothing. */
    public void setAll(Map<byte[], byte[]> entries) {
        if (!entries.isEmpty()) {
            final List<byte[]> arguments = new ArrayList<>(entries.size() * 2);
            entries.forEach((key, value) -> {
                arguments.add(key);
                arguments.add(value);
            });
            write(new Command(OpCode.MSET, arguments));
        }
    }

    /** Sets {@code key} only if it is absent, and returns true if it was set. */
    public boolean setIfAbsent(byte[] key, byte[] value) {
        return number(write(new Command(OpCode.CASABSENT, List.of(key, value)))) == 1;
    }

    /**
     * Sets {@code key} only if its value equals {@code expected}, and returns true if it was set. An absent key never
     * matches. Unlike {@code set}, it keeps the key's expiry.
     */
    public boolean compareAndSet(byte[] key, byte[] expected, byte[] value) {
        return number(write(new Command(OpCode.CAS, List.of(key, expected, value)))) == 1;
    }

    /**
     * Appends {@code suffix} to the value of {@code key}, and returns the new length in bytes. An absent key is
     * created.
     */
    public long append(byte[] key, byte[] suffix) {
        return number(write(new Command(OpCode.APPEND, List.of(key, suffix))));
    }

    /** Removes {@code key}, and returns true if it existed. */
    public boolean delete(byte[] key) {
        return number(write(new Command(OpCode.DEL, List.of(key)))) == 1;
    }

    /** Removes several keys atomically, and returns how many of them existed. An empty list sends nothing. */
    public long deleteAll(List<byte[]> keys) {
        return keys.isEmpty() ? 0 : number(write(new Command(OpCode.DEL, List.copyOf(keys))));
    }

    /** Adds {@code by} to the decimal integer at {@code key}, and returns the sum. An absent key counts as 0. */
    public long increment(byte[] key, long by) {
        return number(write(new Command(OpCode.INCRBY, List.of(key), by)));
    }

    /**
     * Sets the consistency of later reads; the default is {@link Reading#LEADER}. With any other {@code reading}, reads
     * go to the first of the given addresses, and move on when that node fails. Reads show this client's own writes,
     * except with {@link Reading#STALE}. {@code Reading.LEASE} is taken as {@code Reading.LEADER}.
     *
     * @return this client
     */
    public KvClient reads(Reading reading) {
        reads.choose(Objects.requireNonNull(reading, "reading"));
        return this;
    }

    /**
     * Returns an upper bound on the staleness of the last read: the read showed every write that was acknowledged that
     * long before it began. The bound is zero for a linearizable read, and empty if the read failed or its staleness is
     * unknown.
     */
    public Optional<Duration> age() {
        return reads.age();
    }

    /** Returns the value of {@code key}, or empty if the key is absent. */
    public Optional<byte[]> get(byte[] key) {
        return Optional.ofNullable(bytes(read(new Command(OpCode.GET, List.of(key)))));
    }

    /**
     * Reads several keys atomically. The values are in the order of {@code keys}, and empty for absent keys. A key that
     * holds another type than a string counts as absent. An empty list sends nothing.
     */
    public List<Optional<byte[]>> getAll(List<byte[]> keys) {
        if (keys.isEmpty()) {
            return List.of();
        }
        return values(read(new Command(OpCode.MGET, List.copyOf(keys)))).stream().map(Optional::ofNullable).toList();
    }

    /** Tells whether {@code key} exists. */
    public boolean exists(byte[] key) {
        return number(read(new Command(OpCode.EXISTS, List.of(key)))) == 1;
    }

    /** Returns the length of the value of {@code key} in bytes, or 0 if the key is absent. */
    public long strlen(byte[] key) {
        return number(read(new Command(OpCode.STRLEN, List.of(key))));
    }

    /**
     * Returns at most {@code limit} keys that start with {@code prefix}, ordered as unsigned bytes. The keys are read
     * in pages, so the result is not atomic. A key that exists throughout the call is neither skipped nor repeated.
     */
    public List<byte[]> keys(byte[] prefix, int limit) {
        return keys(prefix).limit(limit).toList();
    }

    /** Returns a lazy stream of all keys that start with {@code prefix}, which fetches pages as it is consumed. */
    public Stream<byte[]> keys(byte[] prefix) {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(
            new KeyIterator(prefix, KEYS_PER_REQUEST, range -> values(call(() -> reads.read(range)))),
            Spliterator.ORDERED | Spliterator.NONNULL), false);
    }

    /**
     * Closes the connections, after one brief attempt to close the session at the node that was used last. If the last
     * write was {@link KvException.Unknown}, it tries all nodes for up to a second. If that fails, the write may yet
     * be executed.
     */
    @Override
    public void close() {
        reads.close();
        calls.close();
    }

    /** Checks and executes a write, after noting it in {@code reads} so that reads of a bounded age show it. */
    private KvReply write(Command command) {
        return call(() -> {
            reads.writing();
            return calls.write(checked(command));
        });
    }

    /** Checks the size limits of a read, and executes it with the consistency that {@code reads(Reading)} has set. */
    private KvReply read(Command command) {
        return call(() -> reads.read(new Call.Point(checked(command))));
    }

    /**
     * Runs {@code work}, and turns a {@code CallException} into a {@code KvException}. Throws an
     * {@code IllegalStateException} if another call is in progress.
     */
    private KvReply call(Supplier<KvReply> work) {
        if (!busy.compareAndSet(false, true)) {
            throw new IllegalStateException("one call at a time: another thread is using this client");
        }
        try {
            return work.get();
        } catch (CallException e) {
            throw KvException.of(e);
        } finally {
            busy.set(false);
        }
    }

    /**
     * Returns {@code command}, or throws a {@code CallException} with the fate {@code REFUSED} if a key, a value or the
     * whole command exceeds its size limit. The client checks too, so that a refusal never leaves open whether a
     * sequence number was used.
     */
    private static Command checked(Command command) {
        for (int i = 0; i < command.arguments().size(); i++) {
            final int length = command.arguments().get(i).length;
            final int limit = isKey(command.op(), i) ? Limits.KEY_BYTES : Limits.VALUE_BYTES;
            if (length > limit) {
                throw new CallException(Fate.REFUSED, (limit == Limits.KEY_BYTES ? "a key" : "a value") + " of "
                    + length + " bytes, the limit is " + limit);
            }
        }
        if (!command.fits()) {
            throw new CallException(Fate.REFUSED, Command.tooLong());
        }
        return command;
    }

    /**
     * Tells whether the argument at {@code position}, counted from 0, is a key. It is always false for CALL,
     * TRANSACTION and EFFECTS, which this client does not send.
     */
    private static boolean isKey(OpCode op, int position) {
        return switch (op) {
            case EXISTS, MGET, DEL -> true;
            case MSET -> position % 2 == 0;
            case GET, STRLEN, SET, APPEND, CAS, CASABSENT, INCRBY, NULL_VAL -> position == 0;
            case CALL, TRANSACTION, EFFECTS -> false;
        };
    }

    /** Returns the value of an integer reply. Throws for any other reply. */
    private static long number(KvReply reply) {
        if (reply instanceof KvReply.Int number) {
            return number.value();
        }
        throw unexpected(reply);
    }

    /** Returns the value of a bulk reply, which is null for an absent key. Throws for any other reply. */
    private static byte[] bytes(KvReply reply) {
        if (reply instanceof KvReply.Bulk bulk) {
            return bulk.value();
        }
        throw unexpected(reply);
    }

    /** Returns the elements of a {@code KvReply.Values}, with null for an absent key. Throws for any other reply. */
    private static List<byte[]> values(KvReply reply) {
        if (reply instanceof KvReply.Values values) {
            return values.values();
        }
        throw unexpected(reply);
    }

    /** Decodes a bulk reply, whose value must be present, as UTF-8. Throws for any other reply. */
    private static String text(KvReply reply) {
        return new String(bytes(reply), StandardCharsets.UTF_8);
    }

    private static IllegalStateException unexpected(KvReply reply) {
        return new IllegalStateException("a node answered " + reply + "; is it of another version?");
    }
}
