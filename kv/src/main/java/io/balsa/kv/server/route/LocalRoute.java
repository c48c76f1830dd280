package io.balsa.kv.server.route;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

import io.balsa.kv.command.Work;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.server.Replica;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.CommandEncoder;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.kv.store.KvView;
import io.balsa.kv.store.Right;
import io.balsa.kv.store.Users;
import io.balsa.raft.Completion;
import io.balsa.raft.Outcome;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Levels;

/**
 * Hands calls to the replica in this process. A round consists of the calls up to the next {@code close}. A command's
 * growth is the bytes that it may add to the state, and its allowance is the memory that it may take beside the state.
 */
public final class LocalRoute implements Route {
    public static final KvReply.Failure UNCONFIRMED = new KvReply.Failure(KvReply.Code.UNAVAILABLE,
        "this node could not learn from a leader who has access; not executed. Try later, or with the cluster key");
    private static final KvReply.Failure NO_TIME = new KvReply.Failure(KvReply.Code.UNAVAILABLE,
        "this node has not learnt the time from a leader since its start; not executed. Try later");

    private final Replica replica;
    private final KvStateMachine machine;
    private final GrowthGate gate;
    private final CommandEncoder encoder = new CommandEncoder();
    /** Batches the read index requests of a socket loop, or is null if this route makes its own. */
    private final SharedReads shared;
    private final ConnectionReads reads;
    /** Returns false while this node has yet to learn the users, from its directory or from a leader. */
    private final BooleanSupplier usersAreConfirmed;
    private Caller caller = Caller.ANONYMOUS;
    /** One read index serves all reads of a round: it is requested after all of them arrived. */
    private ReadBarrier barrier;

    /** Creates a blocking route that has no budget for replies, and takes the users as confirmed. */
    public LocalRoute(Replica replica, KvStateMachine machine, GrowthGate gate) {
        this(replica, machine, gate, null, new ConnectionReads(), () -> true);
    }

    /**
     * Creates the route of one connection. With {@code shared} it serves a socket loop; with null, a blocking thread.
     */
    public LocalRoute(Replica replica, KvStateMachine machine, GrowthGate gate, SharedReads shared,
                      ConnectionReads reads, BooleanSupplier usersAreConfirmed) {
        this.replica = replica;
        this.machine = machine;
        this.gate = gate;
        this.shared = shared;
        this.reads = reads;
        this.usersAreConfirmed = usersAreConfirmed;
    }

    @Override
    public void actFor(Caller next) {
        caller = next;
        encoder.actFor(next);
    }

    /**
     * Proposes {@code command} with its memory allowance, and reserves its growth at {@code gate}. If
     * {@code checksAdmission} holds, it refuses a command for which the store is too full.
     */
    @Override
    public Attempt submit(long client, long sequence, long acknowledged, Command command) {
        final long growth = gate.admit(command);
        // On the socket loop the refusal is provisional: the pipeline retries on a thread that may block.
        if (growth == GrowthGate.REFUSED && checksAdmission()) {
            final Write refused = new Write(gate, 0);
            refused.complete(new Result.Refused(gate.refusal(), isNonBlocking()));
            return refused;
        }
        return offer(encoder.execute(client, sequence, acknowledged, withAllowance(command)), Math.max(0, growth));
    }

    /**
     * Proposes the {@code effects} of a script run, which has measured that they add {@code growth} bytes to the state.
     * It refuses them if the store lacks that room.
     */
    public Attempt submit(long client, long sequence, long acknowledged, Command effects, long growth) {
        return growth == 0 || gate.tryReserve(growth)
            ? offer(encoder.execute(client, sequence, acknowledged, withAllowance(effects)), growth)
            : new Unsent(new Result.Refused(gate.refusal(), false));
    }

    /** Returns {@code command} as it is logged: with the current memory allowance, and the rules of the level. */
    public Command withAllowance(Command command) {
        return (replica.leadership().level() >= Levels.CHECKED_DUMPS ? command.checkingDumps() : command)
            .allowing(gate.allowance());
    }

    /**
     * Tells whether this route refuses writes for a full store. A follower's blocking route leaves that to the leader.
     * A non-blocking route always checks, since its refusals are retried.
     */
    private boolean checksAdmission() {
        return isNonBlocking() || replica.leadership().leads();
    }

    /** Tells whether this route serves a socket loop, whose thread must not block. */
    private boolean isNonBlocking() {
        return shared != null;
    }

    /** Proposes a change of sessions or users, or starts a read. Throws for an update, which needs a session. */
    @Override
    public Attempt submit(Call call) {
        return switch (call) {
            case Call.OpenSession open -> offer(encoder.open(), 0);
            case Call.CloseSession close -> offer(encoder.close(close.client()), 0);
            case Call.ChangeUsers change -> offer(encoder.change(change.change()), 0);
            case Call.Look look -> startRead(look);
            case Call.Update update -> throw new IllegalArgumentException("an update needs a session");
        };
    }

