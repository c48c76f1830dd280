package io.balsa.kv.store;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.Digest;
import io.balsa.kv.data.HeapCost;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.wire.AsUserDecoder;
import io.balsa.kv.wire.ChangeUsersDecoder;
import io.balsa.kv.wire.CloseSessionDecoder;
import io.balsa.kv.wire.ExecuteDecoder;
import io.balsa.kv.wire.MessageHeaderDecoder;
import io.balsa.kv.wire.OpCode;
import io.balsa.kv.wire.OpenSessionDecoder;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The replicated key/value store: an ordered map from bytes to bytes, changed by the commands of kv.xml, each executed
 * once per session and sequence number ({@link Sessions}). Deterministic: the same log gives the same replies.
 *
 * <p>{@link #apply} belongs to one thread at a time; {@link #view} may be taken by any.
 */
public final class KvStateMachine implements StateMachine<KvReply> {
    private static final byte[] NO_BYTES = {};

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final CloseSessionDecoder close = new CloseSessionDecoder();
    private final ExecuteDecoder execute = new ExecuteDecoder();
    private final AsUserDecoder asUser = new AsUserDecoder();
    private final EntryCheck check = new EntryCheck();
    private final Sessions.Bounds bounds;
    private final HeapShare share;
    private final AtomicLong stateBytes = new AtomicLong();
    Sessions sessions;
    private volatile KvView view = KvView.EMPTY;
    private volatile Users users = Users.INITIAL;
    private volatile int sessionCount;
    /** The engine holds it for as long as it needs it. */
    private volatile WeakReference<SnapshotUnderWay> snapshot = new WeakReference<>(null);

    public KvStateMachine() {
        this(Sessions.Bounds.DEFAULT);
    }

    public KvStateMachine(Sessions.Bounds bounds) {
        this(bounds, HeapShare.UNLIMITED);
    }

    /** @param share where the state does not fit any more, the machine throws, and the node stops */
    public KvStateMachine(Sessions.Bounds bounds, HeapShare share) {
        this.bounds = bounds;
        this.share = share;
        this.sessions = new Sessions(bounds);
    }

    /** How much of the heap the state may take. */
    public HeapShare share() {
        return share;
    }

    /** What the state takes on the heap, with what a snapshot under way keeps alive. Any thread. */
    public long heapBytes() {
        return stateBytes.get() + keptBytes(snapshot.get());
    }

    /** The store after the last command applied; O(1). */
    public KvView view() {
        return view;
    }

    /** Returns the users; taken after a {@link #view}, they are at least as new as that. Any thread. */
    public Users users() {
        return users;
    }

    /** How many sessions are known after the last command applied. */
    public int sessionCount() {
        return sessionCount;
    }

    @Override
    public KvReply apply(long index, long term, DirectBuffer command, int offset, int length) {
        check.requireWhole(index, command, offset, length);
        final KvReply reply = execute(index, command, offset, Caller.ANONYMOUS);
        count();
        return reply;
    }

    private static long keptBytes(SnapshotUnderWay written) {
        return written == null ? 0 : written.keptBytes();
    }

    /**
     * What this node cannot hold stops it: to refuse the command here would make it differ from the others. Pairs alone
     * can do that, or reads could stop all nodes: sessions keep replies, a bounded number of bytes, and most of them
     * are values that the pairs hold as well.
     */
    private void count() {
        final long pairs = view.heapBytes();
        share.require(pairs);
        final SnapshotUnderWay written = snapshot.get();
        if (written != null && pairs + written.keptBytes() > share.capacity()) {
            written.giveUp();
        }
        stateBytes.lazySet(pairs + sessions.heapBytes());
    }

    private KvReply execute(long index, DirectBuffer command, int offset, Caller caller) {
        header.wrap(command, offset);
        return switch (header.templateId()) {
            case ExecuteDecoder.TEMPLATE_ID -> applyExecute(command, offset, caller);
            case OpenSessionDecoder.TEMPLATE_ID -> users.allowsSessions(caller)
                ? counted(sessions.open(index, caller.owner())) : users.refusal(caller, Right.WRITE, "BALSA.OPEN");
            case CloseSessionDecoder.TEMPLATE_ID -> users.allowsSessions(caller)
                ? counted(sessions.close(close.wrapAndApplyHeader(command, offset, header).client(), caller.owner()))
                : users.refusal(caller, Right.WRITE, "BALSA.CLOSE");
            case AsUserDecoder.TEMPLATE_ID -> {
                asUser.wrapAndApplyHeader(command, offset, header);
                yield execute(index, command, asUser.limit(), new Caller(asUser.user(), asUser.password()));
            }
            case ChangeUsersDecoder.TEMPLATE_ID -> changeUsers(command, offset);
            default -> throw new IllegalStateException("entry " + index + " holds a command of kind "
                + header.templateId() + ", which this version does not know; upgrade this node");
        };
    }

    /** Answers 1 where the users are as the change wants them, by this copy of it or an earlier one; else 0. */
    private KvReply changeUsers(DirectBuffer command, int offset) {
        final UnsafeBuffer encoded = new UnsafeBuffer();
        new ChangeUsersDecoder().wrapAndApplyHeader(command, offset, header).wrapChange(encoded);
        final byte[] bytes = new byte[encoded.capacity()];
        encoded.getBytes(0, bytes);
        final UsersChange change = UsersChange.of(bytes);
        final Users after = users.after(change);
        users = after;
        return after.version() == change.version() + 1 && after.reflects(change) ? KvReply.Int.ONE : KvReply.Int.ZERO;
    }

    /** Kept up to date by every command, whose cost it shares: what a command touches is digested, nothing else. */
    @Override
    public long stateHash() {
        return stateHash(view.digest(), sessions.digest(), users);
    }

    static long stateHash(long pairs, long sessions, Users users) {
        final long data = Digest.of(pairs, sessions);
        final long digest = users.isInitial() ? data : Digest.of(data, users.digest());
        return digest == NO_HASH ? 1 : digest;
    }

    /** O(1): the pairs are a persistent map, and the sessions are copied as they change. */
    @Override
    public Optional<View> freeze() {
        final SnapshotUnderWay written = new SnapshotUnderWay(new KvSnapshot(sessions.freeze(), view, users));
        snapshot = new WeakReference<>(written);
        return Optional.of(written);
    }

    /**
     * The new state is built aside: until it is whole, and where it never is, the old one is read. Where the heap has
     * no room for both, the old one goes first.
     */
    @Override
    public void restore(InputStream state) throws IOException {
        final KvSnapshot.Restored restored = KvSnapshot.read(state, bounds, this::makeRoomFor);
        sessions = restored.sessions();
        users = restored.users();
        view = restored.view();
        sessionCount = sessions.size();
        count();
    }

    private void makeRoomFor(Sessions restored, long pairBytes) {
        share.require(pairBytes);
        if (!view.isReplaced()
            && restored.heapBytes() + pairBytes + view.heapBytes() + sessions.heapBytes() > share.capacity()) {
            final SnapshotUnderWay written = snapshot.get();
            if (written != null) {
                written.giveUp();
            }
            view = KvView.REPLACED;
            sessions = new Sessions(bounds);
        }
    }

    private KvReply counted(KvReply reply) {
        sessionCount = sessions.size();
        return reply;
    }

    private KvReply applyExecute(DirectBuffer buffer, int offset, Caller caller) {
        execute.wrapAndApplyHeader(buffer, offset, header);
        final Right needed = Right.of(execute.op());
        if (!users.allows(caller, needed)) {
            return users.refusal(caller, needed, execute.op().name());
        }
        final KvReply earlier =
            sessions.admit(execute.client(), caller.owner(), execute.sequence(), execute.acknowledged());
        if (earlier != null) {
            return earlier;
        }
        final KvReply reply = execute(decoded());
        sessions.executed(reply);
        return reply;
    }

    private Command decoded() {
        final OpCode op = execute.op();
        final long number = execute.number();
        final ExecuteDecoder.ArgumentsDecoder group = execute.arguments();
        final List<byte[]> arguments = new ArrayList<>(group.count());
        while (group.hasNext()) {
            final byte[] argument = new byte[group.next().bytesLength()];
            group.getBytes(argument, 0, argument.length);
            arguments.add(argument);
        }
        return new Command(op, arguments, number);
    }

    private KvReply execute(Command command) {
        final List<byte[]> arguments = command.arguments();
        return switch (command.op()) {
            case GET, EXISTS, STRLEN, MGET -> view.read(command);
            case SET -> set(command.key(), arguments.get(1));
            case APPEND -> append(command.key(), arguments.get(1));
            case DEL -> delete(arguments);
            case CAS -> compareAndSet(command.key(), arguments.get(1), arguments.get(2));
            case CASABSENT -> compareAndSet(command.key(), null, arguments.get(1));
            case INCRBY -> increment(command.key(), command.number());
            case MSET -> setAll(arguments);
            case NULL_VAL -> throw new IllegalStateException(
                "an operation that this version does not know; upgrade this node");
        };
    }

    /** Returns the pairs with another value for a key, or with none. Every change goes through here. */
    private KvView change(KvView before, byte[] key, byte[] value) {
        final SnapshotUnderWay written = snapshot.get();
        if (written != null) {
            written.replaces(key, before.map().get(key), HeapCost.HERE);
        }
        return value == null ? before.without(key) : before.with(key, value);
    }

    private KvReply set(byte[] key, byte[] value) {
        view = change(view, key, value);
        return KvReply.Ok.OK;
    }

    private KvReply append(byte[] key, byte[] suffix) {
        final byte[] old = view.map().getOrDefault(key, NO_BYTES);
        if (old.length + suffix.length > Limits.VALUE_BYTES) {
            return KvReply.Failure.error("the value would be " + (old.length + suffix.length)
                + " bytes long, the limit is " + Limits.VALUE_BYTES);
        }
        final byte[] value = Arrays.copyOf(old, old.length + suffix.length);
        System.arraycopy(suffix, 0, value, old.length, suffix.length);
        view = change(view, key, value);
        return new KvReply.Int(value.length);
    }

    private KvReply delete(List<byte[]> keys) {
        final KvView before = view;
        KvView after = before;
        for (final byte[] key : keys) {
            after = change(after, key, null);
        }
        view = after;
        return new KvReply.Int(before.map().size() - after.map().size());
    }

    private KvReply compareAndSet(byte[] key, byte[] expected, byte[] value) {
        if (!Arrays.equals(view.map().get(key), expected)) {
            return KvReply.Int.ZERO;
        }
        view = change(view, key, value);
        return KvReply.Int.ONE;
    }

    private KvReply increment(byte[] key, long delta) {
        final byte[] old = view.map().get(key);
        if (old != null && !Decimal.isNumber(old)) {
            return KvReply.Failure.error("value is not an integer or out of range");
        }
        final long number = old == null ? 0 : Decimal.parse(old);
        final long sum = number + delta;
        if (((number ^ sum) & (delta ^ sum)) < 0) {
            return KvReply.Failure.error("increment or decrement would overflow");
        }
        view = change(view, key, Decimal.format(sum));
        return new KvReply.Int(sum);
    }

    private KvReply setAll(List<byte[]> keysAndValues) {
        KvView after = view;
        for (int i = 0; i < keysAndValues.size(); i += 2) {
            after = change(after, keysAndValues.get(i), keysAndValues.get(i + 1));
        }
        view = after; // at once: a reader sees all of an MSET or none of it
        return KvReply.Ok.OK;
    }
}
