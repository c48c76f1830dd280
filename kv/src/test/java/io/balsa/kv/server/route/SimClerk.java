package io.balsa.kv.server.route;

import static io.balsa.kv.store.Commands.command;
import static io.balsa.kv.store.Commands.incrby;
import static io.balsa.kv.store.Commands.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.Request;
import io.balsa.kv.script.Scripts;
import io.balsa.kv.server.script.ScriptRunner;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Effects;
import io.balsa.kv.store.KvView;
import io.balsa.kv.store.ScriptRun;
import io.balsa.kv.wire.OpCode;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.testkit.checks.Violation;

/**
 * A client of simulated servers: one operation at a time, tried for ever. It follows the rules of
 * {@link io.balsa.kv.client.ClientCalls}, which cannot be used itself since it waits on sockets and by the wall clock:
 * a write keeps its session and number over every attempt, whoever it goes to; only a reply tells what became of it;
 * the server that answered is asked first next time; one that is silent or does not lead is left, for the one it names
 * if it names one.
 *
 * <p>Each call belongs to the script that makes it.
 */
public final class SimClerk {
    private static final long MILLISECOND = 1_000_000;
    private static final long FIRST_PAUSE_NS = 2 * MILLISECOND;
    private static final long MAX_PAUSE_NS = 16 * MILLISECOND;
    private static final long FIRST_TIMEOUT_NS = 400 * MILLISECOND;
    private static final long NO_SESSION = 0;
    private static final int NOWHERE = -1;

    private final SimStore store;
    private final boolean[] reached;
    private int next;
    /** Where nobody answered last: whoever names it may not know yet that it is gone. */
    private int deadEnd = NOWHERE;
    private long session = NO_SESSION;
    private long lastExecuted;

    SimClerk(SimStore store, int... servers) {
        this.store = store;
        this.reached = new boolean[store.lab().size()];
        reach(servers);
        while (!reached[next]) {
            next++;
        }
    }

    /** From now on it reaches these servers and no others; all, if none is named. */
    public void reach(int... servers) {
        Arrays.fill(reached, servers.length == 0);
        for (final int server : servers) {
            reached[server] = true;
        }
    }

    boolean reaches(int server) {
        return reached[server];
    }

    /** The value, empty if there is none. */
    public String get(String key) {
        final KvReply reply = ask(new Request.Plain(new Call.Point(command(OpCode.GET, key))));
        if (!(reply instanceof KvReply.Bulk bulk)) {
            throw new Violation("GET is answered " + reply);
        }
        store.onOperation();
        return bulk.value() == null ? "" : text(bulk.value());
    }

    public void put(String key, String value) {
        if (!(write(command(OpCode.SET, key, value)) instanceof KvReply.Ok)) {
            throw new Violation("SET is not answered OK");
        }
    }

    /** Returns the length of the value thereafter. */
    public long append(String key, String value) {
        return numberOf(write(command(OpCode.APPEND, key, value)));
    }

    /** Adds one and returns the sum. */
    public long increment(String key) {
        return numberOf(write(incrby(key, 1)));
    }

    /** Returns the revision of the store, as WATCH asks for it. */
    public long revision() {
        return numberOf(ask(new Request.Plain(new Call.Revision())));
    }

    /** Executes any command. A script runs on the view of any server, however stale, until its effects hold. */
    public KvReply execute(Command command) {
        if (!command.runsAtLeader()) {
            return command.isLook() ? ask(new Request.Plain(new Call.Point(command))) : write(command);
        }
        KvReply reply = Effects.OUTDATED;
        while (reply.equals(Effects.OUTDATED)) {
            store.lab().sleep(1);
            final KvView view = store.machine(store.lab().random().nextInt(reached.length)).view();
            if (view.knowsTime()) {
                reply = write(new ScriptRun(view, new Scripts()::execute,
                    new ScriptRun.Bounds(Long.MAX_VALUE, Levels.newest(), () -> false), 0)
                    .effectsOf(command, Long.MAX_VALUE));
            }
        }
        return reply;
    }

