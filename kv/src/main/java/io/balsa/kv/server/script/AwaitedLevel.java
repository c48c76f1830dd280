package io.balsa.kv.server.script;

import java.util.concurrent.TimeUnit;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.server.route.LevelGate;
import io.balsa.kv.server.route.ReplicaCall;
import io.balsa.kv.server.route.Route;
import io.balsa.kv.store.ScriptRun;

/** Refuses a script that calls a command above the group's level, once it is clear that no upgrade is under way. */
final class AwaitedLevel implements Route.Attempt {
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(2);

    private final ReplicaCall verdict = new ReplicaCall() {
    };

    /** Waits on a thread of its own, so that other scripts go on. */
    AwaitedLevel(LevelGate levels, ScriptRun.LevelException missing) {
        Thread.ofVirtual().name("resp-level").start(() -> {
            final KvReply.Failure refusal = levels.await("the script's call of " + missing.command, missing.level,
                System.nanoTime() + PATIENCE_NS);
            verdict.complete(refusal == null ? QueuedWrite.BUSY // the next attempt has the level
                : new Route.Result.Refused(refusal, false));
        });
    }

    @Override
    public boolean isRefused() {
        return true;
    }

    @Override
    public boolean wakeWhenDone(Runnable wake) {
        return verdict.wakeWhenDone(wake);
    }

    @Override
    public Route.Result await(long deadlineNs) {
        return verdict.await(deadlineNs);
    }
}
