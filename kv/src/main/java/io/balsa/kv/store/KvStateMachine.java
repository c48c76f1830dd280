package io.balsa.kv.store;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.data.Digest;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.wire.AsUserDecoder;
import io.balsa.kv.wire.ChangeUsersDecoder;
import io.balsa.kv.wire.CloseSessionDecoder;
import io.balsa.kv.wire.ExecuteDecoder;
import io.balsa.kv.wire.MessageHeaderDecoder;
import io.balsa.kv.wire.OpCode;
import io.balsa.kv.wire.OpenSessionDecoder;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The replicated key/value store: an ordered map from keys to items, changed by the commands of kv.xml, each executed
 * once per session and sequence number ({@link Sessions}). Deterministic: the same log gives the same replies.
 *
 * <p>{@link #apply} belongs to one thread at a time; {@link #view} may be taken by any.
 */
public final class KvStateMachine implements StateMachine<KvReply>, Timed {
    /** How many expired keys one time entry removes; the others count as absent, and ask for the next entry. */
    static final int EXPIRIES_AT_ONCE = 500;
    /** No node proposes such a command. Executed, it would leave a state that the snapshots of level 1 cannot hold. */
    private static final KvReply BEFORE_TIME = KvReply.Failure.error("the group knows no time yet; not executed");

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final CloseSessionDecoder close = new CloseSessionDecoder();
    private final ExecuteDecoder execute = new ExecuteDecoder();
    private final AsUserDecoder asUser = new AsUserDecoder();
    private final EntryCheck check = new EntryCheck();
    private final Sessions.Bounds bounds;
    private final HeapShare share;
    private final AtomicLong stateBytes = new AtomicLong();
    private final List<StoreListener> listeners = new CopyOnWriteArrayList<>();
    Sessions sessions;
    private int entryBytes;
    /** Of the time entry that is being applied; 0 below the level that has dates. */
    private long toldDate;
    private volatile boolean timeLags;
    private Removals removals = new Removals();
    private volatile KvView view = KvView.EMPTY;
    private volatile Users users = Users.INITIAL;
    private volatile int sessionCount;
    private volatile LongSupplier clientBytes = () -> 0;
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
        // loads the commands now: on the applying thread that would delay the first write
        new Execution(Draft.aside(view, 0)).run(new Command(OpCode.INCRBY, List.of(new byte[0])));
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
        entryBytes = length;
        final KvReply reply = execute(index, command, offset, Caller.ANONYMOUS);
        count();
        return reply;
    }

    /** The date waits with a fall until the keys that have expired by it are removed: they must not come back. */
    @Override
    public void onDate(long millis) {
        final KvView keys = view;
        final Moment moment = keys.moment();
        final long first = keys.expiries().isEmpty() ? NEVER : keys.expiries().first().at();
        toldDate = moment.isDated(first) && moment.isDue(first) ? Math.max(moment.date(), millis) : millis;
    }

    @Override
    public long date() {
        return view.moment().shownDate();
    }

    @Override
    public boolean countsLifetimes() {
        return true;
    }

    @Override
    public void onLag(boolean lags) {
        timeLags = lags;
    }

    /** Tells whether a lifetime that this node proposed now could end early. Any thread. */
    public boolean timeLags() {
        return timeLags;
    }

    @Override
    public void onTime(long index, long millis) {
        final Draft draft = new Draft(view.at(new Moment(millis, toldDate)), index, index);
        draft.removeExpired(EXPIRIES_AT_ONCE);
        publish(index, draft.view(), draft.events());
        count();
    }

    @Override
    public long now() {
        return view.now();
    }

    /** Asks for the first time at once: commands with {@link Needs} wait for it. */
    @Override
    public long wakeAt() {
        final KvView keys = view;
        if (!keys.knowsTime()) {
            return 1;
        }
        final KvView.Expiry next = keys.nextExpiry();
        return next == null ? NEVER : Math.max(keys.now() + 1, keys.moment().dueAt(next.at()));
    }

    /** Sets who knows the heap that clients hold, which a snapshot under way must leave to them. Any thread. */
    public void shareHeapWith(LongSupplier bytes) {
        clientBytes = bytes;
    }

    /** Adds a listener. Any thread. */
    public void listen(StoreListener listener) {
        listeners.add(listener);
    }

    private static long keptBytes(SnapshotUnderWay written) {
        return written == null ? 0 : written.keptBytes();
    }

    /**
     * What this node cannot hold stops it: to refuse the command here would make it differ from the others. Pairs alone
     * can do that, or reads could stop all nodes: the replies that sessions keep have a bound of their own.
     */
    private void count() {
        final long pairs = view.heapBytes();
        share.require(pairs);
        final SnapshotUnderWay written = snapshot.get();
        final long kept = keptBytes(written);
        if (kept > 0 && pairs + kept + sessions.heapBytes() + clientBytes.getAsLong() > share.capacity()) {
            written.giveUp();
        }
        stateBytes.lazySet(pairs + sessions.heapBytes());
    }

    private KvReply execute(long index, DirectBuffer command, int offset, Caller caller) {
        header.wrap(command, offset);
        return switch (header.templateId()) {
            case ExecuteDecoder.TEMPLATE_ID -> applyExecute(index, command, offset, caller);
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
        return stateHash(view, removals, sessions.digest(), users);
    }

    /** Users and time count from the entries on that bring them, so a state of level 1 has the hash it always had. */
    static long stateHash(KvView view, Removals removals, long sessions, Users users) {
        final long pairs = !view.knowsTime() ? view.digest()
            : Digest.of(Digest.of(view.digest(), removals.digest()),
                Digest.of(view.now(), Digest.of(view.revision(), view.written())));
        final long dated = view.moment().hasDate() ? Digest.of(pairs, view.moment().date()) : pairs;
        final long data = Digest.of(dated, sessions);
        final long digest = users.isInitial() ? data : Digest.of(data, users.digest());
        return digest == NO_HASH ? 1 : digest;
    }

    /** O(1): the pairs are a persistent map, and the sessions are copied as they change. */
    @Override
    public Optional<View> freeze() {
        final SnapshotUnderWay written = new SnapshotUnderWay(
            new KvSnapshot(sessions.freeze(), view, users, new Removals(removals)),
            () -> share.growth() - stateBytes.get());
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
        removals = restored.removals();
        view = restored.view();
        toldDate = view.moment().date();
        sessionCount = sessions.size();
        count();
        listeners.forEach(StoreListener::restored);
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

    private KvReply applyExecute(long index, DirectBuffer buffer, int offset, Caller caller) {
        execute.wrapAndApplyHeader(buffer, offset, header);
        final Command command = decoded();
        final KvReply refusal = users.refusal(caller, command);
        if (refusal != null) {
            return refusal;
        }
        final KvReply earlier =
            sessions.admit(execute.client(), caller.owner(), execute.sequence(), execute.acknowledged());
        if (earlier != null) {
            return earlier;
        }
        final KvReply reply = execute(index, command);
        if (!Effects.OUTDATED.equals(reply)) {
            sessions.executed(reply, command.allowance());
        }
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

    private KvReply execute(long index, Command command) {
        if (command.hasNeeds() && !view.knowsTime()) {
            return BEFORE_TIME;
        }
        try {
            if (command.op() == OpCode.EFFECTS) {
                return execute(index, Effects.of(command.arguments()));
            }
            if (command.op() == OpCode.TRANSACTION
                && !removals.areUntouched(Transaction.of(command.arguments()).watched(), view)) {
                return KvReply.Many.ABSENT;
            }
        } catch (IOException | CommandException e) {
            throw EntryCheck.damaged(index, e);
        }
        final Draft draft = new Draft(view, index, index);
        final KvReply reply =
            (command.allowance() > 0 ? new Execution(draft) : new Execution(draft, sessions::sharing)).run(command);
        publish(index, draft.view(), draft.events());
        return reply;
    }

    private KvReply execute(long index, Effects effects) {
        if (!removals.areUntouched(effects.watched(), view)) {
            return KvReply.Many.ABSENT;
        }
        if (!effects.holdAt(view)) {
            return Effects.OUTDATED;
        }
        final Draft draft = effects.executeOn(view, index);
        publish(index, draft.view().at(view.moment()), draft.events());
        return effects.reply();
    }

    /** Makes a draft the state, at once: a reader sees all of an entry or none of it. */
    private void publish(long index, KvView after, List<Draft.Event> events) {
        final KvView before = view;
        view = after;
        final SnapshotUnderWay written = snapshot.get();
        if (written != null) {
            written.keeps(before, events, entryBytes);
        }
        for (final Draft.Event event : events) {
            switch (event) {
                case Draft.Replaced replaced -> {
                    if (replaced.change() == Draft.Change.CREATED) {
                        listeners.forEach(listener -> listener.created(replaced.key()));
                    } else if (replaced.change() == Draft.Change.EDITED) {
                        listeners.forEach(listener -> listener.edited(replaced.key()));
                    } else if (replaced.change() == Draft.Change.REMOVED && after.knowsTime()) {
                        removals.add(replaced.key(), index);
                    }
                }
                case Draft.Cleared cleared -> removals.addAll(index);
                case Draft.Published(byte[] channel, byte[] message) ->
                    listeners.forEach(listener -> listener.published(index, channel, message));
            }
        }
    }
}
