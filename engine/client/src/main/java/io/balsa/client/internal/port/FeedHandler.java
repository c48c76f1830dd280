package io.balsa.client.internal.port;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.balsa.client.internal.Cancellation;
import io.balsa.client.internal.Quota;
import io.balsa.client.internal.message.FeedMessages;
import io.balsa.client.internal.message.MessageReader;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.Result;
import io.balsa.raft.Feed;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.Nullable;

/** Answers clients' requests for the feed, and for the versions of its entries, at a member. */
public final class FeedHandler {
    /** The member gathers all batches side by side, so a new request gets its share of this many bytes. */
    private static final int SHARED_BYTES = 4 << 20;
    private static final int MAX_REQUESTS = 1024;
    private static final String BUSY = MAX_REQUESTS + " consumers wait at its port";

    private final LocalMember<?> member;
    private final Quota underWay = new Quota(MAX_REQUESTS);

    private FeedHandler(LocalMember<?> member) {
        this.member = member;
    }

    /** Offers the feed for the group. */
    public static void serve(ServedGroup group, LocalMember<?> member) {
        final FeedHandler handler = new FeedHandler(member);
        group.on(PortOperation.FEED, handler::handle).on(PortOperation.VERSION_AT, handler::versionAt);
    }

    /** The consumer may have had the entry from another member, so this one catches up before it gives up. */
    private CompletableFuture<Result> versionAt(PortRequest request) {
        MessageReader.require(request.body().length == Long.BYTES, "index");
        final long index = Codec.LONG.decode(request.body());
        final OptionalInt known = member.versionAt(index);
        if (known.isPresent()) {
            return CompletableFuture.completedFuture(versionResult(known));
        }
        if (underWay.left() <= 0) {
            return CompletableFuture.completedFuture(Result.overloaded(BUSY));
        }
        final CompletableFuture<LookOutcome<Boolean>> read =
            underWay.hold(1, () -> member.look(() -> true, Reading.ANYWHERE));
        return Cancellation.passBack(read, read.thenApply(outcome -> outcome instanceof LookOutcome.Seen
            ? versionResult(member.versionAt(index)) : Result.elsewhere("it cannot catch up now: " + outcome)));
    }

    private static Result versionResult(OptionalInt version) {
        return version.isPresent() ? Result.done(0, Codec.LONG.encode((long) version.getAsInt()))
            : Result.gone("the entry is not committed, or this member has only a snapshot of it");
    }

    private CompletableFuture<Result> handle(PortRequest request) {
        final FeedMessages.Asked asked = FeedMessages.readRequest(request.body());
        if (underWay.left() <= 0) {
            return CompletableFuture.completedFuture(Result.overloaded(BUSY));
        }
        final int share = (int) Math.min(FeedMessages.MAX_BATCH_BYTES, SHARED_BYTES / (underWay.held() + 1));
        final int maxBytes = Math.min(asked.maxBytes(), share);
        // The client takes a member for lost after an election timeout of silence.
        final long waitNs = Math.min(asked.waitNs(), member.config().electionTimeout().toNanos() / 2);
        final CompletableFuture<Feed<byte[]>> feed =
            underWay.hold(1, () -> member.feed(asked.position(), maxBytes, Duration.ofNanos(waitNs)));
        return Cancellation.passBack(feed, feed.handle(this::result));
    }

    private Result result(@Nullable Feed<byte[]> feed, @Nullable Throwable thrown) {
        return switch (feed) {
            case null -> Result.elsewhere(
                (thrown instanceof CompletionException ? thrown.getCause() : thrown) instanceof RaftException refusal
                    ? String.valueOf(refusal.getMessage()) : Causes.of(thrown));
            case Feed.Gone<byte[]> gone -> Result.gone(gone.reason());
            case Feed.Batch<byte[]> batch when batch.entries().isEmpty() && !member.leadership().hasLeader() ->
                Result.elsewhere("it knows no leader"); // it may be cut off, while the others apply more
            // An empty batch may repeat a position that no member has reached.
            case Feed.Batch<byte[]> batch ->
                Result.done(batch.entries().isEmpty() ? 0 : batch.next().index(), FeedMessages.batch(batch));
        };
    }
}