    /** Has the leader's {@link ScriptRunner} run a script behind the entries under way. */
    public KvReply evaluate(Command script) {
        KvReply reply = write(script);
        while (reply.equals(Effects.OUTDATED)) {
            reply = write(script);
        }
        return reply;
    }

    /** Sends writes as one round. From the first that fails on, it repeats them one by one under their numbers. */
    public List<KvReply> pipeline(List<Command> writes) {
        openSession();
        final List<Request> round = new ArrayList<>();
        for (final Command write : writes) {
            round.add(new Request.InSession(session, lastExecuted + 1 + round.size(), lastExecuted, write));
        }
        final List<KvReply> replies = new ArrayList<>();
        for (final KvReply reply : store.callAll(this, next, round, FIRST_TIMEOUT_NS)) {
            if (reply.equals(Effects.OUTDATED) || (reply instanceof KvReply.Failure why && !isOfTheCommand(why))) {
                break;
            }
            replies.add(reply);
            lastExecuted++;
            store.onOperation();
        }
        while (replies.size() < writes.size()) {
            replies.add(evaluate(writes.get(replies.size())));
        }
        return replies;
    }

    /** Ends the session, if there is one. */
    public void close() {
        if (session != NO_SESSION) {
            ask(new Request.Plain(new Call.CloseSession(session)));
            session = NO_SESSION;
        }
    }

    private void openSession() {
        if (session == NO_SESSION) {
            session = numberOf(ask(new Request.Plain(new Call.OpenSession())));
            lastExecuted = 0;
        }
    }

    private KvReply write(Command command) {
        openSession();
        final KvReply reply = ask(new Request.InSession(session, lastExecuted + 1, lastExecuted, command));
        lastExecuted += reply.equals(Effects.OUTDATED) ? 0 : 1;
        store.onOperation();
        return reply;
    }

    private static long numberOf(KvReply reply) {
        if (!(reply instanceof KvReply.Int number)) {
            throw new Violation("a number was to be answered, not " + reply);
        }
        return number.value();
    }

    private KvReply ask(Request request) {
        long timeout = FIRST_TIMEOUT_NS;
        long pause = FIRST_PAUSE_NS;
        while (true) {
            final int asked = next;
            final long before = store.lab().nowNs();
            final KvReply reply = store.call(this, asked, request, timeout);
            if (reply == null) {
                if (store.lab().nowNs() - before >= timeout) {
                    timeout *= 2; // the whole group may be slow: who asks again too soon makes it slower
                }
                deadEnd = asked;
                tryAnother();
            } else if (reply instanceof KvReply.Failure failure && !isOfTheCommand(failure)) {
                switch (failure.code()) {
                    case NOTLEADER -> {
                        pause = follow(failure.message()) ? FIRST_PAUSE_NS : pause;
                    }
                    case OVERLOADED -> {
                        // the same server, a little later
                    }
                    case UNAVAILABLE, UNKNOWN -> tryAnother();
                    case ERR, TOOLARGE, STALE, SEQUENCE, SESSIONEXPIRED, DISKFULL, OOM, NOPROTO, EXECABORT, NOAUTH,
                        NOPERM, WRONGPASS, WRONGTYPE, VERBATIM ->
                        throw new Violation("a client that keeps to the rules is answered " + failure);
                }
            } else {
                deadEnd = NOWHERE;
                return reply;
            }
            store.lab().scripts().sleepNs(pause);
            pause = Math.min(2 * pause, MAX_PAUSE_NS);
        }
    }

    private static boolean isOfTheCommand(KvReply.Failure failure) {
        return failure.equals(Effects.OUTDATED)
            || Set.of(KvReply.Code.ERR, KvReply.Code.WRONGTYPE, KvReply.Code.VERBATIM).contains(failure.code());
    }

    private void tryAnother() {
        do {
            next = (next + 1) % reached.length;
        } while (!reached[next]);
    }

    /** Returns whether it is worth hurrying. */
    private boolean follow(String leader) {
        tryAnother();
        if (leader.equals("?") || !reached[Integer.parseInt(leader)]) {
            return false;
        }
        next = Integer.parseInt(leader);
        return next != deadEnd;
    }
}
