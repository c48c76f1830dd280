package io.balsa.kv.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.CommandEncoder;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.kv.store.KvView;
import io.balsa.kv.store.Right;
import io.balsa.kv.store.Users;
import io.balsa.raft.Completion;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.Reading;
import io.balsa.raft.core.Role;

/** Hands calls to the replica in this process. */
final class LocalRoute implements Route {
    private final Replica replica;
    private final KvStateMachine machine;
    private final GrowthGate gate;
    private final CommandEncoder encoder = new CommandEncoder();
    /** Null: this route asks for its reads itself, and may wait for the replica's status. */
    private final SharedReads shared;
    private final ConnectionReads reads;
    private final BooleanSupplier usersAreConfirmed;
    private Caller caller = Caller.ANONYMOUS;
    /** One question serves all reads of a round: it is asked after all of them arrived. */
    private Permission permission;

    LocalRoute(Replica replica, KvStateMachine machine, GrowthGate gate) {
        this(replica, machine, gate, null, new ConnectionReads(), () -> true);
    }

    /** Makes the route of one connection. Where {@code shared} asks for its reads, nothing here waits. */
    LocalRoute(Replica replica, KvStateMachine machine, GrowthGate gate, SharedReads shared, ConnectionReads reads,
               BooleanSupplier usersAreConfirmed) {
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
        final long growth = gate.admit(command);
        // A follower leaves it to the leader. Where nothing may wait it is not known who leads: it is tried again.
        if (growth == GrowthGate.REFUSED && (shared != null || replica.status().role() == Role.LEADER)) {
            final Write refused = new Write(gate, 0, false);
            refused.complete(new Result.Refused(gate.refusal(), shared != null));
            return refused;
        }
        return offer(encoder.execute(client, sequence, acknowledged, command), Math.max(0, growth));
    }

    /** Hands over the effects of a trial, which has measured their growth. */
    Attempt submit(long client, long sequence, long acknowledged, Command effects, long growth) {
        return growth == 0 || gate.fits(growth)
            ? offer(encoder.execute(client, sequence, acknowledged, effects), growth)
            : new Unsent(new Result.Refused(gate.refusal(), false));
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
        permission = null;
    }

    private Attempt offer(int length, long growth) {
        final Write write = new Write(gate, growth, caller.holdsKey());
        write.taken(replica.offer(encoder.buffer(), 0, length, write));
        return write;
    }

    private Attempt look(Call.Look look) {
        if (shared != null) {
            permission = shared.next(reads.needed());
        } else if (permission == null) {
            permission = new Permission(reads.needed());
            permission.ask(replica);
        }
        return new Read(permission, look, this);
    }

    /** Reads only when awaited: by then this connection's earlier writes are applied here. */
    private record Read(Permission permission, Call.Look look, LocalRoute route) implements Attempt {
        @Override
        public boolean isRefused() {
            return permission.isRefused();
        }

        @Override
        public boolean wakeWhenDone(Runnable wake) {
            return permission.wakeWhenDone(wake);
        }

        @Override
        public Result await(long deadlineNs) {
            final Result result = permission.await(deadlineNs);
            if (!(result instanceof Result.Answered(KvReply.Int(long readIndex)))) {
                return result;
            }
            if (permission.reading.equals(Reading.STALE) && !route.caller.holdsKey()
                && !route.usersAreConfirmed.getAsBoolean()) {
                return new Result.Refused(ReplicatedUsers.UNCONFIRMED, true);
            }
            route.reads.serving(permission.reading, route.replica);
            final KvView view = route.machine.view();
            final Users users = route.machine.users();
            if (!look.isAllowed(users, route.caller)) {
                return new Result.Answered(
                    users.refusal(route.caller, Right.READ, new String(look.words().getFirst(), US_ASCII)));
            }
            return view.isReplaced() ? new Result.Lost("the state of this node is being replaced")
                : new Result.Answered(look.at(view, users, readIndex));
        }
    }

    /** Who is to be told of an answer, and who else. */
    private record Waiter(Runnable wake, Waiter next) {
    }

    /** Waits for the replica's answer, which its loop thread gives once. */
    abstract static class Question implements Attempt {
        private final AtomicReference<Waiter> waiters = new AtomicReference<>();
        private volatile Result result;

        @Override
        public final boolean isRefused() {
            return result instanceof Result.Refused;
        }

        @Override
        public final boolean wakeWhenDone(Runnable wake) {
            if (result != null) {
                return false;
            }
            Waiter next = waiters.get();
            while (!waiters.compareAndSet(next, new Waiter(wake, next))) {
                next = waiters.get();
            }
            return result == null; // published before this look, so that either side sees the other
        }

        @Override
        public final Result await(long deadlineNs) {
            final Thread thread = Thread.currentThread();
            if (result == null && wakeWhenDone(() -> LockSupport.unpark(thread))) {
                while (result == null) {
                    final long left = deadlineNs - System.nanoTime();
                    if (left <= 0) {
                        return new Result.Lost("no majority answered in time");
                    }
                    if (thread.isInterrupted()) {
                        return new Result.Lost("this node is closing");
                    }
                    LockSupport.parkNanos(this, left);
                }
            }
            return result;
        }

        /** Takes what the engine returned when the question was offered. */
        final void taken(int code) {
            switch (code) {
                case RaftNode.ACCEPTED -> {
                    // the completion tells the rest
                }
                case RaftNode.OVERLOADED -> refuse(Outcome.Reason.OVERLOADED);
                case RaftNode.TOO_LARGE -> refuse(Outcome.Reason.TOO_LARGE);
                case RaftNode.STOPPED -> refuse(Outcome.Reason.STOPPED);
                default -> throw new IllegalStateException("the engine returned " + code);
            }
        }

        final void refuse(Outcome.Reason reason) {
            complete(Result.Refused.because(reason));
        }

        void complete(Result outcome) {
            result = outcome;
            for (Waiter waiter = waiters.getAndSet(null); waiter != null; waiter = waiter.next) {
                waiter.wake.run();
            }
        }
    }

    /** Waits until a command is committed; the answer is its reply. */
    private static final class Write extends Question implements Completion<KvReply> {
        private final GrowthGate gate;
        private final long growth;
        /** A key holder was logged as anonymous before this node had applied the users, and is named next time. */
        private final boolean mayRetry;

        /** Holds the growth that {@code gate} admitted until the write is settled. */
        Write(GrowthGate gate, long growth, boolean mayRetry) {
            this.gate = gate;
            this.growth = growth;
            this.mayRetry = mayRetry;
        }

        @Override
        void complete(Result outcome) {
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

    /** Waits until the replica may be read; the answer is the read index. */
    static final class Permission extends Question implements ReadCompletion {
        private final Reading reading;

        Permission(Reading reading) {
            this.reading = reading;
        }

        void ask(Replica replica) {
            taken(replica.offerRead(reading, this));
        }

        @Override
        public void onReadable(long readIndex) {
            complete(new Result.Answered(new KvReply.Int(readIndex)));
        }

        @Override
        public void onNotReadable(Outcome.Reason reason, int leaderHint) {
            refuse(reason);
        }
    }
}
