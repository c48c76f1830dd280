package io.balsa.client.internal.caller;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.balsa.aeron.Endpoint;
import io.balsa.client.ClientException.Kind;
import io.balsa.client.internal.message.Result;
import org.jspecify.annotations.Nullable;

/** Collects the refusals of one request, decides when no port is left to ask, and words the call's failure. */
final class Refusals {
    /**
     * A port of the wrong group proves little, so the silent ones get this many further turns, of up to three election
     * timeouts. Then the request fails, which ends a stream.
     */
    private static final int SILENCES_BESIDE_STRANGERS = 30;

    private final CallContext context;
    private final Request request;
    private final Copies copies;
    /** The ports that lack the group, or the entries that were asked for. */
    private final Set<Endpoint> unable = new HashSet<>();
    /** How often a port was silent and then another unable, since a member last said that it may serve later. */
    private int silences;
    /** The refusal that tells the caller most. */
    private @Nullable Response reason;

    Refusals(CallContext context, Request request, Copies copies) {
        this.context = context;
        this.request = request;
        this.copies = copies;
    }

    /** Notes the refusal of a port that will stay unable to serve the request. */
    void onUnable(Endpoint member, Result result, boolean followsSilence) {
        unable.add(member);
        if (followsSilence && (result.status() == Result.Status.GONE || context.ports().shouldServe(member))) {
            silences++;
        }
        if (reason == null || reason.result().status() != Result.Status.GONE) {
            reason = new Response(member, result);
        }
    }

    /** Notes the refusal of a member that may serve later. */
    void onElsewhere(Endpoint member, Result result) {
        unable.remove(member);
        silences = 0;
        if (reason == null || reason.member().equals(member) || (unable.isEmpty() && !reason.result().isOverloaded())) {
            reason = new Response(member, result);
        }
    }

    /** Takes the refusal of another call as the reason, for a request that has had no turn. */
    void adopt(Response refusal) {
        reason = refusal;
    }

    /**
     * Returns whether this refusal of an unable port ends the call. It counts turns instead of time, so that the
     * client's own pause or lost network ends nothing.
     */
    boolean isFinal(Result.Status refusal) {
        final KnownPorts ports = context.ports();
        return !request.isForAnyMember() || unable.containsAll(ports.all())
            || silences >= ports.all().size() + (refusal == Result.Status.GONE ? 0 : SILENCES_BESIDE_STRANGERS);
    }

    /** Returns the response of a call that had no turn while the group served others. */
    Response crowdedOut(Endpoint asked) {
        return unserved(asked, Kind.OVERLOADED, " has yet to answer earlier calls of this client:"
            + " it is overloaded, or the path is narrow; ask less often, or allow more time");
    }

    /** Returns the response of a call that gives up, after its last turn went to {@code asked}. */
    Response failure(Endpoint asked) {
        final Optional<Endpoint> atWork = copies.portAtWork(context.timers().nowNs());
        if (atWork.isPresent()) {
            return unserved(atWork.get(), Kind.TIMEOUT,
                " is still at work on it: it is overloaded, or the request is slow; allow more time");
        }
        if (reason == null) {
            return unanswered(asked);
        }
        final Result result = reason.result();
        if (result.status() == Result.Status.ELSEWHERE) {
            return unserved(reason.member(), reason.kind(), " says: " + result.why() + unreachableReason().orElse(""));
        }
        final Kind kind = isFinal(result.status()) ? reason.kind() : Kind.TIMEOUT;
        return new Response(reason.member(), result, kind, copies.mayHaveEffect());
    }

    private Response unanswered(Endpoint asked) {
        if (context.wire().isTransferring(asked) || context.keepAlives().isServing(asked)) {
            return unserved(asked, Kind.TIMEOUT,
                " is busy with this client's requests: it is overloaded, or the path is narrow; allow more time");
        }
        final Result result = Result.elsewhere("no port of " + ownPorts() + " answered" + within() + " for group "
            + context.envelopes().group() + unreachableReason().orElseGet(this::adviceOnSilence));
        return new Response(asked, result, result.kind(), copies.mayHaveEffect());
    }

    private String adviceOnSilence() {
        return context.search().candidateWithoutGroup().filter(port -> request.isForAnyMember())
            .map(port -> "; " + port + " answered that it lacks the group: check the group's name, and that its"
                + " hosts run")
            .orElse(context.wire().lacksKey()
                ? "; this client has no key, so a port with keys ignores it: give one with --key-file or"
                    + " BalsaClient.Builder.key, or check that members serve there and have room for one more client"
                : "; check that members serve there, that they know this client's key, and that they have room for"
                    + " one more client");
    }

    private Response unserved(Endpoint member, Kind kind, String why) {
        final Result result = Result.elsewhere(
            "no member of " + context.envelopes().group() + " served the request" + within() + "; " + member + why);
        return new Response(member, result, kind, copies.mayHaveEffect());
    }

    /** Returns the end of a message about a port whose answers cannot arrive. */
    private Optional<String> unreachableReason() {
        return ownPorts().stream().flatMap(port -> context.wire().unreachableReason(port).stream()).findFirst()
            .map("; "::concat);
    }

    private List<Endpoint> ownPorts() {
        return request.only().map(List::of).orElseGet(context.ports()::all);
    }

    private String within() {
        return " within " + request.timeoutNs() / 1_000_000 + " ms";
    }
}
