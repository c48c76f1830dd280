package io.balsa.mapreduce.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.balsa.admin.NodeStatus;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.RequestLink;

/**
 * Asks coordinators for their cluster ids, and keeps each answer briefly. Any thread may use it.
 *
 * <p>A coordinator of this version answers {@link ClusterEnvelope#QUESTION}. An older one refuses it, and has the id in
 * its status. The oldest ignore it, and tell no id. Silence alone proves nothing, so a coordinator counts among those
 * only if it answers a question about a job and then ignores this one again.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures are told through the inquiry's result
final class ClusterIds {
    /** Another process needs about this long to take over an address. */
    private static final long KEPT_NS = TimeUnit.SECONDS.toNanos(1);
    /** The lack of an id takes two silences to find, during which a request waits. */
    private static final long KEPT_WITHOUT_ID_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(750);
    /** Every version answers a look, which changes nothing. */
    private static final Request SIGN_OF_LIFE = new Request.Look(1);

    private final RequestLink link;
    private final AttemptTimer timer;
    /** Each new entry drops those whose time is over. */
    private final Map<Endpoint, Told> recent = new ConcurrentHashMap<>();

    /** Holds what a coordinator has told, and until when that counts. */
    record Told(OptionalLong id, boolean opensEnvelopes, long untilNs) {
    }

    ClusterIds(RequestLink link, AttemptTimer timer) {
        this.link = link;
        this.timer = timer;
    }

    /** Returns what the coordinator tells. The future fails, and can be cancelled, as that of a link's question. */
    CompletableFuture<Told> of(Endpoint address, Duration timeout) {
        final Told known = recent.get(address);
        return known != null && timer.nanoTime() - known.untilNs < 0 ? CompletableFuture.completedFuture(known)
            : new Inquiry(address, timeout).begin();
    }

    private final class Inquiry {
        private final Endpoint address;
        private final Duration timeout;
        private final CompletableFuture<Told> result = new CompletableFuture<>();
        private volatile boolean hasId;

        Inquiry(Endpoint address, Duration timeout) {
            this.address = address;
            this.timeout = timeout;
        }

        CompletableFuture<Told> begin() {
            askId(() -> ask(RequestCodec.encode(SIGN_OF_LIFE),
                alive -> askId(() -> finish(OptionalLong.empty(), false))));
            return result;
        }

        private void askId(Runnable onSilence) {
            timer.runAt(timer.nanoTime() + SILENCE_NS, () -> {
                if (!hasId && !result.isDone()) {
                    onSilence.run();
                }
            });
            ask(ClusterEnvelope.QUESTION, answer -> {
                hasId = true;
                final OptionalLong id = ClusterEnvelope.clusterOf(answer);
                if (id.isPresent()) {
                    finish(id, true);
                } else {
                    ask(StatusPoll.STATUS, this::onStatus);
                }
            });
        }

        private void onStatus(byte[] json) {
            final String id = NodeStatus.parse(new String(json, UTF_8)).clusterId();
            finish(id == null ? OptionalLong.empty() : OptionalLong.of(Long.parseUnsignedLong(id, 16)), false);
        }

        private void ask(byte[] question, Consumer<byte[]> onAnswer) {
            final CompletableFuture<byte[]> answer = link.ask(address, question, timeout);
            answer.thenAccept(onAnswer).whenComplete((done, failure) -> {
                if (failure != null) {
                    result.completeExceptionally(failure.getCause());
                }
            });
            result.whenComplete((told, failure) -> answer.cancel(false));
        }

        private void finish(OptionalLong id, boolean opensEnvelopes) {
            final long nowNs = timer.nanoTime();
            final Told told = new Told(id, opensEnvelopes, nowNs + (id.isPresent() ? KEPT_NS : KEPT_WITHOUT_ID_NS));
            recent.values().removeIf(old -> nowNs - old.untilNs >= 0);
            recent.put(address, told);
            result.complete(told);
        }
    }
}
