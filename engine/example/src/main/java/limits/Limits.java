package limits;

import static limits.CopyOnWriteTable.MISSING;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;

/**
 * Keeps how much each account may still spend. A limit stays between 0 and {@code Long.MAX_VALUE}, so it never equals
 * {@link CopyOnWriteTable#MISSING}. Every refusal is a reply, since an exception would stop all members.
 */
final class Limits implements StateMachine<Reply> {
    private final Command command = new Command();
    private final CopyOnWriteTable table = new CopyOnWriteTable();
    private final int maxAccounts;

    /** Creates an empty state. {@code maxAccounts} decides replies, so all members and all replays need the same. */
    Limits(int maxAccounts) {
        this.maxAccounts = maxAccounts;
    }

    @Override
    public Reply apply(long index, long term, DirectBuffer buffer, int offset, int length) {
        if (!command.tryWrap(buffer, offset, length)) {
            return Reply.MALFORMED;
        }
        return switch (command.operation()) {
            case GRANT -> grant(command.account(), command.amount());
            case SPEND -> spend(command.account(), command.amount());
            case CLOSE -> table.remove(command.account()) ? Reply.OK : Reply.NO_ACCOUNT;
        };
    }

    @Override
    public Optional<StateMachine.View> freeze() {
        return Optional.of(table.freeze());
    }

    @Override
    public void restore(InputStream state) throws IOException {
        // The buffer reads ahead, so all parts of a snapshot must come through this one stream.
        table.restore(new DataInputStream(new BufferedInputStream(state)));
    }

    @Override
    public long stateHash() {
        return table.hash();
    }

    /** Returns an account's limit, or {@code MISSING}. The state is mutable, so call it only between two commands. */
    long limit(long account) {
        return table.get(account);
    }

    private Reply grant(long account, long amount) {
        final long stored = table.get(account);
        if (stored == MISSING && table.size() >= maxAccounts) {
            return Reply.FULL;
        }
        final long limit = stored == MISSING ? 0 : stored;
        if (amount > Long.MAX_VALUE - limit) {
            return Reply.OVERFLOW;
        }
        table.put(account, limit + amount);
        return Reply.OK;
    }

    private Reply spend(long account, long amount) {
        final long limit = table.get(account);
        if (limit == MISSING) {
            return Reply.NO_ACCOUNT;
        }
        if (amount > limit) {
            return Reply.OVER_LIMIT;
        }
        table.put(account, limit - amount);
        return Reply.OK;
    }
}
