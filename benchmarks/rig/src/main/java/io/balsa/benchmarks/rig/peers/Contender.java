package io.balsa.benchmarks.rig.peers;

import java.io.Closeable;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

import io.balsa.benchmarks.rig.load.Answers;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.harness.report.SystemColour;
import io.balsa.mmap.MmapConfig;

/** What can be measured, and with which settings. */
public enum Contender {
    /** Bytes written and forced on three files at once. */
    FILES("floor: three files", "write and fdatasync by three threads on three files at once, allocated before"),
    /** The same, forced as Balsa's default writer does. */
    MAPPED("floor: three mappings", "stores into a mapping and msync by three threads on three files at once"),
    /** A datagram there and back. */
    UDP("floor: UDP", "one datagram on loopback there and back, one thread that spins"),
    /** One stream between two hosts. */
    TCP("one TCP stream", "from host to host, without a disk; its small write is the round trip; hosts only"),
    BALSA("Balsa", "shipped defaults (memory: durability MEMORY_QUORUM, the force follows)"),
    TYPED("Balsa, typed submit", "as Balsa, with records as commands and each exactly once, as in the README"),
    STREAM("Balsa, typed stream", "as typed submit, through one ordered stream that one thread calls"),
    FOLLOWERSTREAM("Balsa, typed stream at a follower", "as the typed stream, called at a follower; one JVM only"),
    SEALED("Balsa, sealed", "as Balsa, with a cluster key"),
    CALLS("Balsa, by calls", "as Balsa, with the log writer CALLS"),
    TYPEDCALLS("Balsa, typed, by calls", "as typed submit, with the log writer CALLS"),
    TYPEDZGC("Balsa, typed, ZGC", "as typed submit, with generational ZGC in place of the JVM's default collector"),
    BATCHED("Balsa, batch interval", "as Balsa, with the batchInterval of --batch-ms; forced only"),
    CLIENT("Balsa, remote stream", "as Balsa, with sessions; one ordered stream of a BalsaClient, sealed with a client "
        + "key; processes only"),
    FOLLOWER("Balsa, at a follower", "as Balsa, with all connections to one follower; sockets only"),
    COUNTER("Balsa, INCR", "as Balsa, with INCR of one key for each write; sockets only"),
    SCRIPT("Balsa, a script", "as Balsa, with a script that increments one key for each write; sockets only"),
    JGROUPS("jgroups-raft 1.1.6", "TCP with tcp_nodelay, no bundler and no thread pool except for failover, credits "
        + "of 10 MB; file log, log_use_fsync as said, a cache of 16,384 entries, snapshots on request; without writes "
        + "its reads wait for no follower, so they never count as best"),
    JGROUPSTYPED("jgroups-raft, typed, blocking", "as jgroups-raft, with the codec, state machine and virtual threads "
        + "of Balsa's typed submit; without sessions or timeouts"),
    JGROUPSZGC("jgroups-raft, typed, ZGC", "as the typed and blocking jgroups-raft, with generational ZGC"),
    JGROUPSSTREAM("jgroups-raft, typed, one thread", "as jgroups-raft, with the codec, state machine and futures of "
        + "Balsa's typed stream; without sessions or timeouts"),
    AERON("Aeron Cluster 1.51.0", "archive and consensus module at file sync level 1 (memory: 0), SHARED threading, "
        + "idle threads sleep, MTU 8 KiB, window 2 MiB or rmem_max, ingress and egress by IPC in one JVM and by UDP "
        + "between processes"),
    SOFAJRAFT("SOFAJRaft 1.4.1", "RocksDB log (hosts: segment log), sync and syncMeta as said, replicator pipeline, "
        + "ReadIndex"),
    RATIS("Ratis 3.3.1", "Netty, synchronous flush (memory: unsafe flush) of up to 1,024 entries, no metadata entries, "
        + "a snapshot every 100,000 entries, called in the leader's process; without writes its reads ask no follower, "
        + "so they never count as best"),
    RATISCLIENT("Ratis 3.3.1, ordered client", "as Ratis, over gRPC without TLS, which its asynchronous client needs; "
        + "a start for each load, with twice the warm-up and 1 ms between appends for each 50 outstanding; one append "
        + "under way, one thread for requests; processes only"),
    ETCD("etcd", "as installed, one gRPC connection to the leader (sockets: one for each operation under way); always "
        + "processes, always forced"),
    REDIS("redis-server", "alone, not replicated, appendfsync always; sockets only");

    private final String label;
    private final String settings;

    Contender(String label, String settings) {
        this.label = label;
        this.settings = settings;
    }

    public String label() {
        return label;
    }

    public String settings() {
        return settings;
    }

    public SystemColour colour() {
        return SystemColour.valueOf(name());
    }

    /** Returns the options that its JVMs need. */
    public List<String> jvmOptions() {
        return this == TYPEDZGC || this == JGROUPSZGC ? List.of("-XX:+UseZGC") : List.of();
    }

