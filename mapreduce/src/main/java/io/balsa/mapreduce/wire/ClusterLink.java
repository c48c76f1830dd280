package io.balsa.mapreduce.wire;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.RequestLink;

/**
 * Keeps the requests to learned addresses within the cluster that has named them. A given address may lead to any
 * cluster, such as one that was founded anew. Any thread may use it.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures are told through the answer
final class ClusterLink {
    private final RequestLink link;
    private final ClusterIds ids;
    private final Predicate<Endpoint> isGiven;
    /** The id of the given coordinator that last named others. Learned ones pass it on to those that they name. */
    private volatile OptionalLong cluster = OptionalLong.empty();

    ClusterLink(RequestLink link, AttemptTimer timer, Predicate<Endpoint> isGiven) {
        this.link = link;
        this.ids = new ClusterIds(link, timer);
        this.isGiven = isGiven;
    }

    /** Returns the id that a learned address must show, if a coordinator has told one. */
    OptionalLong cluster() {
        return cluster;
    }

    /** Runs {@code use} once the addresses that {@code source} has named can be checked. Its silence drops them. */
    void onNamed(Endpoint source, List<Endpoint> named, Duration timeout, Runnable use) {
        if (named.stream().allMatch(isGiven) || (cluster.isPresent() && !isGiven.test(source))) {
            use.run();
        } else {
            ids.of(source, timeout).thenAccept(id -> {
                cluster = OptionalLong.of(id);
                use.run();
            });
        }
    }

    /** Asks as {@link RequestLink#ask} does. At a learned address the future may fail with {@link OtherCluster}. */
    CompletableFuture<byte[]> ask(Endpoint address, byte[] request, Duration timeout) {
        final OptionalLong expected = cluster;
        // The link throws at once for a request that is too long.
        return expected.isEmpty() || isGiven.test(address) || request.length > RequestLink.MAX_MESSAGE
            ? link.ask(address, request, timeout) : askWithin(expected.getAsLong(), address, request, timeout);
    }

    private CompletableFuture<byte[]> askWithin(long expected, Endpoint address, byte[] request, Duration timeout) {
        final CompletableFuture<byte[]> answer = new CompletableFuture<>();
        after(ids.of(address, timeout), answer, id -> {
            if (id != expected) {
                answer.completeExceptionally(new OtherCluster(address, id, expected));
                return;
            }
            final boolean wraps = request.length <= RequestLink.MAX_MESSAGE - ClusterEnvelope.OVERHEAD;
            after(link.ask(address, wraps ? ClusterEnvelope.wrap(expected, request) : request, timeout), answer,
                bytes -> ClusterEnvelope.clusterOf(bytes).ifPresentOrElse(
                    found -> answer.completeExceptionally(new OtherCluster(address, found, expected)),
                    () -> answer.complete(bytes)));
        });
        return answer;
    }

    /** Chains a step. Unlike {@code thenCompose}, it cancels the step when the caller cancels the answer. */
    private static <T> void after(CompletableFuture<T> step, CompletableFuture<byte[]> answer, Consumer<T> next) {
        answer.whenComplete((bytes, failure) -> step.cancel(false));
        step.thenAccept(next).whenComplete((done, failure) -> {
            if (failure != null) {
                answer.completeExceptionally(failure.getCause());
            }
        });
    }
}