    /** Does nothing, since this route buffers no calls. */
    @Override
    public void flush() {
        // Each call was offered to the replica when it was submitted.
    }

    /** Forgets {@code barrier}, so that the next round gets a new read index. The route stays usable. */
    @Override
    public void close() {
        barrier = null;
    }

    /** Proposes the first {@code length} bytes of the encoder's buffer, for which {@code growth} bytes are reserved. */
    private Attempt offer(int length, long growth) {
        final Write write = new Write(gate, growth);
        write.onOffered(replica.offer(encoder.buffer(), 0, length, write));
        return write;
    }

    /**
     * Starts a read that bypasses the log, behind the read barrier of this round or of the socket loop. On a blocking
     * route, the first read of a round creates {@code barrier} and submits it to the replica.
     */
    private Attempt startRead(Call.Look look) {
        if (isNonBlocking()) {
            barrier = shared.next(reads.needed());
        } else if (barrier == null) {
            barrier = new ReadBarrier(reads.needed());
            barrier.ask(replica);
        }
        return new Read(barrier, look, this);
    }

    /** Executes a read only when it is awaited, since by then the connection's earlier writes are applied here. */
    private record Read(ReadBarrier barrier, Call.Look look, LocalRoute route) implements Attempt {
        @Override
        public boolean isRefused() {
            return barrier.isRefused();
        }

        @Override
        public boolean wakeWhenDone(Runnable wake) {
            return barrier.wakeWhenDone(wake);
        }

        /**
         * Awaits the barrier and, if that succeeds, executes the read anew at each call. A stale read is refused while
         * the users are unconfirmed, unless the caller holds the cluster key.
         */
        @Override
        public Result await(long deadlineNs) {
            final Result result = barrier.await(deadlineNs);
            if (!(result instanceof Result.Answered(KvReply.Int(long readIndex)))) {
                return result;
            }
            if (barrier.reading.equals(Reading.STALE) && !route.caller.holdsKey()
                && !route.usersAreConfirmed.getAsBoolean()) {
                return new Result.Refused(UNCONFIRMED, true);
            }
            // A transaction would pass its WATCH though a read had taken a live key for expired.
            if (barrier.reading.equals(Reading.STALE) && look instanceof Call.Revision && route.machine.mayLackGap()) {
                return new Result.Refused(NO_TIME, true);
            }
            return route.reads.build(memory -> answer(readIndex, memory));
        }

        /**
         * Notes the state's age in {@code reads}, checks the caller's rights, and reads the current view. The result is
         * {@code Lost} if the state was dropped to make room for a snapshot.
         *
         * @param memory grants or denies the bytes that a point read takes
         */
        private Result answer(long readIndex, LongPredicate memory) {
            route.reads.serving(barrier.reading, route.replica);
            final KvView view =
                barrier.reading.equals(Reading.STALE) ? route.machine.staleView() : route.machine.view();
            final Users users = route.machine.users();
            if (!look.isAllowed(users, route.caller)) {
                return new Result.Answered(
                    users.refusal(route.caller, Right.READ, new String(look.words().getFirst(), US_ASCII)));
            }
            if (view.isReplaced()) {
                return new Result.Lost("the state of this node is being replaced");
            }
            return new Result.Answered(look instanceof Call.Point(Command command)
                ? view.read(command, Work.ofRead(route.gate.allowance(), memory)) : look.at(view, users, readIndex));
        }
    }

    /** Receives the outcome of a proposed command from the replica. */
    private static final class Write extends ReplicaCall implements Completion<KvReply> {
        private final GrowthGate gate;
        private final long growth;

        /** Holds the growth that {@code gate} admitted until the write is settled. */
        Write(GrowthGate gate, long growth) {
            this.gate = gate;
            this.growth = growth;
        }

        /** Releases the reserved {@code growth} and publishes the outcome. It must be called only once. */
        @Override
        public void complete(Result outcome) {
            gate.settled(growth);
            super.complete(outcome);
        }

        /** Completes with the reply, except that NOAUTH and NOPERM become refusals. */
        @Override
        public void onCommitted(long index, KvReply reply) {
            // A command that its caller may not run has used no number of its session.
            complete(reply instanceof KvReply.Failure failure
                && (failure.code() == KvReply.Code.NOAUTH || failure.code() == KvReply.Code.NOPERM)
                    ? new Result.Refused(failure, false) : new Result.Answered(reply));
        }

        @Override
        public void onRejected(Outcome.Reason reason, int leaderHint) {
            refuse(reason);
        }

        /** Completes with {@code Lost}, since the command may or may not be committed. */
        @Override
        public void onIndeterminate(Outcome.Cause cause) {
            complete(new Result.Lost(switch (cause) {
                case TIMEOUT -> "no majority stored it in time";
                case LEADERSHIP_LOST -> "the leader changed while it was under way";
                case STOPPED -> "the node stopped while it was under way";
                case INTERRUPTED -> "this node is closing";
            }));
        }
    }
}