    public boolean isFloor() {
        return this == FILES || this == MAPPED || this == UDP || this == TCP;
    }

    public boolean isBalsa() {
        return this == BALSA || this == TYPED || this == STREAM || this == SEALED || this == CALLS || this == BATCHED
            || this == FOLLOWERSTREAM || this == TYPEDCALLS || this == TYPEDZGC;
    }

    /** Tells whether it can be measured with emulated disks and state machines. */
    public boolean takesEmulation() {
        return isBalsa() || isTypedPeer() || this == JGROUPS || this == CLIENT;
    }

    /** Tells whether its state is the typed map, whose size {@code --keys} sets. */
    public boolean takesKeys() {
        return family() != JGROUPS;
    }

    private boolean isTypedPeer() {
        return this == JGROUPSTYPED || this == JGROUPSZGC || this == JGROUPSSTREAM;
    }

    /** Returns the row of jgroups-raft that has the same commands, state machine, way of waiting and collector. */
    public Optional<Contender> counterpart() {
        return switch (this) {
            case BALSA, CALLS, BATCHED -> Optional.of(JGROUPS);
            case TYPED, TYPEDCALLS -> Optional.of(JGROUPSTYPED);
            case TYPEDZGC -> Optional.of(JGROUPSZGC);
            case STREAM -> Optional.of(JGROUPSSTREAM);
            default -> Optional.empty();
        };
    }

    /** Returns the system that stands for all with the same kind of commands and way of waiting. */
    public Contender family() {
        return switch (this) {
            case TYPED, TYPEDCALLS, TYPEDZGC, JGROUPSTYPED, JGROUPSZGC -> JGROUPSTYPED;
            case STREAM, FOLLOWERSTREAM, JGROUPSSTREAM -> JGROUPSSTREAM;
            default -> JGROUPS;
        };
    }

    /** Tells whether it is Balsa's store under another load than SET at the leader. */
    boolean isOtherLoad() {
        return this == FOLLOWER || this == COUNTER || this == SCRIPT;
    }

    public boolean isPeer() {
        return !isFloor() && !isBalsa() && !isOtherLoad() && this != CLIENT;
    }

    /** Tells whether it is measured only where the command line names it. */
    public boolean isOptional() {
        return this == TCP || this == CALLS || this == BATCHED || this == CLIENT || this == RATISCLIENT
            || this == FOLLOWERSTREAM || this == TYPEDCALLS || this == TYPEDZGC || this == JGROUPSZGC || isOtherLoad();
    }

    /** Whether its nodes take operations in their own process; else they come through the system's own client. */
    public boolean hasMembers() {
        return isBalsa() || isTypedPeer() || this == JGROUPS || this == SOFAJRAFT || this == RATIS;
    }

    public boolean hasReads() {
        return !isFloor() && this != TYPED && this != STREAM && this != AERON && this != CLIENT
            && this != RATISCLIENT && this != FOLLOWERSTREAM && this != TYPEDCALLS && this != TYPEDZGC
            && !isTypedPeer();
    }

    /** Without writes, the reads of Ratis and jgroups-raft wait for no other node. */
    public boolean confirmsReads() {
        return this != RATIS && this != JGROUPS;
    }

    /** Returns how many nodes store each write. */
    public int nodes() {
        return this == REDIS ? 1 : Subject.NODES;
    }

    /** Whether it answers a PING. */
    public boolean hasPing() {
        return this == BALSA || this == REDIS;
    }

    /** The program that must be on this computer, if this is not a library. */
    public Optional<String> program() {
        return switch (this) {
            case ETCD -> Optional.of("etcd");
            case REDIS -> Optional.of("redis-server");
            default -> Optional.empty();
        };
    }

    /** Whether it can be measured here. */
    public boolean isInstalled() {
        return program().isEmpty() || Programs.find(program().get()).isPresent();
    }

    /** How long a killed node is left alone: mark files that look alive keep Aeron from starting again. */
    public int secondsUntilRestart() {
        return this == AERON ? 11 : 0;
    }

    /** Whether there is something to measure: floors have one layout, and not all can leave the disk out. */
    public boolean can(Layout layout, boolean forced) {
        return switch (this) {
            case FILES, MAPPED, UDP, FOLLOWERSTREAM -> layout == Layout.JVM;
            case CLIENT, RATISCLIENT -> layout == Layout.PROCESSES;
            case TCP -> layout == Layout.HOSTS;
            case ETCD -> layout != Layout.JVM && forced;
            case REDIS, FOLLOWER, COUNTER, SCRIPT -> layout == Layout.SOCKETS && forced;
            case BALSA -> layout != Layout.SOCKETS || forced;
            case SEALED, CALLS, SOFAJRAFT -> layout != Layout.SOCKETS;
            case BATCHED -> layout != Layout.SOCKETS && forced;
            case TYPED, TYPEDCALLS, TYPEDZGC, STREAM, JGROUPS, JGROUPSTYPED, JGROUPSZGC, JGROUPSSTREAM, AERON, RATIS ->
                layout == Layout.JVM || layout == Layout.PROCESSES;
        };
    }

