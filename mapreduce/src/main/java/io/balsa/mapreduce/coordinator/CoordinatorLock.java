package io.balsa.mapreduce.coordinator;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.BindRule;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.mapreduce.wire.AccountKey;
import io.balsa.mapreduce.wire.KeyReport;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage;

/**
 * Decides when a coordinator's ports demand the {@link AccountKey}, and sets the marks that tell the other processes.
 * A new service is locked from its first datagram. An older one stays open until level 10 is committed, since the last
 * release has no such key. An open coordinator accepts the key too, and a locked one never opens again.
 *
 * <p>The start calls {@link #keyFor}, {@link #begin} and {@link #onListening}; then the coordinator's thread calls
 * {@link #follow}.
 */
final class CoordinatorLock {
    private static final Duration ANSWER = Duration.ofSeconds(2);

    private final CoordinatorNode.Options options;
    private final AccountKey account;
    /** Whether the coordinator depends on the account's key, for lack of a given one and of the opt-out. */
    private final boolean applies;
    /** The marks that this process has set, or has warned of. */
    private final Set<Path> tried = new HashSet<>();
    private final Map<String, Optional<Path>> marksByLink = new HashMap<>();
    private Optional<ClusterKey> key = Optional.empty();
    /** Why {@code key} is empty although it applies. */
    private Optional<RaftException> trouble = Optional.empty();
    private Storage.Identity identity;
    private boolean beganEmpty;
    private boolean isLocked;
    private Consumer<ClusterKey> peers;
    private RequestLink link;
    private String advertised;

    CoordinatorLock(CoordinatorNode.Options options) {
        this.options = options;
        account = options.account().orElseGet(AccountKey::ofThisProcess);
        applies = options.account().isPresent() && options.clusterKey().isEmpty() && !options.insecure();
    }

    /**
     * Returns the key with which the Raft port opens, as far as that is known without the log. A port that is to stay
     * open must begin no handshake, since its peers would seal their replies for seconds.
     *
     * @param found the owner of the directory before this start, if it had one
     * @throws IllegalArgumentException when the account's key would guard a port beyond loopback
     * @throws RaftException            when a founder cannot have that key
     */
    Optional<ClusterKey> keyFor(AeronConfig network, Optional<Storage.Identity> found) {
        if (!applies) {
            return options.clusterKey();
        }
        BindRule.requireLoopback(network.bind());
        if (key.isEmpty() && trouble.isEmpty()) {
            try {
                key = Optional.of(account.readOrMake());
            } catch (RaftException unfit) {
                if (options.bootstrap() && found.isEmpty()) {
                    throw unfit;
                }
                trouble = Optional.of(unfit);
            }
        }
        final boolean locks = found.map(owner -> Files.exists(account.markOfStore(owner.storeId())))
            .orElseGet(() -> options.bootstrap() || Files.exists(account.markOfCluster(network.clusterId())));
        return locks ? key : key.map(AccountKey::optional);
    }

    /**
     * Decides by the open directory whether the coordinator is locked, before Raft starts.
     *
     * @param peers switches the key of the Raft port
     */
    void begin(Storage storage, Consumer<ClusterKey> peers) {
        this.peers = peers;
        identity = storage.identity();
        beganEmpty = storage.log().lastIndex() == 0;
        if (!applies) {
            return;
        }
        if ((beganEmpty && identity.voter() && options.bootstrap()) || isMarked() || isRaised(storage)) {
            markOwnStore();
            isLocked = true;
        }
        ring().ifPresent(peers);
    }

    private boolean isMarked() {
        return Files.exists(account.markOfStore(identity.storeId()))
            || (beganEmpty && Files.exists(account.markOfCluster(identity.clusterId())));
    }

    /**
     * Returns whether the directory shows level 10, which locks it in a home without its marks. A raise that another
     * leader may yet overwrite is left out.
     */
    private static boolean isRaised(Storage storage) {
        final List<Membership.Entry> entries = new ArrayList<>();
        storage.snapshots().newest().flatMap(storage.snapshots()::membersOf).ifPresent(entries::add);
        storage.log().recoveredConfigurations((index, term, kind, buffer, offset, length) -> {
            if (entries.isEmpty() || index > entries.getLast().index()) {
                entries.add(new Membership.Entry(index, Membership.decode(buffer, offset, length)));
            }
            return true;
        });
        final long committed = storage.committed().map(Storage.Committed::index).orElse(0L);
        final List<Membership.Entry> raised =
            entries.stream().filter(entry -> entry.membership().level() >= Levels.KEYED_LINKS).toList();
        // A leader appends a membership only after the one before is committed.
        return raised.size() > 1 || raised.stream().anyMatch(entry -> entries.size() == 1 || entry.index() <= committed
            || entry.membership().members().size() == 1);
    }

