package exchange;

import java.util.TreeSet;

import io.balsa.raft.CommandId;

/** Numbers the commands that several threads submit in one session. */
final class SharedSession {
    private final long session;
    private final TreeSet<Long> unanswered = new TreeSet<>();
    private long last;

    SharedSession(long session) {
        this.session = session;
    }

    synchronized CommandId next() {
        unanswered.add(++last);
        return new CommandId(session, last, unanswered.first());
    }

    synchronized void finish(CommandId id) { // after the command's last attempt
        unanswered.remove(id.sequence());
    }
}
