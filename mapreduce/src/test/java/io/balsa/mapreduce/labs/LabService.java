package io.balsa.mapreduce.labs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.harness.Child;
import io.balsa.harness.Children;
import io.balsa.harness.Jvm;
import io.balsa.harness.Poll;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.MapReduce;
import io.balsa.mapreduce.cli.Main;
import io.balsa.mapreduce.wire.AccountKey;
import io.balsa.mapreduce.wire.CoordinatorUnavailable;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobClient;
import io.balsa.mapreduce.wire.JobId;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.wire.RemoteCoordination;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.raft.testkit.NodeBuffers;

/** Coordinators and workers as processes, and eight books for them to read. */
final class LabService implements AutoCloseable {
    /** The option for a lease that outlasts every test. */
    static final String LONG_LEASE = "--lease=" + Poll.NEVER.toSeconds() + "s";

    private static final String HOST = "127.0.0.1";
    private static final List<String> BOOKS = List.of("being_ernest", "dorian_gray", "frankenstein", "grimm",
        "huckleberry_finn", "metamorphosis", "sherlock_holmes", "tom_sawyer");

    private final Path dir;
    private final Children processes;
    private final Poll poll = new Poll(Duration.ofMillis(50), this::messages);
    private final Child[] coordinators;
    private final List<Child> workers = new ArrayList<>();
    private final int firstPort;
    private final Class<?> mainClass;
    private final List<String> more;
    private RemoteCoordination coordination;

    /**
     * @param mainClass of coordinators: the command line's own, or one that does something to itself first
     * @param more      options of theirs; with {@code --lab} among them the service ends with its jobs
     */
    LabService(Path dir, int coordinators, Class<?> mainClass, String... more) throws IOException {
        this.dir = dir;
        this.processes = new Children(dir);
        this.coordinators = new Child[coordinators];
        this.mainClass = mainClass;
        this.more = List.of(more);
        firstPort = FreePorts.neighbours(3 * coordinators);
        Files.createDirectories(dir.resolve("out"));
        Files.createDirectories(marks());
        writeBooks(dir);
    }

    /** One that ends with its jobs. */
    LabService(Path dir, int coordinators) throws IOException {
        this(dir, coordinators, Main.class, "--lab", LONG_LEASE);
    }

    /** Where tasks leave what others are to see. */
    Path marks() {
        return dir.resolve("marks");
    }

    Path out() {
        return dir.resolve("out");
    }

    /** Returns when all serve: how long processes take to start is no test's matter. */
    void startCoordinators() throws IOException {
        final int before = timesTheyServed();
        for (int id = 0; id < coordinators.length; id++) {
            startCoordinator(id);
        }
        await(() -> timesTheyServed() == before + coordinators.length || coordinatorsLeft() < coordinators.length,
            "the coordinators do not serve");
    }

    private int timesTheyServed() {
        return (int) messages().lines().filter(line -> line.contains(" is asked at ")).count();
    }

    private void startCoordinator(int id) throws IOException {
        final List<String> arguments = new ArrayList<>(List.of("coordinator", "--id", "" + id, "--members", members(),
            "--listen", link(id), "--dir", data(id).toString()));
        if (!Files.exists(data(id))) {
            arguments.add("--bootstrap");
        }
        arguments.addAll(more);
        coordinators[id] = start("c" + id, mainClass, arguments);
    }

    /** {@code kill -9}; returns when it is gone. */
    void killCoordinator(int id) {
        coordinators[id].kill();
    }

    int coordinatorsLeft() {
        return (int) Stream.of(coordinators).filter(Child::isAlive).count();
    }

    Child startWorker() throws IOException {
        return startWorker(Poll.PATIENCE.toSeconds() + "s");
    }

    /** @param patience how long it looks for a coordinator that answers */
    Child startWorker(String patience) throws IOException {
        final Child worker = start("w" + workers.size(), Main.class, List.of("worker", "--coordinators",
            links(), "--slots", "1", "--patience", patience));
        workers.add(worker);
        return worker;
    }

