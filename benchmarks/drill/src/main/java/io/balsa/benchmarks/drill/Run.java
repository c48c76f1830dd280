package io.balsa.benchmarks.drill;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.logging.FileHandler;
import java.util.logging.LogManager;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.spi.Levels;

/** Runs one drill, in the process and the folder that {@link Drill} has prepared. */
public final class Run {
    private static final Duration PROGRESS_EVERY = Duration.ofSeconds(30);
    private static final int SAMPLES = 240;
    /** A leak shows sooner under more operations; under faults, the restarts need the processors. */
    private static final int STEADY_PACE = 4;
    /** Nodes that restart often would spend most of their time in the optimising compiler. */
    private static final List<String> UNDER_FAULTS =
        List.of("-Xmx256m", "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=1");

    private final Options options;
    private final Set<Fault> faults;
    private final Journal journal;
    private final Site site;
    private final Duration sampleEvery;
    private final StoreProgram storeProgram;
    private final ServiceProgram serviceProgram;
    private final Group store;
    private final Group service;
    private final Resources resources = new Resources();
    private final CountDownLatch broken = new CountDownLatch(1);

    private Run(Options options, Set<Fault> faults, Site site, Path work, Journal journal) throws IOException {
        this.options = options;
        this.faults = faults;
        this.site = site;
        this.journal = journal;
        sampleEvery = Duration.ofNanos(Math.max(options.lengthNs() / SAMPLES, TimeUnit.SECONDS.toNanos(5)));
        final List<String> jvmOptions = options.steady ? Resources.probeOptions(work, sampleEvery) : UNDER_FAULTS;
        final List<Site.Place> first = site.places().subList(0, Site.PLACES / 2);
        final List<Site.Place> second = site.places().subList(Site.PLACES / 2, Site.PLACES);
        storeProgram = new StoreProgram(first, work.resolve("cluster.key"), jvmOptions);
        serviceProgram = new ServiceProgram(second, work, jvmOptions, options.bug, options.shards);
        store = new Group("store", storeProgram, site, first, journal);
        service = new Group("service", serviceProgram, site, second, journal);
    }

    /** Takes the run's folder, that of the buffers, whether it is isolated, the faults, and the user's arguments. */
    public static void main(String[] args) throws InterruptedException {
        whenInputEnds(() -> System.exit(ExitStatus.FAILED));
        final Path dir = Path.of(args[0]);
        final boolean isolated = Boolean.parseBoolean(args[2]);
        final Set<Fault> faults = Stream.of(args[3].split(",", -1)).filter(name -> !name.isEmpty()).map(Fault::valueOf)
            .collect(Collectors.toSet());
        final List<String> arguments = List.of(args).subList(4, args.length);
        final long startNs = System.nanoTime();
        final Journal journal = new Journal(() -> System.nanoTime() - startNs, System.out::println);
        try {
            journal.note("starting six nodes " + (isolated ? "in namespaces" : "on loopback") + "; logs in " + dir);
            logTo(dir.resolve("drill.log"));
            final Options options = Options.parse(arguments);
            final Site site = new Site(dir, Path.of(args[1]), isolated, faults, options.shards, journal);
            final Run run = new Run(options, faults, site, dir.resolve(Site.WORK), journal);
            Runtime.getRuntime().addShutdownHook(new Thread(run::close, "close"));
            final Report report = run.perform("benchmarks/bin/drill " + String.join(" ", arguments), Path.of(args[1]));
            final Path page = Files.writeString(dir.resolve("drill.html"), Page.of(report));
            if (!report.findings().isEmpty()) { // the page shows only the first ones
                Files.write(dir.resolve("findings.log"), report.findings());
            }
            report.lines().forEach(System.out::println);
            System.out.println(page);
            System.exit(report.findings().isEmpty() ? ExitStatus.OK : ExitStatus.NEGATIVE);
        } catch (IOException | RuntimeException | Error e) {
            System.getLogger(Run.class.getName()).log(System.Logger.Level.ERROR, "the drill cannot run", e);
            System.err.println("drill: cannot run: " + e + "; see the logs in " + dir);
            System.exit(ExitStatus.FAILED);
        }
    }

    /** Runs an action once the parent, which holds the other end of standard input, is gone. */
    static void whenInputEnds(Runnable action) {
        Thread.ofPlatform().daemon().name("parent-watch").start(() -> {
            try {
                System.in.transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                System.err.println("standard input cannot be read, so the parent counts as gone: " + e);
            }
            action.run();
        });
    }

    private static void logTo(Path file) throws IOException {
        LogManager.getLogManager().reset();
        final FileHandler handler = new FileHandler(file.toString().replace("%", "%%"));
        handler.setFormatter(new SimpleFormatter());
        Logger.getLogger("").addHandler(handler);
    }

