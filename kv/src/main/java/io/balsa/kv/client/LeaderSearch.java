package io.balsa.kv.client;

import java.io.IOException;
import java.util.Optional;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.NotLeaderException;

/**
 * Takes one request from node to node until one answers it, and remembers whether an attempt may have taken effect. A
 * subclass is the retry rule: how an attempt is made, which failures are final, and how long to pause and to go on.
 */
abstract class LeaderSearch {
    private final Route route;
    private final boolean hasEffect;
    private final Denials denials = new Denials();
    private boolean sent;
    private boolean unknown;
    private String trouble = "no time was left";

    /** Holds where the next attempt goes. A client keeps it between requests. */
    static final class Route {
        final KnownNodes nodes;
        private HostPort next;
        /** Asked in place of {@link #next}. Or null. */
        private HostPort hint;

        Route(KnownNodes nodes) {
            this.nodes = nodes;
            this.next = nodes.first();
        }

        /** Turns to the next node; see {@link KnownNodes#after} for the argument. */
        void advance(boolean widely) {
            hint = null;
            next = nodes.after(next, widely);
        }

        void prefer(HostPort node) {
            hint = node;
        }

        boolean hasHint() {
            return hint != null;
        }
    }

    /** @param hasEffect whether it matters that an attempt without an answer may have been executed */
    LeaderSearch(Route route, boolean hasEffect) {
        this.route = route;
        this.hasEffect = hasEffect;
    }

    /** Whether another attempt may begin. */
    abstract boolean hasTime();

    /** Returns whether an interrupt of the caller rules out another attempt. */
    abstract boolean endsByInterrupt();

    /** Makes one attempt, and calls {@link #sending} before its first byte leaves. */
    abstract KvReply ask(HostPort node) throws IOException;

    /** Turns to another node after an attempt without a reply, and returns what to report of it. */
    abstract String onSilence(HostPort node, IOException failure);

    /** Returns whether this reply ends the search; throws where it is a final refusal. */
    abstract boolean handleReply(HostPort node, KvReply reply);

    abstract void pause();

    /** Returns the failure of a search whose time has run out. */
    abstract CallException timedOut(String lastTrouble);

    /** Returns the failure of a search that the nodes do not let in. */
    abstract CallException denied(String why);

    final KvReply run() {
        while (hasTime()) {
            if (endsByInterrupt()) {
                throw timedOut("the caller was interrupted");
            }
            final HostPort node = route.hasHint() ? route.hint : route.next;
            final KvReply reply = attempt(node);
            if (reply != null) {
                denials.answered(node);
                if (reply instanceof KvReply.Failure failure && failure.code() == KvReply.Code.NOTLEADER) {
                    denials.leaderIs(failure.message());
                }
                if (handleReply(node, reply)) {
                    return reply;
                }
            }
            pause();
        }
        throw timedOut(trouble + denials.aboutTheLeader());
    }

    /** Returns null where the node gave no reply. */
    private KvReply attempt(HostPort node) {
        sent = false;
        try {
            return ask(node);
        } catch (NotLeaderException e) {
            return e.reply();
        } catch (IOException e) {
            unknown |= sent && hasEffect;
            trouble = onSilence(node, e);
            if (denials.recordAndCheckFinal(node, e, route.nodes.likely())) {
                throw denied(node + ": " + ClientCalls.reason(e));
            }
            return null;
        }
    }

    /** Turns to the node that a NOTLEADER reply names, and returns it. Other nodes may know where it names none. */
    final Optional<HostPort> follow(KvReply.Failure notLeader) {
        try {
            route.prefer(HostPort.parse(notLeader.message()));
            return Optional.of(route.hint);
        } catch (IllegalArgumentException none) {
            return Optional.empty();
        }
    }

    /** Notes that the request may reach the node from now on, even if the rest of the attempt fails. */
    final void sending() {
        sent = true;
    }

    /** Notes that a node cannot tell the outcome of an attempt. */
    final void noteUnknownOutcome() {
        unknown |= hasEffect;
    }

    final boolean isUnknown() {
        return unknown;
    }

    final boolean hasEffect() {
        return hasEffect;
    }

    final void noteTrouble(String last) {
        trouble = last;
    }
}