    List<Child> startWorkers(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            startWorker();
        }
        return workers;
    }

    /** All that were started. */
    List<Child> workers() {
        return workers;
    }

    /** Runs a job that reads the books, in a service that goes on. @return its lines */
    List<String> run(Job job) throws Exception {
        final Path own = out().resolve(job.input(books()).spec().name());
        final long id = JobId.draw();
        client().submit(id, job.output(own).spec());
        final JobStatus end = client().await(id, status -> {});
        assertEquals(Ended.DONE, end.ended(), end.message());
        return lines(own);
    }

    /** Submits a job that reads the books. @return its id */
    long submit(Job job) {
        final long id = JobId.draw();
        try {
            client().submit(id, job.input(books()).output(out()).spec());
        } catch (CoordinatorUnavailable e) {
            throw new AssertionError(e.getMessage() + "; they said:\n" + messages(), e);
        }
        return id;
    }

    JobStatus look(long job) {
        return client().look(job);
    }

    String books() {
        return dir + "/pg-*.txt";
    }

    /** Waits for the coordinators' own end, which is when outputs must be what they stay. */
    void awaitCoordinators() {
        await(() -> coordinatorsLeft() == 0, "the coordinators have not ended");
    }

    void awaitWorkers() {
        await(() -> workers.stream().noneMatch(Child::isAlive), "the workers have not ended");
    }

    void await(BooleanSupplier condition, String otherwise) {
        poll.until(condition, Poll.PATIENCE, otherwise);
    }

    /** All lines of all outputs, sorted, as the course's tester compares them. */
    List<String> lines() {
        return lines(out());
    }

    /** The same of the run that does one thing after the other. */
    List<String> sequentially(Job job) {
        final Path expected = dir.resolve("expected");
        try {
            MapReduce.runSequentially(job.input(books()).output(expected));
            return lines(expected);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    static List<String> lines(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            final List<String> lines = new ArrayList<>();
            for (final Path file : files.filter(each -> each.getFileName().toString().startsWith("mr-out-")).toList()) {
                lines.addAll(Files.readAllLines(file).stream().filter(line -> !line.isEmpty()).toList());
            }
            lines.sort(null);
            return lines;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Everything that the processes wrote, for a failed assertion. */
    String messages() {
        return processes.logs();
    }

    @Override
    public void close() {
        if (coordination != null) {
            coordination.close();
        }
        processes.close();
        NodeBuffers.remove(firstPort, 2 * coordinators.length);
    }

    private JobClient client() {
        if (coordination == null) {
            coordination = RemoteCoordination.open(List.of(links().split(",")), Poll.PATIENCE, Optional.empty(),
                new AccountKey(keys()));
        }
        return new JobClient(coordination);
    }

    /** Starts a process. Its name gets the port, since a later service may use the same folder. */
    private Child start(String name, Class<?> main, List<String> arguments) throws IOException {
        return processes.start(name + "-" + firstPort,
            Jvm.withFlags(main, "-Xmx128m", "-ea", "-XX:+UseSerialGC", "-XX:-UsePerfData").with(arguments)
                .variable(AccountKey.VARIABLE, keys()));
    }

    private Path keys() {
        return dir.resolve(".keys");
    }

    /** Not that of another service that uses the same folders. */
    private Path data(int id) {
        return dir.resolve("c" + id + "-" + firstPort);
    }

    private String members() {
        return IntStream.range(0, coordinators.length).mapToObj(id -> id + "=" + HOST + ":" + (firstPort + 2 * id))
            .collect(Collectors.joining(","));
    }

    private String link(int id) {
        return HOST + ":" + (firstPort + 2 * coordinators.length + id);
    }

    private String links() {
        return IntStream.range(0, coordinators.length).mapToObj(this::link).collect(Collectors.joining(","));
    }

    /** Text of the length and mixture of real books, the same in every run. */
    static void writeBooks(Path dir) throws IOException {
        final SplittableRandom random = new SplittableRandom(1);
        for (final String book : BOOKS) {
            final StringBuilder text = new StringBuilder();
            final int words = 5_000 + random.nextInt(10_000);
            for (int i = 0; i < words; i++) {
                final int rank = (int) Math.exp(random.nextDouble() * Math.log(4_000));
                final String word = Integer.toString(rank * 7 + 11, 26).replaceAll("[0-9]", "e");
                text.append(random.nextInt(9) == 0 ? Character.toUpperCase(word.charAt(0)) + word.substring(1) : word)
                    .append(switch (random.nextInt(12)) {
                        case 0 -> ",\n";
                        case 1 -> "'s ";
                        case 2 -> "\u2014caf\u00e9 ";
                        default -> " ";
                    });
            }
            Files.writeString(dir.resolve("pg-" + book + ".txt"), text);
        }
    }
}