    private void markOwnStore() {
        if (trouble.isPresent()) {
            throw trouble.get();
        }
        account.set(account.markOfStore(identity.storeId()));
    }

    /** Returns the key that both ports use at present. */
    Optional<ClusterKey> ring() {
        return !applies ? options.clusterKey() : isLocked ? key : key.map(AccountKey::optional);
    }

    /**
     * Sets or clears the marks of the link's port, which is bound by now, so no other service has it.
     *
     * @return lines for the operator
     */
    List<String> onListening(RequestLink bound, String advertisedLink) {
        link = bound;
        advertised = advertisedLink;
        final String name = "coordinator " + options.id();
        if (isLocked) {
            account.set(account.markOfPort(bound.address().port()));
            return List.of(name + " admits only processes that can read " + account.file());
        }
        final List<String> lines = new ArrayList<>();
        if (options.clusterKey().filter(account::isIn).isEmpty()) {
            markOf(options.link()).flatMap(AccountKey::clear).ifPresent(lines::add);
        }
        if (applies && !beganEmpty) { // another service with the same members may have left this mark
            AccountKey.clear(account.markOfCluster(identity.clusterId())).ifPresent(lines::add);
        }
        if (applies) {
            lines.add(name + " admits every account of this host while its service is below level "
                + Levels.KEYED_LINKS + "; 'mr member upgrade' raises it");
        }
        return List.copyOf(lines);
    }

    /**
     * Locks the coordinator if that is due, and marks the members that may lag or be down.
     *
     * @param level the committed level
     * @throws RaftException when the coordinator must lock and cannot
     */
    void follow(RaftStatus status, int level) {
        if (!applies) {
            return;
        }
        final boolean isRaised = level >= Levels.KEYED_LINKS;
        final boolean isDue = !isLocked && (isRaised || isMarked());
        if (isDue) {
            markOwnStore();
            account.set(account.markOfPort(link.address().port()));
        }
        if (isRaised) {
            status.members().membership().members().stream().filter(member -> member.store() != Membership.ANY_STORE)
                .forEach(member -> trySet(account.markOfStore(member.store())));
            trySet(account.markOfCluster(identity.clusterId()));
            Stream.concat(Stream.of(advertised), status.peers().stream().map(RaftStatus.Peer::advertised))
                .filter(each -> !each.isEmpty())
                .forEach(each -> marksByLink.computeIfAbsent(each, this::markOf).ifPresent(this::trySet));
        }
        if (isDue) {
            isLocked = true;
            peers.accept(key.orElseThrow());
            link.switchKey(key);
        }
    }

    private void trySet(Path mark) {
        try {
            if (tried.add(mark)) {
                account.set(mark);
            }
        } catch (RaftException unfit) {
            GuardedLogger.of(CoordinatorLock.class).log(System.Logger.Level.WARNING, unfit.getMessage());
        }
    }

    /** Returns the mark of a link's port, if that link is reached on loopback. */
    private Optional<Path> markOf(String address) {
        try {
            final Endpoint endpoint = Endpoint.parse(address);
            final InetAddress host = InetAddress.getByName(endpoint.host());
            return host.isLoopbackAddress() || host.isAnyLocalAddress()
                ? Optional.of(account.markOfPort(endpoint.port())) : Optional.empty();
        } catch (UnknownHostException | IllegalArgumentException unknown) {
            return Optional.empty();
        }
    }

    /**
     * Returns why a raise to level 10 would split the coordinators, which lock with the key that each has. It waits for
     * their answers, and leaves silent ones to Raft, which refuses the raise. Any thread may call it.
     */
    Optional<String> obstacleToRaise(RequestLink own, List<RaftStatus.Peer> others) {
        if (options.clusterKey().isPresent()) {
            return Optional.empty();
        }
        if (trouble.isPresent()) {
            return Optional.of("coordinator " + options.id() + ": " + trouble.get().getMessage());
        }
        final String mine = key.map(ClusterKey::fingerprints).orElse(KeyReport.NO_KEY);
        final List<CompletableFuture<Optional<String>>> answers = others.stream()
            .filter(peer -> !peer.advertised().isEmpty())
            .map(peer -> KeyReport.keysOf(own, Endpoint.parse(peer.advertised()), ANSWER)
                .handle((theirs, silence) -> Optional.ofNullable(theirs).filter(keys -> !keys.equals(mine))
                    .map(keys -> "coordinator " + peer.nodeId() + " has the key " + keys + " and coordinator "
                        + options.id() + " has " + mine + ", so level " + Levels.KEYED_LINKS + " would split them; "
                        + "run all on this release with one account and home, or all with --insecure")))
            .toList();
        return answers.stream().flatMap(answer -> answer.join().stream()).findFirst();
    }
}
