package io.balsa.kv.store;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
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
import io.balsa.raft.shared.CountsGaps;
import io.balsa.raft.shared.StartsEmpty;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Applies the commands of kv.xml to the replicated store, an ordered map from keys to items. Each command is executed
 * once per session and sequence number ({@link Sessions}). The same log always gives the same replies.
 *
 * <p>One thread at a time may call {@link #apply}; any thread may call {@link #view}.
 */
public final class KvStateMachine implements StateMachine<KvReply>, Timed, CountsGaps, StartsEmpty {
    /** The most expired keys that one time entry removes. The others count as absent until later entries do so. */
    static final int EXPIRIES_AT_ONCE = 500;
    /**
     * Answers a command that needs the time before the state has one. No node proposes such a command; executing it
     * would leave a state that a snapshot of level 1 cannot hold.
     */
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
    /** The length of the command that is being applied, or else of the last one. */
    private int entryBytes;
    /** The date of the time entry that is being applied, or 0 below the level that has dates. */
    private long toldDate;
    /** The latest bound of that date, or {@code UNBOUNDED} unless {@code keepsLatestDate}. */
    private long toldLatestDate = UNBOUNDED;
    private boolean keepsLatestDate;
    private volatile boolean isGapCounted;
    /** Remembers the latest removed keys, so that WATCH notices a key that came and went. */
    private Removals removals = new Removals();
    private volatile KvView view = KvView.EMPTY;
    private volatile Users users = Users.INITIAL;
    private volatile int sessionCount;
    private volatile LongSupplier clientBytes = () -> 0;
    /** The snapshot in progress. The reference is weak, since the engine holds the snapshot while it needs it. */
    private volatile WeakReference<SnapshotUnderWay> snapshot = new WeakReference<>(null);

    /** Creates an empty state machine with the default session bounds and no heap limit. */
    public KvStateMachine() {
        this(Sessions.Bounds.DEFAULT);
    }

    /** Creates an empty state machine with no heap limit. */
    public KvStateMachine(Sessions.Bounds bounds) {
        this(bounds, HeapShare.UNLIMITED);
    }

    /**
     * Creates a state machine that throws, and so stops its node, if the keys and values outgrow the capacity of
     * {@code share}.
     */
    public KvStateMachine(Sessions.Bounds bounds, HeapShare share) {
        this.bounds = bounds;
        this.share = share;
        this.sessions = new Sessions(bounds);
        // This dry run loads the command classes, which would otherwise delay the first write.
        new Execution(Draft.scratch(view, 0)).run(new Command(OpCode.INCRBY, List.of(new byte[0])));
    }

    /** Returns how much of the heap the state may take. */
    public HeapShare share() {
        return share;
    }

    /** Returns the heap bytes of the state, plus those that a snapshot in progress keeps alive. For any thread. */
    public long heapBytes() {
        return stateBytes.get() + keptBytes(snapshot.get());
    }

    /**
     * Returns an immutable view of the keys after the last applied command, in constant time. It is
     * {@code KvView.REPLACED}, which must not be read, once {@code restore} has dropped the old state and until it
     * succeeds.
     */
    public KvView view() {
        return view;
    }

    /**
     * Returns the view for a read that no leader has confirmed. While the view {@link #mayLackGap}, that hides the keys
     * which have expired by this node's wall clock. For any thread.
     */
    public KvView staleView() {
        final boolean isCounted = isGapCounted; // first, since an older view may lack the gap
        final KvView keys = view;
        return isCounted || !expiresInGaps(keys) ? keys : keys.at(keys.moment().afterGapUntil(ownClock()));
    }

    /** Tells whether keys of the view may have expired while all nodes were down. For any thread. */
    public boolean mayLackGap() {
        return !isGapCounted && expiresInGaps(view);
    }

    private static boolean expiresInGaps(KvView keys) {
        return keys.moment().hasLatestDate() && !keys.expiries().isEmpty();
    }

    /** Returns the users, which are at least as new as any {@link #view} taken before. For any thread. */
    public Users users() {
        return users;
    }

    /** Returns the number of open sessions after the last applied command. */
    public int sessionCount() {
        return sessionCount;
    }

    /**
     * Applies one entry and returns its reply. Throws, and so stops the node, if the entry is damaged or unknown to
     * this version, or if the keys outgrow the capacity of {@code share}.
     */
    @Override
    public KvReply apply(long index, long term, DirectBuffer command, int offset, int length) {
        check.requireWhole(index, command, offset, length);
        entryBytes = length;
        final KvReply reply = execute(index, command, offset, Caller.ANONYMOUS);
        accountForHeap();
        return reply;
    }

    /**
     * Records the date for the next {@link #onTime}. The date moves backwards only after the keys that expired by the
     * old date are removed, since they would otherwise reappear.
     */
    @Override
    public void onDate(long millis) {
        final KvView keys = view;
        final Moment moment = keys.moment();
        final long first = keys.expiries().isEmpty() ? NEVER : keys.expiries().first().at();
        toldDate = moment.isDated(first) && moment.isDue(first) ? Math.max(moment.date(), millis) : millis;
    }

    /** Returns the current view's date in milliseconds since 1970, or the cluster time while there is no date. */
    @Override
    public long date() {
        return view.moment().shownDate();
    }

    @Override
    public void onLevel(int level) {
        keepsLatestDate = level >= Levels.GAPS;
    }

    @Override
    public void onLatestDate(long millis) {
        toldLatestDate = keepsLatestDate && millis > 0 && toldDate > 0 ? millis : UNBOUNDED;
    }

    @Override
    public long latestDate() {
        return view.moment().latestDate();
    }

    @Override
    public void onGapCounted() {
        isGapCounted = true;
    }

    /** Always returns true, which asks for a cluster time that does not leap while a TTL runs. */
    @Override
    public boolean countsLifetimes() {
        return true;
    }

    /**
     * Advances the cluster time to {@code millis}, sets the date to {@code toldDate}, and removes up to
     * {@link #EXPIRIES_AT_ONCE} expired keys.
     */
    @Override
    public void onTime(long index, long millis) {
        final Draft draft = new Draft(view.at(new Moment(millis, toldDate, toldLatestDate)), index, index);
        draft.removeExpired(EXPIRIES_AT_ONCE);
        publish(index, draft.view(), draft.events());
        accountForHeap();
    }

    @Override
    public long now() {
        return view.now();
    }

    /**
     * Returns the cluster time of the next expiry, but at least {@code now() + 1}, or {@code NEVER} if no key expires.
     * A state without a time returns 1 to get one at once, since commands with {@link Needs} wait for it.
     */
    @Override
    public long wakeAt() {
        final KvView keys = view;
        if (!keys.knowsTime()) {
            return 1;
        }
        final KvView.Expiry next = keys.nextExpiry();
        return next == null ? NEVER : Math.max(keys.now() + 1, keys.moment().dueAt(next.at()));
    }

    /** Sets the supplier of the heap bytes that clients hold, which a snapshot must leave free. For any thread. */
    public void shareHeapWith(LongSupplier bytes) {
        clientBytes = bytes;
    }

    /** Adds a listener. Any thread. */
    public void listen(StoreListener listener) {
        listeners.add(listener);
    }

    /** Returns the heap bytes that a snapshot in progress keeps alive, or 0 if {@code written} is null. */
    private static long keptBytes(SnapshotUnderWay written) {
        return written == null ? 0 : written.keptBytes();
    }

    /**
     * Updates {@code stateBytes}, and abandons a snapshot in progress if the heap cannot hold it too. Throws if the
     * keys and values alone exceed the capacity: the node must stop, since refusing the command would make it diverge.
     * The sessions' replies have their own bound and are left out of that check, or reads could stop all nodes.
     */
    private void accountForHeap() {
        final long pairs = view.heapBytes();
        share.require(pairs);
        final SnapshotUnderWay written = snapshot.get();
        final long kept = keptBytes(written);
        if (kept > 0 && pairs + kept + sessions.heapBytes() + clientBytes.getAsLong() > share.withSnapshot()) {
            written.giveUp();
        }
        stateBytes.lazySet(pairs + sessions.heapBytes());
    }

    /**
     * Applies the message at {@code offset}: executes a command, opens or closes a session, or changes the users. Only
     * the change of users is applied without a check of rights. An AsUser prefix sets the caller of the message behind
     * it. An unknown kind of message throws.
     */
    private KvReply execute(long index, DirectBuffer command, int offset, Caller caller) {
        header.wrap(command, offset);
        return switch (header.templateId()) {
            case ExecuteDecoder.TEMPLATE_ID -> applyExecute(index, command, offset, caller);
            case OpenSessionDecoder.TEMPLATE_ID -> users.allowsSessions(caller)
                ? updateSessionCount(sessions.open(index, caller.owner()))
                : users.refusal(caller, Right.WRITE, "BALSA.OPEN");
            case CloseSessionDecoder.TEMPLATE_ID -> users.allowsSessions(caller)
                ? updateSessionCount(
                    sessions.close(close.wrapAndApplyHeader(command, offset, header).client(), caller.owner()))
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

    /** Applies a change of users. Replies 1 if this entry or an earlier copy of it made the change, or else 0. */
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

    /** Returns a hash of the whole state. Each command updates the hash for just the data that it touches. */
    @Override
    public long stateHash() {
        return stateHash(view, removals, sessions.digest(), users);
    }

    /** Combines the digests of a state. Users and time count only once set, so a state of level 1 keeps its hash. */
    static long stateHash(KvView view, Removals removals, long sessions, Users users) {
        final long pairs = !view.knowsTime() ? view.digest()
            : Digest.of(Digest.of(view.digest(), removals.digest()),
                Digest.of(view.now(), Digest.of(view.revision(), view.written())));
        final long dated = view.moment().hasDate() ? Digest.of(pairs, view.moment().date()) : pairs;
        final long bounded = view.moment().hasLatestDate() ? Digest.of(dated, view.moment().latestDate()) : dated;
        final long data = Digest.of(bounded, sessions);
        final long digest = users.isInitial() ? data : Digest.of(data, users.digest());
        return digest == NO_HASH ? 1 : digest;
    }

    /**
     * Captures the state for a snapshot without copying the data: the map is persistent, and sessions are
     * copy-on-write. The bounded {@code removals} are copied. Later changes are charged to this snapshot, which is
     * abandoned if the heap cannot hold what it keeps alive.
     */
    @Override
    public Optional<View> freeze() {
        final SnapshotUnderWay written = new SnapshotUnderWay(
            new KvSnapshot(sessions.freeze(), view, users, new Removals(removals)),
            () -> share.growth() - stateBytes.get());
        snapshot = new WeakReference<>(written);
        return Optional.of(written);
    }

    /**
     * Replaces the state by a snapshot. Readers see the old state until the new one is complete, and also if loading
     * fails. If the heap cannot hold both, the old state is dropped first. Readers then see {@code KvView.REPLACED},
     * even after a failure. The listeners are told of a success.
     */
    @Override
    public void restore(InputStream state) throws IOException {
        final KvSnapshot.Restored restored = KvSnapshot.read(state, bounds, this::makeRoomFor);
        sessions = restored.sessions();
        users = restored.users();
        removals = restored.removals();
        view = restored.view();
        toldDate = view.moment().date();
        toldLatestDate = view.moment().latestDate();
        sessionCount = sessions.size();
        accountForHeap();
        listeners.forEach(StoreListener::restored);
    }

    /**
     * Drops the old state if the heap cannot hold it beside the part of a snapshot that is restored so far. That also
     * abandons a snapshot that is being written. Throws if {@code pairBytes}, the heap of the restored keys and values,
     * alone exceeds the capacity.
     */
    private void makeRoomFor(Sessions restored, long pairBytes) {
        share.require(pairBytes);
        if (!view.isReplaced()
            && restored.heapBytes() + pairBytes + view.heapBytes() + sessions.heapBytes() > share.withSnapshot()) {
            final SnapshotUnderWay written = snapshot.get();
            if (written != null) {
                written.giveUp();
            }
            view = KvView.REPLACED;
            sessions = new Sessions(bounds);
        }
    }

    /** Updates {@code sessionCount}, and returns {@code reply} unchanged. */
    private KvReply updateSessionCount(KvReply reply) {
        sessionCount = sessions.size();
        return reply;
    }

    /**
     * Checks the caller's rights and the session, executes the command, and stores the reply in the session. A
     * duplicate gets the stored reply instead. The sequence number stays unused if a check fails, or if the reply is
     * {@code Effects.OUTDATED}.
     */
    private KvReply applyExecute(long index, DirectBuffer buffer, int offset, Caller caller) {
        execute.wrapAndApplyHeader(buffer, offset, header);
        final Command command = Command.of(execute);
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

    /**
     * Executes an admitted command, and publishes its changes. It changes nothing and returns {@code BEFORE_TIME} if
     * the command has {@code Needs} and the state has no time, or a null array if a watched key has changed.
     */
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

    /**
     * Applies the {@code effects} of a script, unless a watched key has changed or the effects are outdated. The reply
     * is then a null array or {@code Effects.OUTDATED}, respectively.
     */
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

    /**
     * Makes {@code after} the current view atomically, so that a reader sees all of an entry or none of it. Then passes
     * {@code events} to the snapshot in progress, the listeners and {@code removals}.
     */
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
