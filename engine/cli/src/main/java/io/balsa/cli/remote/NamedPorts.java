package io.balsa.cli.remote;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.balsa.aeron.Endpoint;
import io.balsa.client.AdminException;

/**
 * Asks every address of a name. The IPv4 and IPv6 addresses of one name lead to the same members, so only one family
 * counts: that of the first address, unless the other alone answers.
 *
 * @param ask   begins the question to a port, and returns the future of its answer
 * @param later runs a task once the first family has had its head start
 */
record NamedPorts(Function<String, CompletableFuture<?>> ask, Executor later) {
    /** Returns the ports that stand for {@code given}. A name with one address stays a name. */
    CompletableFuture<List<String>> choose(String given, List<Endpoint> addresses) {
        final boolean startsWithIpv6 = addresses.getFirst().host().contains(":");
        final Map<Boolean, List<String>> families =
            addresses.stream().collect(Collectors.partitioningBy(each -> each.host().contains(":") == startsWithIpv6,
                Collectors.mapping(Endpoint::toString, Collectors.toList())));
        final List<String> ofFirstFamily = families.getOrDefault(true, List.of());
        final List<String> first = ofFirstFamily.size() == 1 ? List.of(given) : ofFirstFamily;
        final List<String> other = families.getOrDefault(false, List.of());
        final CompletableFuture<Boolean> firstAnswers = anyAnswers(first);
        if (other.isEmpty()) {
            return CompletableFuture.completedFuture(first);
        }
        final CompletableFuture<Boolean> otherAnswers = CompletableFuture
            .supplyAsync(() -> firstAnswers.getNow(false) ? List.<String>of() : other, later)
            .thenCompose(this::anyAnswers);
        return firstAnswers.thenCompose(hasAnswered -> hasAnswered ? CompletableFuture.completedFuture(first)
            : otherAnswers.thenApply(isBetter -> isBetter ? other : first));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the actions pass the result on
    private CompletableFuture<Boolean> anyAnswers(List<String> ports) {
        final CompletableFuture<Boolean> any = new CompletableFuture<>();
        final CompletableFuture<?>[] ends = ports.stream()
            .map(port -> ask.apply(port).whenComplete((answer, thrown) -> {
                if (thrown == null || (thrown.getCause() instanceof AdminException failure && failure.isRefusal())) {
                    any.complete(true);
                }
            })).toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(ends).whenComplete((all, thrown) -> any.complete(false));
        return any;
    }
}
