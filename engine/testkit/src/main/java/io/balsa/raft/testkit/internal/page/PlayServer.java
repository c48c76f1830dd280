package io.balsa.raft.testkit.internal.page;

import static io.balsa.raft.testkit.internal.page.Recording.NONE;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Follows the state of one server through the lines of a golden play. */
final class PlayServer {
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    private final int id;
    /** The term of each entry. */
    private List<Integer> log = new ArrayList<>();
    private List<Integer> disk = List.of();
    private String role = "follower";
    private boolean voter;
    private int term;
    private int votedFor = NONE;
    private int base;
    private int durable;
    private int commit;

    PlayServer(int id, boolean voter) {
        this.id = id;
        this.voter = voter;
    }

    static List<Integer> numbers(String text) {
        return NUMBER.matcher(text).results().map(number -> Integer.valueOf(number.group())).toList();
    }

    /** Applies those effects of a command that the play does not list. */
    void obey(String verb, List<Integer> numbers) {
        switch (verb) {
            case "log" -> {
                log = new ArrayList<>(numbers);
                numbers.forEach(entryTerm -> term = Math.max(term, entryTerm));
                force();
            }
            case "term" -> term = numbers.get(0);
            case "compacted", "compacts" -> {
                base = numbers.get(0);
                commit = Math.max(commit, base);
            }
            case "proposes" -> IntStream.range(0, numbers.get(0)).forEach(command -> log.add(term));
            case "forces", "force" -> force();
            case "restarts", "restart" -> {
                log = new ArrayList<>(disk);
                durable = log.size();
                commit = base;
                role = "follower";
            }
            case "waits", "wait", "changes", "greets", "retires", "reads", "shows", "show" -> {
                // the play lists all effects of these commands
            }
            default -> throw new IllegalArgumentException("there is no command '" + verb + "'");
        }
    }

    /** Applies an effect that the core has reported. */
    void apply(String effect) {
        final List<Integer> numbers = numbers(effect);
        switch (effect.replaceFirst(" ?\\d.*", "")) {
            case "persist term" -> {
                term = numbers.get(0);
                votedFor = numbers.size() > 1 ? numbers.get(1) - 1 : NONE;
            }
            case "be candidate", "be pre-candidate" -> role = effect.substring("be ".length());
            case "lead" -> role = "leader";
            case "follow", "follow nobody" -> role = "follower";
            case "count voters" -> voter = numbers(effect.replaceFirst(", to:.*", "")).contains(id);
            case "be a voter, term" -> term = numbers.get(0);
            case "write", "write no-op", "write configuration" -> log.add(numbers.get(1));
            case "commit" -> commit = numbers.get(0);
            case "truncate from" -> {
                log.subList(numbers.get(0) - 1, log.size()).clear();
                durable = Math.min(durable, log.size());
            }
            case "reset log to" -> {
                base = numbers.get(0);
                log.clear();
                IntStream.range(0, base).forEach(covered -> log.add(numbers.get(1)));
                force();
            }
            case "follower in term", "pre_candidate in term", "candidate in term", "leader in term" -> require(effect);
            default -> {
                // a remark that changes no state
            }
        }
    }

    private void force() {
        disk = List.copyOf(log);
        durable = log.size();
    }

    /** Checks the reconstructed state against the state that the core has printed. */
    private void require(String shown) {
        final String followed = role.replace('-', '_') + " in term " + term + ", log ["
            + IntStream.range(0, log.size()).mapToObj(i -> i < base ? "." : log.get(i).toString())
                .collect(Collectors.joining(" "))
            + "], durable " + durable + ", committed " + commit;
        if (!followed.equals(shown)) {
            throw new IllegalArgumentException("the lines before lead to '" + followed + "'");
        }
    }

    NodeState state(Recording recording) {
        int last = NONE;
        for (int i = 0; i < log.size(); i++) {
            last = recording.entry(last, i + 1L, log.get(i), "");
        }
        return new NodeState(role, false, voter, term, votedFor, last, base, durable, commit);
    }
}
