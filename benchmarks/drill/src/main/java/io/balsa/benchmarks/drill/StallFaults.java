package io.balsa.benchmarks.drill;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

import io.balsa.harness.EmulatedDisk;
import io.balsa.kv.KvException;
import io.balsa.raft.spi.RaftException;

/** Slows or hangs the disk or the state machine of one member, and judges whether the group gets on without it. */
final class StallFaults {
    /** Adds 20 s to the 10 s that Balsa promises, for a hand-over that fails on a busy host, and for the checks. */
    private static final Duration ALLOWED = Duration.ofSeconds(30);
    private static final Duration SLOW_FORCE = Duration.ofSeconds(2);
    /** A padding that takes this long at a nearly full tail has waited for the disk, and not just for a processor. */
    private static final Duration HELD_UP = Duration.ofSeconds(1);
    /** Such paddings may together take this long while the leader stays. */
    private static final Duration ALLOWED_HELD_UP = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final String WARNING = "has stalled: a force";

    private final Group group;
    private final Site site;
    private final Journal journal;
    /** Holds the commit index after each padding that the slow disk has yet to force. */
    private final List<Long> unforced = new ArrayList<>();
    private long beganNs;
    private long heldUpNs;
    private int maxUnforced;

    StallFaults(Group group, Site site, Journal journal) {
        this.group = group;
        this.site = site;
        this.journal = journal;
    }

    /** The followers hide a leader's slow disk until its log runs out of memory, so the log is padded. */
    void slowDisk(Node node, Duration length) throws IOException, InterruptedException {
        final EmulatedDisk disk = site.disk(node.place());
        beganNs = journal.nowNs();
        heldUpNs = 0;
        maxUnforced = 0;
        unforced.clear();
        disk.slow(SLOW_FORCE);
        if (mustHandOver(node)) {
            final Optional<Duration> took = await(() -> {
                if (anotherLeads(node)) {
                    return true;
                }
                pad(node);
                return false;
            });
            if (took.isPresent()) {
                judge(journal, "a leader other than " + node, beganNs, took);
            }
            if (maxUnforced < nearlyFullPads()) {
                journal.note("the slow disk of " + node + " is not judged: at most " + maxUnforced
                    + " paddings awaited a force, and the check needs " + nearlyFullPads() + "; use a less busy host");
            } else {
                judgeHoldUp(journal, node.toString(), beganNs, Duration.ofNanos(heldUpNs));
            }
        }
        lastFor(length);
        disk.slow(Duration.ZERO);
    }

    private void pad(Node slow) {
        final boolean isNearlyFull = unforced.size() >= nearlyFullPads();
        final long askedNs = journal.nowNs();
        try {
            group.program().pad(Program.LARGE_PAD_BYTES);
        } finally {
            final long tookNs = journal.nowNs() - askedNs;
            heldUpNs += isNearlyFull && tookNs >= HELD_UP.toNanos() ? tookNs : 0;
        }
        final Program.Status status = group.program().status(slow);
        unforced.add(status.commitIndex());
        unforced.removeIf(index -> index <= status.durableIndex());
        maxUnforced = Math.max(maxUnforced, unforced.size());
    }

    /** A log keeps 3/16 of its tail free and loses up to a padding at the ring's end. The load takes room too. */
    private int nearlyFullPads() {
        return Math.ceilDiv(group.program().tailBytes() / 8 * 5, Program.LARGE_PAD_BYTES);
    }

    void hangDisk(Node node, Duration length) throws IOException, InterruptedException {
        final EmulatedDisk disk = site.disk(node.place());
        final long warnings = node.countLogged(WARNING);
        beganNs = journal.nowNs();
        disk.hang();
        expect("a leader other than " + node, () -> anotherLeads(node));
        expect("a warning of " + node + " about its disk", () -> node.countLogged(WARNING) > warnings);
        expectWrite(node);
        lastFor(length);
        disk.resume();
    }

    void hangMachine(Node node, Duration length) throws IOException, InterruptedException {
        final Path mark =
            node.place().home().resolve(LedgerNode.hangMark(group.program().target().orElse(group.name())));
        beganNs = journal.nowNs();
        Files.createFile(mark);
        if (mustHandOver(node)) {
            expect("a leader other than " + node, () -> anotherLeads(node));
        }
        expectWrite(node);
        lastFor(length);
        Files.delete(mark);
    }

    private boolean mustHandOver(Node node) {
        final boolean mayWait = node.handOverWait().mayLastAt(beganNs);
        if (mayWait) {
            journal.note(node + " need not hand over, since it may have done so a short while ago");
        }
        return !mayWait;
    }

    private boolean anotherLeads(Node sick) {
        return group.members().stream().anyMatch(node -> node != sick && group.program().status(node).leads());
    }

    /** The writer is the load's own, which may have to leave the sick member first. */
    private void expectWrite(Node sick) throws IOException, InterruptedException {
        expect("a write without " + sick, () -> {
            group.program().pad(1);
            return true;
        });
    }

    private void expect(String what, Group.Attempt<Boolean> condition) throws IOException, InterruptedException {
        judge(journal, what, beganNs, await(condition));
    }

    /** Returns how long after the start of the fault the condition held, or empty once the allowed time is over. */
    private Optional<Duration> await(Group.Attempt<Boolean> condition) throws IOException, InterruptedException {
        do {
            try {
                if (condition.make()) {
                    return Optional.of(Duration.ofNanos(journal.nowNs() - beganNs));
                }
            } catch (RaftException | KvException e) {
                System.getLogger(StallFaults.class.getName()).log(System.Logger.Level.INFO, e.toString());
            }
            Thread.sleep(POLL);
        } while (journal.nowNs() - beganNs < ALLOWED.toNanos());
        return Optional.empty();
    }

    /** Judges a wait that ends now. On a poor link no majority keeps up, so a sick leader may stay. */
    static void judge(Journal journal, String what, long beganNs, Optional<Duration> took) {
        if (took.isPresent()) {
            journal.note(String.format(Locale.ROOT, "%s after %.1f s", what, took.get().toNanos() / 1e9));
        } else if (journal.linkWasPoorSince(beganNs)) {
            journal.note("waited in vain for " + what + ", on a poor link");
        } else {
            journal.finding("waited " + ALLOWED.toSeconds() + " s in vain for " + what);
        }
    }

    /** Judges how long a slow leader held writes up. A later change of leader, as by CheckQuorum, is no excuse. */
    static void judgeHoldUp(Journal journal, String leader, long beganNs, Duration heldUp) {
        final String what =
            String.format(Locale.ROOT, "the slow disk of %s held writes up for %.1f s", leader, heldUp.toNanos() / 1e9);
        if (heldUp.compareTo(ALLOWED_HELD_UP) <= 0) {
            journal.note(what);
        } else if (journal.linkWasPoorSince(beganNs)) {
            journal.note(what + ", on a poor link");
        } else {
            journal.finding(what + ", where " + ALLOWED_HELD_UP.toSeconds() + " s are allowed");
        }
    }

    private void lastFor(Duration length) throws InterruptedException {
        Thread.sleep(length.minusNanos(journal.nowNs() - beganNs));
    }
}
