package io.balsa.kv;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.balsa.admin.Addresses;
import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.BindRule;
import io.balsa.kv.resp.HostPort;
import io.balsa.mmap.shared.tools.StoredAddress;
import io.balsa.monitor.shared.Descriptors;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.shared.Refusals;

/** Finds what a node's start would refuse. It writes no file and asks no other node. */
final class StartCheck {
    /** Stands in for an own address that the options lack. It is never looked up. */
    private static final String UNNAMED = "unnamed.invalid:1";

    private final KvNode.Options options;
    private final Consumer<String> warnings;
    private final Refusals refusals = new Refusals();

    StartCheck(KvNode.Options options, Consumer<String> warnings) {
        this.options = options;
        this.warnings = warnings;
    }

    List<String> run() {
        refusals.check(() -> NodeParts.protection(options));
        checkFolder(options.dir());
        options.aeronDirectory().ifPresent(this::checkFolder);
        checkMember();
        refusals.check(this::checkBind);
        checkPorts();
        refusals.check(this::checkAdvertised);
        ClientPlaces.of(options.maxConnections(), Descriptors.ofThisProcess()).notice().ifPresent(warnings);
        return refusals.reasons();
    }

    /** Drops wrong addresses and stands in for a missing own one, since either would hide the member's other faults. */
    private void checkMember() {
        refusals.check(() -> NodeParts.requirePlace(options));
        final SortedMap<Integer, String> usable = new TreeMap<>(options.members());
        usable.values().removeIf(address -> !refusals.check(() -> Endpoint.parse(address)));
        usable.putIfAbsent(options.id(), UNNAMED);
        // checkBind judges the real address in place of the stand-in.
        refusals.check(() -> NodeParts.member(options.toBuilder().members(usable).insecure(true).build()).check()
            .forEach(refusals::add));
        // A configuration names only its first fault, and these two are independent.
        refusals.check(() -> alone().electionTimeout(options.electionTimeout())
            .heartbeatInterval(options.heartbeatInterval()).build());
        refusals.check(() -> alone().diskStallTimeout(options.disk().stallTimeout()).build());
    }

    private void checkBind() {
        if (options.clusterKey().isEmpty() && !options.insecure()) {
            Optional.ofNullable(options.members().get(options.id()))
                .or(() -> StoredAddress.of(options.id(), options.dir(), Optional.empty()))
                .ifPresent(own -> BindRule.requireLoopback(Addresses.bound(own, options.raftBind())));
        }
    }

    private void checkAdvertised() {
        final HostPort address = NodeParts.advertised(options, options.members().getOrDefault(options.id(), UNNAMED),
            Math.max(1, options.respPort())); // a start replaces port 0 by a free one
        alone().advertise(address.toString()).build();
        ClientReach.ofAdvertised(address).ifPresent(warnings);
    }

    private static RaftConfig.Builder alone() {
        return RaftConfig.builder(0, Set.of(0));
    }

    private void checkPorts() {
        final PortTrial trial = new PortTrial(warnings);
        refusals.check(() -> trial.tcp(new HostPort(options.respHost(), options.respPort())));
        options.http().ifPresent(http -> refusals.check(() -> trial.tcp(new HostPort(http.bind(), http.port()))));
        final String own = options.members().get(options.id());
        if (own != null) {
            refusals.check(() -> {
                final AeronConfig.Builder network =
                    AeronConfig.builder(0, 0, Map.of(0, Endpoint.parse(own)), options.dir());
                options.raftBind().ifPresent(bind -> Addresses.bind(bind, network));
                final Endpoint first = network.build().bind();
                trial.udp(new HostPort(first.host(), first.port()));
                trial.udp(new HostPort(first.host(), first.port() + 1));
            });
        }
    }

    private void checkFolder(Path folder) {
        final Path wanted = folder.toAbsolutePath();
        Path existing = wanted;
        while (existing.getParent() != null && !Files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing)) {
            refusals.add("directory " + folder + " cannot be used: " + existing + " is no folder; correct the path");
        } else if (!Files.isWritable(existing) && existing.equals(wanted)) {
            refusals.add("directory " + folder + " cannot be written by this account; check its rights");
        } else if (!Files.isWritable(existing)) { // systemd makes a service's directory just before the start
            warnings.accept("directory " + folder + " is missing, and this account cannot write " + existing
                + "; a start fails unless the directory is made first");
        }
    }
}
