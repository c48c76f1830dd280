package io.balsa.kv.server.script;

import io.balsa.kv.resp.Call;
import io.balsa.kv.server.route.LocalRoute;
import io.balsa.kv.server.route.Route;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Command;

/**
 * Hands calls to the replica in this process. While scripts run, all commands in sessions go through its
 * {@link ScriptRunner}.
 */
public final class ScriptRoute implements Route {
    private final LocalRoute local;
    private final ScriptRunner runner;
    private Caller caller = Caller.ANONYMOUS;
    /** The latest write that went to {@code runner} since the last {@code flush}, or null. */
    private QueuedWrite last;

    public ScriptRoute(LocalRoute local, ScriptRunner runner) {
        this.local = local;
        this.runner = runner;
    }

    @Override
    public Attempt submit(long client, long sequence, long acknowledged, Command command) {
        return resubmit(client, sequence, acknowledged, command, 0);
    }

    /**
     * Gives a command to {@code runner}, behind {@code last}, if the runner is active or the leader must execute the
     * command before logging its effects, as with a script. Any other command goes straight to {@code local}.
     */
    @Override
    public Attempt resubmit(long client, long sequence, long acknowledged, Command command, int outdated) {
        if (!command.runsAtLeader() && !runner.isActive()) {
            return local.submit(client, sequence, acknowledged, command);
        }
        final QueuedWrite write = new QueuedWrite(caller, client, sequence, acknowledged, command, outdated);
        runner.submit(write, last);
        last = write;
        return write;
    }

    /** Bypasses {@code runner}, even for a change of sessions or users. */
    @Override
    public Attempt submit(Call call) {
        return local.submit(call);
    }

    @Override
    public void actFor(Caller next) {
        caller = next;
        local.actFor(next);
    }

    /**
     * Flushes {@code local} and ends the chain of this round's writes, so that the next write does not wait for
     * {@code last}.
     */
    @Override
    public void flush() {
        last = null;
        local.flush();
    }

    /** Ends the round of {@code local}. Queued writes stay queued, and only {@code flush} clears {@code last}. */
    @Override
    public void close() {
        local.close();
    }
}
