package ledger;

import java.time.Duration;

import io.balsa.node.BalsaNode;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import io.balsa.typed.RecordCodec;
import ledger.Accounts.Command;
import ledger.Accounts.Reply;

/**
 * Runs one member of the ledger. A new service has no use for {@link SnapshotMigration}, and calls
 * {@code TypedNode.start(member, accounts)} in place of this class.
 */
final class LedgerNode implements AutoCloseable {
    private static final Codec<Command> COMMANDS = RecordCodec.of(Command.class).exact();
    private static final Codec<Reply> REPLIES = RecordCodec.of(Reply.class).exact();
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final Accounts accounts = new Accounts();
    private final RaftNode<Reply> raft;

    LedgerNode(BalsaNode member) {
        raft = member.start(ExactlyOnce.of(new SnapshotMigration(accounts), REPLIES));
    }

    SubmitOutcome<Reply> submit(Command command, Duration timeout) {
        return raft.submit(COMMANDS.encode(command), timeout);
    }

    long balanceOf(String account, Duration timeout) {
        return raft.read(() -> accounts.balanceOf(account), timeout);
    }

    RaftNode<Reply> raft() {
        return raft;
    }

    @Override
    public void close() {
        raft.stop(CLOSE_TIMEOUT);
    }
}
