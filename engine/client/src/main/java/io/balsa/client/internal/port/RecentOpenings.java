package io.balsa.client.internal.port;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

import io.balsa.aeron.shared.ClientGrant;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.Result;
import org.jspecify.annotations.Nullable;

/**
 * Answers a repeated request for a session with the session that this port has opened for it. Otherwise each lost
 * answer would leave a session behind. Any thread.
 */
final class RecentOpenings implements ServedGroup.Handler {
    private static final int MAX_OPENINGS = 1024;
    /** An older session may have expired unused. */
    private static final long MAX_AGE_NS = 60_000_000_000L;

    private final ServedGroup.Handler opener;
    private final LongSupplier clock;
    private final SequencedMap<Name, Opening> openings = new LinkedHashMap<>();

    /** Names one call by its ticket. A later call gets a new session, since an unused one may have expired by then. */
    private record Name(String key, long client, long number) {
    }

    private record Opening(Result result, long atNs) {
    }

    RecentOpenings(ServedGroup.Handler opener, LongSupplier clock) {
        this.opener = opener;
        this.clock = clock;
    }

    @Override
    public CompletableFuture<Result> handle(PortRequest request) {
        return opener.handle(request);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the caller gets the opener's own future, and so can cancel it
    public CompletableFuture<Result> handle(ClientGrant grant, PortRequest request) {
        if (!request.isWatched()) {
            return handle(request);
        }
        final Name name = new Name(grant.name(), request.ticket().client(), request.ticket().number());
        final Opening earlier = find(name);
        if (earlier != null) {
            return CompletableFuture.completedFuture(earlier.result);
        }
        final CompletableFuture<Result> opening = handle(request);
        opening.thenAccept(result -> remember(name, result));
        return opening;
    }

    private synchronized @Nullable Opening find(Name name) {
        while (!openings.isEmpty() && clock.getAsLong() - openings.firstEntry().getValue().atNs > MAX_AGE_NS) {
            openings.pollFirstEntry();
        }
        return openings.get(name);
    }

    private synchronized void remember(Name name, Result result) {
        if (result.status() == Result.Status.DONE) {
            openings.putLast(name, new Opening(result, clock.getAsLong()));
            if (openings.size() > MAX_OPENINGS) {
                openings.pollFirstEntry();
            }
        }
    }
}