    /** All of it in this JVM, or the caller's side of node processes. */
    public Subject subject(Layout layout, Setting setting) {
        if (layout == Layout.SOCKETS) {
            return switch (this) {
                case BALSA -> Programs.balsa(setting, RespSubject.Writes.SET);
                case FOLLOWER -> Programs.balsa(setting, RespSubject.Writes.SET_AT_FOLLOWER);
                case COUNTER -> Programs.balsa(setting, RespSubject.Writes.INCR);
                case SCRIPT -> Programs.balsa(setting, RespSubject.Writes.SCRIPT);
                case REDIS -> Programs.redis(setting);
                case ETCD -> new EtcdSubject(processes(setting), true);
                default -> throw new IllegalArgumentException(this + " has no server of its own");
            };
        }
        if (layout == Layout.PROCESSES) {
            return subject(setting, processes(setting));
        }
        return hasMembers() ? new MembersInJvm(this, setting)
            : subject(layout, setting, new NodesInJvm(this, setting));
    }

    /** The caller's side of these node processes. */
    public Subject subject(Setting setting, Processes processes) {
        return subject(Layout.PROCESSES, setting, processes);
    }

    private Subject subject(Layout layout, Setting setting, Nodes nodes) {
        return switch (this) {
            case BALSA, TYPED, STREAM, SEALED, CALLS, BATCHED, JGROUPS, JGROUPSTYPED, JGROUPSSTREAM, SOFAJRAFT, RATIS,
                TYPEDCALLS, TYPEDZGC, JGROUPSZGC -> new GateSubject(nodes, false);
            case FOLLOWERSTREAM -> throw new IllegalArgumentException(this + " is measured in one JVM");
            case CLIENT -> new ClientSubject(nodes);
            case RATISCLIENT -> new RatisClientSubject(nodes);
            case AERON -> new AeronClusterSubject(nodes, setting, layout);
            case ETCD -> new EtcdSubject(nodes, false);
            case REDIS, FOLLOWER, COUNTER, SCRIPT ->
                throw new IllegalArgumentException(this + " is measured at its socket");
            case FILES, MAPPED, UDP, TCP -> throw new IllegalArgumentException(this + " is a floor, not a system");
        };
    }

    /** The node processes of this system, not started yet. */
    public Processes processes(Setting setting) {
        return this == ETCD ? EtcdProgram.processes(setting) : Processes.ofJvms(this, setting);
    }

    /** Starts a node of which {@link #hasMembers()} says so. */
    Member member(int id, Setting setting, Answers answers) throws Exception {
        final MmapConfig log = this == CALLS || this == TYPEDCALLS
            ? MmapConfig.defaults().withWriter(MmapConfig.Writer.CALLS) : MmapConfig.defaults();
        return switch (this) {
            case BALSA, SEALED, BATCHED, CALLS -> new BalsaMember(id, setting, answers, this == SEALED, log);
            case TYPED, TYPEDCALLS, TYPEDZGC -> new TypedMember(id, setting, answers, false, log);
            case STREAM, FOLLOWERSTREAM -> new TypedMember(id, setting, answers, true, log);
            case JGROUPS -> new JgroupsMember(id, setting, answers);
            case JGROUPSTYPED, JGROUPSZGC, JGROUPSSTREAM ->
                new TypedJgroupsMember(id, setting, answers, this == JGROUPSSTREAM);
            case SOFAJRAFT -> new SofaJraftMember(id, setting, answers);
            case RATIS -> new RatisMember(id, setting, answers);
            case CLIENT, RATISCLIENT, AERON, ETCD, REDIS, FOLLOWER, COUNTER, SCRIPT, FILES, MAPPED, UDP, TCP ->
                throw new IllegalArgumentException(this + " has its own client");
        };
    }

    /** Starts a node of one of the others. */
    Closeable node(int id, Setting setting, Layout layout) throws IOException {
        return switch (this) {
            case CLIENT -> new ClientNode(id, setting);
            case RATISCLIENT -> RatisMember.forClients(id, setting);
            case AERON -> new AeronClusterNode(id, setting, layout);
            case BALSA, TYPED, STREAM, SEALED, CALLS, BATCHED, JGROUPS, JGROUPSTYPED, JGROUPSSTREAM, SOFAJRAFT, RATIS,
                TYPEDCALLS, TYPEDZGC, JGROUPSZGC, FOLLOWERSTREAM, ETCD, REDIS, FOLLOWER, COUNTER, SCRIPT, FILES, MAPPED,
                UDP, TCP -> throw new IllegalArgumentException(this + " is not started so");
        };
    }

    /** By the name on the command line. */
    public static Contender named(String name) {
        for (Contender contender : values()) {
            if (contender.toString().equals(name)) {
                return contender;
            }
        }
        throw new IllegalArgumentException("no system \"" + name + "\"; there are "
            + Arrays.stream(values()).map(Contender::toString).collect(Collectors.joining(", ")));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
