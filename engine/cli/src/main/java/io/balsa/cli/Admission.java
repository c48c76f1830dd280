package io.balsa.cli;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.balsa.node.GroupMembers;
import io.balsa.node.GroupMembers.Role;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.ChangeRefusals;
import io.balsa.raft.shared.ThreadGuard;

/**
 * Asks a group to take a new node, and reports how that ends. It asks only until a committed membership lists the
 * node, in this run or a former one. From then on it watches, so that a newcomer that the operator cancels or removes
 * stays out.
 */
public final class Admission {
    /** How long one request may take: the newcomer receives the whole state meanwhile. */
    public static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final Applicant applicant;
    private final Supplier<GroupMembers> members;
    private final Consumer<String> messages;
    private final AdmissionMarker marker;
    private String said = "";
    private boolean isOver;

    /**
     * Describes the new node.
     *
     * @param kind     what messages call it, such as "node"
     * @param learns   whether it wants no vote
     * @param hasLog   whether an earlier run has received members, so that the group must have listed it
     * @param hasEnded whether it has ended, so that asking is pointless
     */
    public record Applicant(String kind, int id, boolean learns, Path dir, boolean hasLog, BooleanSupplier hasEnded) {
    }

    /** Says that the group has refused a request, and changed nothing. */
    public static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1;

        /** Takes the group's refusal, whose message is the reason. */
        public Refusal(RuntimeException refused) {
            super(refused.getMessage(), refused);
        }

        private String reason() {
            return String.valueOf(getMessage());
        }
    }

    /** Takes as {@code members} a call that asks the leader for them. */
    public Admission(Applicant applicant, Supplier<GroupMembers> members, Consumer<String> messages) {
        this.applicant = applicant;
        this.members = members;
        this.messages = messages;
        marker = new AdmissionMarker(applicant.dir(), applicant.learns());
        if (!marker.exists() && applicant.hasLog() && applicant.learns()) {
            noteListed(0); // a learner that joined under a version without the marker
        }
        marker.begin().ifPresent(this::say);
    }

    /**
     * Begins on threads of its own.
     *
     * @param request asks once, and returns the members when the node is one; throws a {@link Refusal}, or anything
     *                else where the answer is missing
     */
    public void begin(Supplier<GroupMembers> request) {
        final Thread asking = Thread.ofVirtual().name("admission").unstarted(ThreadGuard.resuming(() -> {
            while (isOpen() && ask(request)) {
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }, this::onFailure));
        asking.start();
        Thread.ofVirtual().name("admission-watch").start(ThreadGuard.resuming(() -> {
            while (isOpen() && poll()) {
                if (marker.isSet()) {
                    asking.interrupt(); // a request repeats itself, and would undo a cancellation
                }
                LockSupport.parkNanos((marker.isSet() ? PAUSE : POLL_INTERVAL).toNanos());
            }
            asking.interrupt();
        }, this::onFailure));
    }

    private void onFailure(Throwable thrown) {
        end("has stopped asking to join (" + Causes.of(thrown) + "): restart it unless it is a member already");
    }

    /** Asks unless the group has listed the node. Returns whether another request is worth it. */
    boolean ask(Supplier<GroupMembers> request) {
        if (marker.isSet()) {
            return false;
        }
        try {
            noteListed(request.get().membersIndex());
            end("is a member of the cluster now");
        } catch (RuntimeException e) {
            if (!(e instanceof Refusal refusal) || ChangeRefusals.isTemporary(refusal.reason())) {
                return !marker.isSet() && say("is no member yet, and asks again: " + e.getMessage());
            }
            if (refusal.reason().startsWith(ChangeRefusals.CANCELLED)) {
                noteListed(0);
                endAsOut();
            } else {
                end("is refused, and asks again only at its next start: " + e.getMessage());
            }
        }
        return false;
    }

    /** Polls the members once. Returns whether the outcome is still open. */
    boolean poll() {
        final boolean wasListed = marker.isSet(); // read first: an answer may be older than the marker
        final GroupMembers group;
        try {
            group = members.get();
        } catch (RuntimeException silent) {
            return true; // the request reports that, and a listed node needs no answer
        }
        if (group.uncommitted()) {
            return isOpen(); // the next leader may lack it
        }
        final Optional<Role> role = group.find(applicant.id()).map(GroupMembers.Member::role)
            .filter(its -> applicant.learns() || its != Role.LEARNER);
        if (role.isPresent()) {
            noteListed(group.membersIndex());
            if (role.get() == Role.LEARNER || (role.get() == Role.VOTER && !group.changing())) {
                end("is a member of the cluster now");
            }
        } else if (wasListed && marker.isBefore(group.membersIndex())) { // a deposed leader shows an older one
            if (group.find(applicant.id()).isPresent()) {
                end("is a learner; 'member add' gives it a vote");
            } else {
                endAsOut();
            }
        }
        return isOpen();
    }

    private void noteListed(long membersIndex) {
        marker.set(membersIndex).ifPresent(this::say);
    }

    private void endAsOut() {
        end("was cancelled or removed, and stays out: stop it. To let it in after all, run 'member add', or start it "
            + "on an empty directory");
    }

    private synchronized boolean isOpen() {
        return !isOver && !applicant.hasEnded().getAsBoolean();
    }

    private synchronized void end(String words) {
        say(words);
        isOver = true;
    }

    /** Says each thing once, and nothing after the end. Returns whether the outcome is still open. */
    private synchronized boolean say(String words) {
        if (!isOver && !said.equals(words)) {
            said = words;
            messages.accept(applicant.kind() + " " + applicant.id() + " " + words);
        }
        return !isOver;
    }
}
