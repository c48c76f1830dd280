package limits;

import java.util.Arrays;

import io.balsa.raft.RaftNode;
import limits.Command.Operation;

/** Makes local calls in batches, in place of your own code in the member's process, such as an order gateway. */
final class LocalLoad {
    private static final int BATCH = 1024;
    private static final long GRANTED = 1000;

    private final LocalCall[] calls = new LocalCall[BATCH];

    LocalLoad(RaftNode<Reply> node, Limits limits) {
        Arrays.setAll(calls, i -> new LocalCall(node, limits));
    }

    /**
     * Reads each account below {@code accounts}, and then spends 1 from it, or grants it a limit if it has none left.
     *
     * @return how many commands succeeded
     */
    int pass(int accounts) throws InterruptedException {
        int succeeded = 0;
        for (long first = 0; first < accounts; first += BATCH) {
            final int ofBatch = batch(first, (int) Math.min(BATCH, accounts - first));
            if (ofBatch == 0) {
                break; // for example, this member has lost its leadership
            }
            succeeded += ofBatch;
        }
        return succeeded;
    }

    private int batch(long first, int count) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            calls[i].offerRead(first + i);
        }
        for (int i = 0; i < count; i++) {
            final Reply read = calls[i].await();
            if (read == Reply.OK && calls[i].limit() > 0) {
                calls[i].offer(Operation.SPEND, first + i, 1); // apply checks again, since others may spend meanwhile
            } else if (read != Reply.REJECTED) {
                calls[i].offer(Operation.GRANT, first + i, GRANTED);
            }
        }
        int succeeded = 0;
        for (int i = 0; i < count; i++) {
            succeeded += calls[i].await() == Reply.OK ? 1 : 0;
        }
        return succeeded;
    }
}
