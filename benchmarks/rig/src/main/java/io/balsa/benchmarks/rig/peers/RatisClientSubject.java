package io.balsa.benchmarks.rig.peers;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

import io.balsa.benchmarks.rig.load.Answers;
import io.balsa.benchmarks.rig.load.Caller;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Subject;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.util.TimeDuration;

/** Writes to three processes of Ratis through its ordered asynchronous client, which needs gRPC. */
final class RatisClientSubject implements Subject {
    private static final TimeDuration RETRY = TimeDuration.valueOf(10, TimeUnit.MILLISECONDS);

    private final Nodes nodes;
    private Answers answers;
    private RaftClient client;

    RatisClientSubject(Nodes nodes) {
        this.nodes = nodes;
    }

    @Override
    public void start(Answers answers) throws Exception {
        this.answers = answers;
        nodes.start();
        final RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.GRPC);
        RaftClientConfigKeys.Async.setOutstandingRequestsMax(properties, Caller.MAX_OUTSTANDING);
        client = RaftClient.newBuilder().setRaftGroup(RatisMember.group()).setProperties(properties)
            .setRetryPolicy(RetryPolicies.retryForeverWithSleep(RETRY)).build();
        // Otherwise the caller's tries would pile up in the ordered window while the nodes start.
        client.async().send(RatisMember.message(Command.some(1, Long.BYTES)[0])).get(1, TimeUnit.MINUTES);
    }

    @Override
    public boolean propose(int slot, Command command) {
        RatisMember.tell(answers, slot, client.async().send(RatisMember.message(command)));
        return true;
    }

    @Override
    public int leader() {
        return RatisMember.idOf(client.getLeaderId());
    }

    @Override
    public long otherCpuNs() {
        return nodes.otherCpuNs();
    }

    @Override
    public void close() throws IOException {
        client.close();
        nodes.close();
    }
}
