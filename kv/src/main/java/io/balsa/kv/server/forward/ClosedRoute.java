package io.balsa.kv.server.forward;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.server.route.Route;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Command;

/**
 * Refuses every call with UNAVAILABLE and the text {@code why}, since the leader cannot be reached. The calls may be
 * retried, since another member may lead soon.
 */
record ClosedRoute(String why) implements Route {
    @Override
    public void actFor(Caller caller) {
        // every caller is refused alike
    }

    @Override
    public Attempt submit(long client, long sequence, long acknowledged, Command command) {
        return submit(new Call.Update(command));
    }

    @Override
    public Attempt submit(Call call) {
        return new Unsent(Result.Refused.of(KvReply.Code.UNAVAILABLE, why + "; not executed", true));
    }

    @Override
    public void flush() {
        // nothing was taken
    }

    @Override
    public void close() {
        // nothing was opened
    }
}
