package io.balsa.kv.server;

import io.balsa.kv.resp.Call;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Command;

/** Hands calls to the replica in this process, and scripts to its {@link Trials} on the way. */
record TrialRoute(LocalRoute local, Trials trials) implements Route {
    @Override
    public Attempt submit(long client, long sequence, long acknowledged, Command command) {
        if (trials.runsOneAlone() && !command.isRead()) {
            return Unsent.OVERLOADED;
        }
        if (!command.runsAtLeader()) {
            return local.submit(client, sequence, acknowledged, command);
        }
        return new Attempt() {
            @Override
            public boolean isRefused() {
                return false;
            }

            // does all the work, since only a thread that waits may run a script
            @Override
            public Result await(long deadlineNs) {
                return trials.run(command, (effects, growth) -> local
                    .submit(client, sequence, acknowledged, effects, growth).await(deadlineNs), deadlineNs);
            }
        };
    }

    @Override
    public Attempt submit(Call call) {
        return local.submit(call);
    }

    @Override
    public void actFor(Caller caller) {
        local.actFor(caller);
    }

    @Override
    public void flush() {
        local.flush();
    }

    @Override
    public void close() {
        local.close();
    }
}
