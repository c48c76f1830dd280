package io.balsa.kv.client;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.balsa.kv.client.CallException.Fate;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.DeniedException;
import io.balsa.kv.resp.HostPort;

/** Decides when a call gives up because nodes do not let its client in. One bad certificate must not end it. */
final class Denials {
    private final List<HostPort> denying = new ArrayList<>();
    private final Map<String, String> reasons = new HashMap<>();
    private String leader = "";

    /** Records the failure of an attempt, and tells whether further attempts are useless. */
    boolean recordAndCheckFinal(HostPort node, IOException failure, SearchRoute route) {
        reasons.putIfAbsent(node.toString(), ClientCalls.reason(failure));
        if (!(failure instanceof DeniedException denied)) {
            return false;
        }
        if (!denying.contains(node)) {
            denying.add(node);
        }
        return denied.isEverywhere() || (denying.containsAll(route.nodes.likely()) && !route.hasFurtherAddresses());
    }

    void answered(HostPort node) {
        reasons.remove(node.toString());
    }

    /** Notes whom a node has named as the leader. */
    void leaderIs(String address) {
        leader = address;
    }

    /** Returns what a failed call adds where the leader was out of reach: its last attempt may have gone elsewhere. */
    String aboutTheLeader() {
        return !reasons.containsKey(leader) ? "" : "; the leader at TCP " + leader + " did not answer ("
            + reasons.get(leader) + "): if it runs, check firewalls and its --advertise";
    }

    /** Returns the end of a call that only this node could answer. */
    static CallException ofOnly(HostPort node, IOException failure) {
        return failure instanceof DeniedException
            ? new CallException(Fate.REFUSED, node + ": " + failure.getMessage())
            : new CallException(Fate.UNAVAILABLE, node + " does not answer (" + ClientCalls.reason(failure) + ")");
    }

    /** Returns a node's refusal, with what to do where Redis' words leave that out. */
    static String explained(KvReply.Failure failure) {
        return failure.message() + (failure.code() == KvReply.Code.NOAUTH ? " Give a user and its password" : "");
    }
}
