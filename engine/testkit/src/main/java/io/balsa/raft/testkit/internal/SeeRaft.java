package io.balsa.raft.testkit.internal;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

import io.balsa.raft.spi.Durability;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.internal.page.GoldenPlay;
import io.balsa.raft.testkit.page.RunPage;
import org.jspecify.annotations.NullMarked;

/** Turns a golden play or a seed into a page, for {@code engine/testkit/bin/see-raft}. */
@NullMarked
public final class SeeRaft {
    private static final String USAGE = """
        Usage: see-raft PLAY.txt [PAGE.html]
               see-raft SEED [PAGE.html] [--nodes N] [--newcomers N] [--memory-quorum] [--readings]
        Writes a run of Raft as one self-contained page, and prints its URL.
          PLAY.txt         a golden play, such as those in engine/src/test/resources/scenarios
          SEED             any whole number: the simulator draws a group, its load and its faults from it
          PAGE.html        default: the name of the play, or seed-SEED.html, in this directory
          --nodes N        the size of the group, 1 to 7 (default: drawn from the seed)
          --newcomers N    so many further nodes join and leave, 0 to 4
          --memory-quorum  entries count before they are forced to disk
          --readings       clients also read at followers
        """;

    private final List<String> operands = new ArrayList<>();
    private Simulation<Long> simulation = Registers.simulation();

    private SeeRaft() {
    }

    /** Runs the command and ends the process. */
    public static void main(String[] args) {
        System.exit(run(List.of(args), System.out, System.err));
    }

    /** Runs the command, and returns 0, or 2 for a wrong argument, or 4 for a file that cannot be used. */
    public static int run(List<String> args, PrintStream out, PrintStream err) {
        if (args.contains("--help") || args.contains("-h")) {
            out.print(USAGE);
            return 0;
        }
        try {
            out.println(new SeeRaft().write(args).toUri());
            return 0;
        } catch (IllegalArgumentException e) {
            err.println("see-raft: " + e.getMessage() + "; see 'see-raft --help'");
            return 2;
        } catch (IOException e) {
            err.println("see-raft: " + e + "; check the path and its rights");
            return 4;
        }
    }

    private Path write(List<String> args) throws IOException {
        parse(new ArrayDeque<>(args));
        require(operands.size() == 1 || operands.size() == 2 && operands.getLast().endsWith(".html"),
            "name one play or seed, and at most one page that ends with .html");
        final String source = operands.getFirst();
        final String name;
        final RunPage page;
        if (source.matches("-?\\d{1,19}")) {
            name = "seed-" + source;
            page = simulation.withReplay(seed -> "see-raft " + String.join(" ", args)).record(Long.parseLong(source))
                .page();
        } else {
            final Path play = Path.of(source);
            require(Files.isRegularFile(play), "'" + source + "' is neither a number nor a file");
            require(operands.equals(args), "options belong to a seed, a play describes its own group");
            name = String.valueOf(play.getFileName()).replaceFirst("\\.\\w+$", "");
            page = GoldenPlay.pageOf(name.replace('-', ' '), Files.readString(play));
        }
        return page.writeTo(Path.of(operands.size() == 2 ? operands.getLast() : name + ".html"));
    }

    private void parse(Queue<String> words) {
        while (!words.isEmpty()) {
            final String word = words.remove();
            switch (word) {
                case "--nodes" -> simulation = simulation.withGroupSizes(digit(word, words, 1, 7));
                case "--newcomers" -> simulation = simulation.withNewcomers(digit(word, words, 0, 4));
                case "--memory-quorum" -> simulation = simulation.withDurability(Durability.MEMORY_QUORUM);
                case "--readings" -> simulation = simulation.withReadings();
                default -> {
                    require(!word.startsWith("--"), "there is no option " + word);
                    operands.add(word);
                }
            }
        }
    }

    private static int digit(String option, Queue<String> words, int least, int most) {
        require(!words.isEmpty() && words.element().matches("[" + least + "-" + most + "]"),
            option + " takes a number from " + least + " to " + most);
        return Integer.parseInt(words.remove());
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
