package io.balsa.benchmarks.drill;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.balsa.benchmarks.hosts.Hosts;
import io.balsa.benchmarks.hosts.Link;
import io.balsa.benchmarks.hosts.Responder;
import io.balsa.harness.Child;
import io.balsa.harness.EmulatedDisk;
import io.balsa.harness.EmulatedDisks;
import io.balsa.harness.Launch;
import io.balsa.raft.shared.Trees;
import io.balsa.raft.testkit.FreePorts;

/** Provides the places where nodes run: hosts in namespaces with small volumes, or else ports on loopback. */
final class Site {
    /** The folder of a run that is removed at its end. */
    static final String WORK = "work";
    /** Three members and a spare place for the store, then the same for the service. */
    static final int PLACES = 8;
    /** The first port of every place in a namespace. */
    static final int FIRST_PORT = 9_000;
    static final int PORTS = 3;

    private static final int VOLUME_MIB = 160;
    private static final int FURTHER_SHARD_MIB = 8;
    private static final int CLIENT_ADDRESSES = 100;

    private final Path dir;
    private final Set<Fault> faults;
    private final Journal journal;
    private final Optional<Hosts> hosts;
    private final Optional<EmulatedDisks> disks;
    private final List<Place> places = new ArrayList<>();
    private final Map<Place, Child> processes = new HashMap<>();
    private final Map<Place, Forwarder> forwarders = new HashMap<>();
    /** Counts the addresses that the clients of each group have had. */
    private final int[] clientMoves = new int[2];
    private boolean isClosed;

    /**
     * Describes where one node runs.
     *
     * @param port    the first of its ports: two for peers, then one for clients
     * @param home    its working directory
     * @param buffers the folder of its network buffers
     */
    record Place(int number, String host, int port, Path home, Path buffers) {
        String peerAddress() {
            return host + ':' + port;
        }

        int clientPort() {
            return port + 2;
        }

        String clientAddress() {
            return host + ':' + clientPort();
        }

        Path volume() {
            return home.resolve("volume");
        }

        Path data() {
            return volume().resolve("data");
        }
    }

    /** Lays out the places. With {@code isolated}, this process must be {@link Hosts#isolated}. */
    Site(Path dir, Path buffers, boolean isolated, Set<Fault> faults, int shards, Journal journal)
        throws IOException, InterruptedException {
        this.dir = dir;
        this.journal = journal;
        this.faults = faults;
        final Path work = Files.createDirectories(dir.resolve(WORK));
        hosts = isolated ? Optional.of(Hosts.create(PLACES, work)) : Optional.empty();
        if (isolated) {
            hosts().connectCaller(); // refuses a process that is not isolated, before anything is mounted
            use("lan");
            mount(Path.of("/dev/shm"), "2g");
        }
        for (int number = 0; number < PLACES; number++) {
            final Place place = new Place(number, isolated ? Hosts.address(number) : "127.0.0.1",
                isolated ? FIRST_PORT : FreePorts.neighbours(PORTS), work.resolve("place-" + number),
                Files.createDirectories(buffers.resolve("place-" + number)));
            Files.createDirectories(place.volume());
            if (hasVolumes()) {
                final int furtherShards = number < PLACES / 2 ? 0 : shards - 1;
                mount(place.volume(), (VOLUME_MIB + furtherShards * FURTHER_SHARD_MIB) + "m");
            }
            Clocks.set(place.home(), 0);
            places.add(place);
            if (faults.contains(Fault.FORWARDER)) {
                forwarders.put(place, new Forwarder(hosts(), number));
            }
        }
        disks = faults.stream().noneMatch(Fault.NEED_EMULATED_DISKS::contains) ? Optional.empty()
            : Optional.of(EmulatedDisks.create(work, buffers, places.stream().map(Place::volume).toList()));
        if (faults.contains(Fault.NEW_ADDRESS)) {
            moveClients(places.getFirst()); // an address that both groups shared would outlive a move
        }
    }

    private static void mount(Path folder, String size) throws IOException {
        Responder.run(List.of("mount", "--no-mtab", "-t", "tmpfs", "-o", "size=" + size, "drill", folder.toString()),
            "");
    }

