package io.balsa.kv.server.script;

import java.time.Duration;

import io.balsa.kv.server.route.LevelGate;
import io.balsa.kv.server.route.ReplicaCall;
import io.balsa.kv.server.route.Route;
import io.balsa.kv.store.ScriptRun;

/** Refuses a script that calls a command above the group's level, once it is clear that no upgrade is under way. */
final class AwaitedLevel implements Route.Attempt {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final ReplicaCall verdict = new ReplicaCall() {
    };

    /** Returns at once, so that other scripts go on. */
    AwaitedLevel(LevelGate levels, ScriptRun.LevelException missing) {
        levels.ask("the script's call of " + missing.command, missing.level, TIMEOUT,
            refusal -> verdict.complete(refusal == null ? QueuedWrite.BUSY // the next attempt has the level
                : new Route.Result.Refused(refusal, false)));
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
