package io.balsa.kv.client;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.balsa.kv.client.CallException.Fate;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.DeniedException;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.OtherClusterException;
import io.balsa.kv.store.Users;

/** Decides when a call gives up because nodes do not let its client in. One bad certificate must not end it. */
final class Denials {
    private final List<HostPort> denying = new ArrayList<>();
    private final Map<String, String> reasons = new HashMap<>();
    /** The refusal of each address at which another cluster has answered. */
    private final Map<String, String> foreign = new LinkedHashMap<>();
    private String leader = "";

    /** Records the failure of an attempt, and tells whether further attempts are useless. */
    boolean recordAndCheckFinal(HostPort node, IOException failure, SearchRoute route) {
        reasons.putIfAbsent(node.toString(), ClientCalls.reason(failure));
        if (failure instanceof OtherClusterException) {
            foreign.put(node.toString(), ClientCalls.reason(failure));
        }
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
        foreign.remove(node.toString());
    }

    /** Notes whom a node has named as the leader. */
    void leaderIs(String address) {
        leader = address;
    }

    /** Adds a silent leader or another cluster to the trouble of the last attempt, which may have gone elsewhere. */
    String withCause(String trouble) {
        if (foreign.containsKey(leader)) {
            return foreign.get(leader);
        }
        if (reasons.containsKey(leader)) {
            return trouble + "; the leader at TCP " + leader + " did not answer (" + reasons.get(leader)
                + "): if it runs, check firewalls and its --advertise";
        }
        return foreign.isEmpty() || foreign.containsValue(trouble) ? trouble
            : trouble + "; " + foreign.values().iterator().next();
    }

    /** Returns the end of a call that only this node could answer. */
    static CallException ofOnly(HostPort node, IOException failure) {
        return failure instanceof DeniedException
            ? new CallException(Fate.REFUSED, node + ": " + failure.getMessage())
            : new CallException(Fate.UNAVAILABLE, node + " does not answer (" + ClientCalls.reason(failure) + ")");
    }

    /** Returns a node's refusal, with what to do where Redis' words leave that out. */
    static String explained(KvReply.Failure failure) {
        return failure.message() + (failure.equals(Users.NOAUTH)
            ? " Give a user and its password (--user, --password-file), or the cluster key (--cluster-key-file)" : "");
    }
}