    private boolean hasVolumes() {
        return hosts.isPresent() && faults.contains(Fault.FULL_DISK);
    }

    List<Place> places() {
        return places;
    }

    Hosts hosts() {
        return hosts.orElseThrow();
    }

    EmulatedDisk disk(Place place) {
        return disks.orElseThrow().disks().get(place.number());
    }

    Path log(String name) {
        return dir.resolve(name + ".log");
    }

    Forwarder forwarder(Place place) {
        return Objects.requireNonNull(forwarders.get(place));
    }

    /** Gives the clients of this place's group a new address, and removes their old one. */
    void moveClients(Place place) throws IOException {
        final int size = PLACES / 2;
        final int group = place.number() / size;
        final int address = 2 + group * CLIENT_ADDRESSES + clientMoves[group]++ % CLIENT_ADDRESSES;
        for (Place reached : places.subList(group * size, (group + 1) * size)) {
            hosts().moveCaller(reached.number(), address);
        }
    }

    void use(String link) throws IOException {
        hosts().use(Link.parse(link));
    }

    /** Starts a process at a place, with its output in the log of this name. */
    synchronized Child start(Place place, List<String> command, String name) throws IOException {
        if (isClosed) {
            throw new IOException("the drill is ending");
        }
        final List<String> whole = Stream.concat(prefix(place), command.stream()).toList();
        final Child process = Launch.of(hosts.map(all -> all.on(place.number(), whole)).orElse(whole))
            .in(place.home()).withoutSettings().start();
        processes.put(place, process);
        Thread.ofPlatform().daemon().name(name + "-log").start(() -> keepLog(process, log(name)));
        return process;
    }

    /** Returns the words before a command that give it the disk and the clock of a place. Each preloads a library. */
    private Stream<String> prefix(Place place) {
        final Map<String, String> variables = new HashMap<>(disks.map(EmulatedDisks::variables).orElse(Map.of()));
        if (faults.contains(Fault.CLOCK)) {
            Clocks.variables(place.home())
                .forEach((name, value) -> variables.merge(name, value, (first, second) -> first + ':' + second));
        }
        return Stream.concat(Stream.of("env"),
            variables.entrySet().stream().map(variable -> variable.getKey() + '=' + variable.getValue()));
    }

    /** Puts the drill's time before each line, since a node's clock may be wrong. */
    private void keepLog(Child process, Path log) {
        try (BufferedReader lines = process.output()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Files.writeString(log, Journal.time(journal.nowNs()) + " " + line + "\n", StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
            }
        } catch (IOException e) {
            journal.finding(log + " cannot be kept: " + e);
        }
    }

    /** Removes what the ended process of a place has left in shared memory, and keeps the JVM's report of a crash. */
    synchronized void sweep(Place place) throws IOException {
        final Child ended = processes.remove(place);
        if (ended != null && faults.contains(Fault.CLOCK)) {
            Clocks.forget(ended.pid());
        }
        if (ended != null) {
            final Path crash = place.home().resolve("hs_err_pid" + ended.pid() + ".log");
            if (Files.exists(crash)) {
                Files.move(crash, dir.resolve(crash.getFileName()));
            }
        }
        Trees.deleteQuietly(place.buffers());
        if (!isClosed) {
            Files.createDirectories(place.buffers());
        }
    }

    /** Kills all processes that this one has started, paused ones too, and starts no more. */
    synchronized void close() {
        isClosed = true;
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        processes.values().forEach(Child::kill);
        try {
            for (Place place : places) {
                sweep(place);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Takes all free space of the place's volume. */
    void fill(Place place) throws IOException {
        if (!hasVolumes()) {
            throw new IllegalStateException("only a volume of the drill's own may be filled");
        }
        final byte[] block = new byte[1 << 20];
        try (OutputStream ballast =
            Files.newOutputStream(ballast(place), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (true) {
                ballast.write(block);
            }
        } catch (IOException full) {
            if (Files.notExists(ballast(place))) {
                throw full;
            }
        }
    }

    void free(Place place) throws IOException {
        Files.deleteIfExists(ballast(place));
    }

    private static Path ballast(Place place) {
        return place.volume().resolve("ballast");
    }
}
