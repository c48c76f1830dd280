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
import io.balsa.kv.store.Footprint;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.kv.store.KvView;
import io.balsa.kv.store.Lifetimes;
import io.balsa.kv.store.Right;
import io.balsa.kv.store.Users;
import io.balsa.raft.Completion;
import io.balsa.raft.Outcome;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Levels;

/** Hands calls to the replica in this process. */
public final class LocalRoute implements Route {
    public static final KvReply.Failure UNCONFIRMED = new KvReply.Failure(KvReply.Code.UNAVAILABLE,
        "this node could not learn from a leader who has access; not executed. Try later, or with the cluster key");
    /** Tried again, since a new leader knows the clocks within a moment. */
    private static final Result TIME_LAGS = new Result.Refused(Lifetimes.TIME_LAGS, true);
    private static final Result TOO_MUCH_AT_ONCE = Result.Refused.of(KvReply.Code.OOM, "this needs more memory than "
        + "the heap has for one request; not executed. Do less at a time, delete keys, or give the nodes more heap",
        false);

    private final Replica replica;
    private final KvStateMachine machine;
    private final GrowthGate gate;
    private final CommandEncoder encoder = new CommandEncoder();
    /** Null: this route asks for its reads itself. */
    private final SharedReads shared;
    private final ConnectionReads reads;
    private final BooleanSupplier usersAreConfirmed;
    private Caller caller = Caller.ANONYMOUS;
    /** One read index serves all reads of a round: it is requested after all of them arrived. */
    private ReadBarrier barrier;

    public LocalRoute(Replica replica, KvStateMachine machine, GrowthGate gate) {
        this(replica, machine, gate, null, new ConnectionReads(), () -> true);
    }

    /** Makes the route of one connection. Where {@code shared} asks for its reads, nothing here waits. */
    public LocalRoute(Replica replica, KvStateMachine machine, GrowthGate gate, SharedReads shared,
                      ConnectionReads reads, BooleanSupplier usersAreConfirmed) {
        this.replica = replica;
        this.machine = machine;
        this.gate = gate;
        this.shared = shared;
        this.reads = reads;
        this.usersAreConfirmed = usersAreConfirmed;
    }

    /** A store without users names no caller in its log, which programs of level 1 must be able to read. */
    @Override
    public void actFor(Caller next) {
        caller = next;
        encoder.actFor(next.holdsKey() && machine.users().isInitial() ? Caller.ANONYMOUS : next);
    }

    @Override
    public Attempt submit(long client, long sequence, long acknowledged, Command command) {
        if (couldEndEarly(command)) {
            final Write refused = new Write(gate, 0, false);
            refused.complete(TIME_LAGS);
            return refused;
        }
        if (replica.leadership().level() < Levels.COUNTED_WORK
            && Footprint.exceeds(machine.view(), command, gate.allowance())) {
            return new Unsent(TOO_MUCH_AT_ONCE);
        }
        final long growth = gate.admit(command);
        // A follower leaves it to the leader. Where nothing may wait it is tried again.
        if (growth == GrowthGate.REFUSED && (shared != null || replica.leadership().leads())) {
            final Write refused = new Write(gate, 0, false);
            refused.complete(new Result.Refused(gate.refusal(), shared != null));
            return refused;
        }
        return offer(encoder.execute(client, sequence, acknowledged, withAllowance(command)), Math.max(0, growth));
    }

    /** Hands over the effects of a script run, which has measured their growth. */
    public Attempt submit(long client, long sequence, long acknowledged, Command effects, long growth) {
        if (couldEndEarly(effects)) {
            return new Unsent(TIME_LAGS);
        }
        return growth == 0 || gate.tryReserve(growth)
            ? offer(encoder.execute(client, sequence, acknowledged, withAllowance(effects)), growth)
            : new Unsent(new Result.Refused(gate.refusal(), false));
    }

    /** Returns a command as it goes into the log. */
    public Command withAllowance(Command command) {
        return replica.leadership().level() >= Levels.COUNTED_WORK ? command.allowing(gate.allowance()) : command;
    }

    /** A follower leaves it to the leader. */
    private boolean couldEndEarly(Command command) {
        return machine.timeLags() && (shared != null || replica.leadership().leads())
            && Lifetimes.areStartedBy(command);
    }

    @Override
    public Attempt submit(Call call) {
        return switch (call) {
            case Call.OpenSession open -> offer(encoder.open(), 0);
            case Call.CloseSession close -> offer(encoder.close(close.client()), 0);
            case Call.ChangeUsers change -> offer(encoder.change(change.change()), 0);
            case Call.Look look -> look(look);
            case Call.Update update -> throw new IllegalArgumentException("an update needs a session");
        };
    }

    @Override
    public void flush() {
        // offered is sent
    }

    @Override
    public void close() {
        barrier = null;
    }

    private Attempt offer(int length, long growth) {
        final Write write = new Write(gate, growth, caller.holdsKey());
        write.onOffered(replica.offer(encoder.buffer(), 0, length, write));
        return write;
    }

    private Attempt look(Call.Look look) {
        if (shared != null) {
            barrier = shared.next(reads.needed());
        } else if (barrier == null) {
            barrier = new ReadBarrier(reads.needed());
            barrier.ask(replica);
        }
        return new Read(barrier, look, this);
    }

    /** Reads only when awaited: by then this connection's earlier writes are applied here. */
    private record Read(ReadBarrier barrier, Call.Look look, LocalRoute route) implements Attempt {
        @Override
        public boolean isRefused() {
            return barrier.isRefused();
        }

        @Override
        public boolean wakeWhenDone(Runnable wake) {
            return barrier.wakeWhenDone(wake);
        }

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
            return route.reads.build(memory -> answer(readIndex, memory));
        }

        private Result answer(long readIndex, LongPredicate memory) {
            route.reads.serving(barrier.reading, route.replica);
            final KvView view = route.machine.view();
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

    /** Waits until a command is committed; the answer is its reply. */
    private static final class Write extends ReplicaCall implements Completion<KvReply> {
        private final GrowthGate gate;
        private final long growth;
        /** A key holder was logged as anonymous before this member had applied the users, and is named next time. */
        private final boolean mayRetry;

        /** Holds the growth that {@code gate} admitted until the write is settled. */
        Write(GrowthGate gate, long growth, boolean mayRetry) {
            this.gate = gate;
            this.growth = growth;
            this.mayRetry = mayRetry;
        }

        @Override
        public void complete(Result outcome) {
            gate.settled(growth);
            super.complete(outcome);
        }

        @Override
        public void onCommitted(long index, KvReply reply) {
            // A command that its caller may not run has used no number of its session.
            complete(reply instanceof KvReply.Failure failure
                && (failure.code() == KvReply.Code.NOAUTH || failure.code() == KvReply.Code.NOPERM)
                    ? new Result.Refused(failure, mayRetry) : new Result.Answered(reply));
        }

        @Override
        public void onRejected(Outcome.Reason reason, int leaderHint) {
            refuse(reason);
        }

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