    private Report perform(String title, Path buffers) throws IOException, InterruptedException {
        found();
        final Optional<ThrottledLoad> throttled = options.runMs == null ? Optional.empty() : Optional.of(
            new ThrottledLoad(serviceProgram.throttledClient(UNDER_FAULTS, buffers), options.runMs, service, journal));
        final Random seeds = new Random(options.seed);
        final Loops clients = new Loops(journal, broken::countDown);
        final Load load = new Load(store, service, serviceProgram.shards(), journal, clients);
        load.start(seeds, options.bug, options.steady ? STEADY_PACE : 1, storeProgram::hasMonotonicTime);
        journal.note("the load begins");

        final Loops lanes = new Loops(journal, broken::countDown);
        if (options.steady) {
            lanes.start("the sampling", sampleEvery, this::sample);
        } else {
            startFaults(lanes, seeds);
        }
        final long endNs = journal.nowNs() + options.lengthNs();
        while (!broken.await(Math.min(PROGRESS_EVERY.toNanos(), endNs - journal.nowNs()), TimeUnit.NANOSECONDS)
            && journal.nowNs() < endNs) {
            journal.note(journal.incidents().size() + " faults, " + journal.findings().size() + " findings; " + load);
        }
        lanes.stop();
        noteMissedFaults();
        if (throttled.isPresent() && broken.getCount() > 0) {
            lanes.once("the last check", () -> throttled.get().awaitAnswers(service));
        }
        final String silences = throttled.map(client -> ";\n" + client.stop()).orElse("");
        load.stop();
        final long stoppedNs = journal.nowNs();
        if (broken.getCount() > 0) {
            try {
                store.heal();
                service.heal();
                load.judge();
            } catch (IllegalStateException e) {
                journal.finding(e.getMessage());
            }
        }
        return new Report(title, load + silences, journal, load.latencies(), resources,
            options.lengthNs() >= Resources.SHORTEST_JUDGED_NS, stoppedNs);
    }

    private void noteMissedFaults() {
        final List<Fault> injected = journal.incidents().stream().map(Journal.Incident::fault).toList();
        final List<Fault> missed = faults.stream().filter(fault -> !injected.contains(fault)).sorted().toList();
        if (!missed.isEmpty()) {
            journal.note("the run has ended before the turn of " + missed);
        }
    }

    private void found() throws IOException, InterruptedException {
        if (faults.contains(Fault.UPGRADE)) {
            storeProgram.outdated().addAll(store.members());
        }
        store.start();
        service.start();
        store.heal();
        service.heal();
        store.awaitLevel(faults.contains(Fault.UPGRADE) ? FormerVersion.LAST_RELEASE.level() : Levels.newest());
        service.awaitLevel(Levels.newest());
    }

    /** Each group and the link have a schedule of their own, so their faults overlap. Returns after the upgrade. */
    private void startFaults(Loops lanes, Random seeds) {
        startFaultsOf(service, lanes, new Random(seeds.nextLong()));
        if (faults.contains(Fault.UPGRADE)) {
            lanes.once("the upgrade", () -> {
                Thread.sleep(Duration.ofSeconds(3)); // the former version writes first
                new Faults(store, site, journal).upgrade(storeProgram);
            });
        }
        startFaultsOf(store, lanes, new Random(seeds.nextLong()));
        startFaultsOfLink(lanes, new Random(seeds.nextLong()));
    }

    private void startFaultsOf(Group group, Loops lanes, Random random) {
        final List<Fault> ofGroups =
            faults.stream().filter(fault -> fault != Fault.UPGRADE && !Fault.OF_THE_LINK.contains(fault))
                .filter(fault -> fault != Fault.HUNG_MACHINE || group == service).toList();
        if (!ofGroups.isEmpty()) {
            final Faults injector = new Faults(group, site, journal);
            final Schedule schedule = new Schedule(ofGroups, random);
            lanes.start("the faults of the " + group.name(), Duration.ZERO, () -> {
                final Schedule.Step step = schedule.next();
                if (lanes.rest(step.rest())) {
                    injector.inject(step);
                }
            });
        }
    }

    private void startFaultsOfLink(Loops lanes, Random random) {
        final List<Fault> ofLink = faults.stream().filter(Fault.OF_THE_LINK::contains).toList();
        if (!ofLink.isEmpty()) {
            final Schedule schedule = new Schedule(ofLink, random);
            lanes.start("the faults of the link", Duration.ZERO, () -> {
                final Schedule.Step step = schedule.next();
                if (lanes.rest(step.rest().multipliedBy(5))) {
                    Faults.degradeLink(step, site, journal);
                }
            });
        }
    }

    private void sample() throws IOException {
        for (Group group : List.of(store, service)) {
            for (Node node : group.members()) {
                if (!node.runs()) {
                    throw new IllegalStateException(node + " is down");
                }
                resources.sample(node, journal.nowNs());
            }
        }
    }

    private void close() {
        journal.close();
        site.close();
        serviceProgram.close();
    }
}
