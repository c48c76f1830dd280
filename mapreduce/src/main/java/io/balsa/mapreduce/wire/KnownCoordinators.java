package io.balsa.mapreduce.wire;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.balsa.aeron.Endpoint;
import io.balsa.client.shared.HostAddresses;

/**
 * Keeps the addresses at which a client looks for the leader: the members that a leader has named, and the addresses
 * that it was given. So a worker outlives all the coordinators of its command line. Any thread may use it.
 */
final class KnownCoordinators {
    private static final Duration REFRESH = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final byte[] LINKS = GroupMessages.encode(List.of(GroupMessages.GROUP, GroupMessages.LINKS));
    /** The numeric hosts at which a datagram reaches loopback, which the wildcards do too. */
    private static final Pattern LOOPBACK = Pattern.compile("127\\.[\\d.]+|[0:]+:1|[0.:]+");

    private final List<Endpoint> given;
    private final HostAddresses hosts;
    private final AtomicLong dueNs = new AtomicLong(System.nanoTime());
    private final AtomicInteger failedSearches = new AtomicInteger();
    private volatile List<Endpoint> all;
    private volatile Optional<Endpoint> hint = Optional.empty();

    /**
     * Holds the addresses that some names stand for.
     *
     * @param usual those in the IP version of each name's first address
     * @param spare those in the other version, which mostly lead to the same coordinators or to none
     */
    record Resolved(List<Endpoint> usual, List<Endpoint> spare) {
        List<Endpoint> both() {
            return Stream.concat(usual.stream(), spare.stream()).toList();
        }
    }

    KnownCoordinators(List<Endpoint> given, HostAddresses hosts) {
        this.given = given;
        this.hosts = hosts;
        this.all = given;
        given.forEach(hosts::of); // begins the look-ups
    }

    List<Endpoint> given() {
        return given;
    }

    /** Returns whether this address was given, itself or by a name. */
    boolean isGiven(Endpoint address) {
        return given.contains(address) || given.stream().anyMatch(name -> hosts.of(name).contains(address));
    }

    List<Endpoint> all() {
        return all;
    }

    /** Returns whether all given addresses are known to lead to this host's loopback. */
    boolean areOnLoopback() {
        return given.stream()
            .allMatch(name -> hosts.of(name).stream().anyMatch(each -> LOOPBACK.matcher(each.host()).matches()));
    }

    /** Notes the leader that a follower names, since following a hint reaches only the first address of its name. */
    void onHint(Endpoint leader) {
        hint = Optional.of(leader);
    }

    /**
     * Returns the addresses for a search. The spare ones and the further ones of the last hint would slow each
     * failover, so they join after much silence.
     */
    List<Endpoint> candidates(int silentAttempts) {
        final Resolved resolved = resolve(all);
        return silentAttempts < resolved.usual.size() ? resolved.usual
            : Stream.concat(resolved.both().stream(), hint.map(hosts::of).orElse(List.of()).stream().skip(1))
                .distinct().toList();
    }

    /** Returns another address at each call, so that searches too short for a round reach all addresses together. */
    Endpoint nextStart() {
        final List<Endpoint> addresses = resolve(all).both();
        return addresses.get(Math.floorMod(failedSearches.incrementAndGet(), addresses.size()));
    }

    /** Waits for the first look-up of each name. One that takes longer than the limit stands for itself. */
    Resolved awaitAddresses(List<Endpoint> names, Duration limit) {
        final CompletableFuture<?>[] lookUps = names.stream().map(hosts::resolve).toArray(CompletableFuture<?>[]::new);
        AnswerWait.await(CompletableFuture.allOf(lookUps), 1, limit);
        return resolve(names);
    }

    private Resolved resolve(List<Endpoint> names) {
        final Set<Endpoint> usual = new LinkedHashSet<>();
        final Set<Endpoint> spare = new LinkedHashSet<>();
        for (final Endpoint name : names) {
            final List<Endpoint> found = hosts.of(name);
            final List<Endpoint> alike =
                found.stream().filter(each -> isIpv6(each) == isIpv6(found.getFirst())).toList();
            // The link finds a single address by the name, which then stays in messages.
            usual.addAll(alike.size() == 1 ? List.of(name) : alike);
            found.stream().filter(each -> !alike.contains(each)).forEach(spare::add);
        }
        spare.removeAll(usual);
        return new Resolved(List.copyOf(usual), List.copyOf(spare));
    }

    private static boolean isIpv6(Endpoint address) {
        return address.host().contains(":");
    }

    /** Asks a coordinator that has just served a request for the members, if that is due. Does not wait. */
    @SuppressWarnings("FutureReturnValueIgnored") // without an answer the known addresses stay
    void refresh(ClusterLink link, Endpoint serving) {
        final long nowNs = System.nanoTime();
        final long wasDueNs = dueNs.get();
        if (nowNs - wasDueNs >= 0 && dueNs.compareAndSet(wasDueNs, nowNs + REFRESH.toNanos())) {
            link.ask(serving, LINKS, TIMEOUT).thenApply(GroupMessages::decode)
                .thenApply(words -> words.stream().map(Endpoint::parse).toList())
                .thenAccept(members -> link.onNamed(serving, members, TIMEOUT, () -> learn(members)));
        }
    }

    private void learn(List<Endpoint> members) {
        if (!members.isEmpty()) {
            all = Stream.concat(members.stream(), given.stream()).distinct().toList();
        }
    }
}
