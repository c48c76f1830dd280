package io.balsa.raft.internal.peer;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.balsa.raft.core.Rows;
import io.balsa.raft.core.TermRuns;
import io.balsa.raft.internal.status.StateChecks;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.wire.AppendEntriesEncoder;
import io.balsa.raft.wire.AppendPartEncoder;
import io.balsa.raft.wire.AppendResultEncoder;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.ChangeAnswerEncoder;
import io.balsa.raft.wire.ChangeRequestEncoder;
import io.balsa.raft.wire.ChangeVerdict;
import io.balsa.raft.wire.ClockEncoder;
import io.balsa.raft.wire.CountsWhen;
import io.balsa.raft.wire.DigestAnswerEncoder;
import io.balsa.raft.wire.DigestQuestionEncoder;
import io.balsa.raft.wire.EnvelopeEncoder;
import io.balsa.raft.wire.ForwardEncoder;
import io.balsa.raft.wire.ForwardRefusalEncoder;
import io.balsa.raft.wire.ForwardRunEncoder;
import io.balsa.raft.wire.HelloEncoder;
import io.balsa.raft.wire.InstallSnapshotEncoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import io.balsa.raft.wire.ReadAnswerEncoder;
import io.balsa.raft.wire.ReadQuestionEncoder;
import io.balsa.raft.wire.ReadmissionEncoder;
import io.balsa.raft.wire.RequestVoteEncoder;
import io.balsa.raft.wire.SnapshotResultEncoder;
import io.balsa.raft.wire.StandingHere;
import io.balsa.raft.wire.TermClockEncoder;
import io.balsa.raft.wire.TimeoutNowEncoder;
import io.balsa.raft.wire.VoteEncoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes this node's messages and offers them to the transport. A method that is named after a message sends it to the
 * peer in the given {@linkplain Rows row}. A frame that the transport refuses is lost, which Raft expects of any
 * network. Only the methods that send entries or snapshots report a refusal, so that their callers can retry.
 *
 * <p>A {@code ticket} identifies a request among those of its sender. A {@code round} is one of the core's
 * {@code Rounds}.
 */
public final class Outbox implements Rows.Table {
    /** Writes what this member says of itself in a handshake. */
    public interface HandshakeWriter {
        /** Writes the fields, {@code advertised} among them. {@code row} is the receiver's, or -1 if it has none. */
        void writeTo(HelloEncoder hello, int row, String advertised);

        /** Returns the flags of a handshake that change while the node runs. The default is 0. */
        default long flags() {
            return 0;
        }
    }

    /** This flag in the reserved field of an AppendEntries tells the follower {@link StateChecks#statesDiffer}. */
    public static final long STATES_DIFFER = 1;

    private static final int ENTRY_OVERHEAD = AppendEntriesEncoder.EntriesEncoder.sbeBlockLength()
        + AppendEntriesEncoder.EntriesEncoder.commandHeaderLength();

    private final Transport transport;
    private final RaftLog log;
    private final Links links;
    private final StateChecks checks;
    private final long clusterId;
    private final int selfId;
    private final long ownBoot;
    private final long storeId;
    private boolean voter;
    private final String advertise;
    private final int maxAppendFrame;
    private final int maxSnapshotBytes;
    private final FollowerReport report;
    private final PartSender partSender;

    private final UnsafeBuffer frame;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final HelloEncoder hello = new HelloEncoder();
    private final RequestVoteEncoder requestVote = new RequestVoteEncoder();
    private final TimeoutNowEncoder timeoutNow = new TimeoutNowEncoder();
    private final VoteEncoder vote = new VoteEncoder();
    private final AppendEntriesEncoder appendEntries = new AppendEntriesEncoder();
    private final AppendPartEncoder appendPart = new AppendPartEncoder();
    private final AppendResultEncoder appendResult = new AppendResultEncoder();
    private final ReadmissionEncoder readmission = new ReadmissionEncoder();
    private final ReadQuestionEncoder readQuestion = new ReadQuestionEncoder();
    private final ReadAnswerEncoder readAnswer = new ReadAnswerEncoder();
    private final ClockEncoder clock = new ClockEncoder();
    private final TermClockEncoder termClock = new TermClockEncoder();
    private final ForwardEncoder forward = new ForwardEncoder();
    private final ForwardRunEncoder forwardRun = new ForwardRunEncoder();
    private final ForwardRefusalEncoder forwardRefusal = new ForwardRefusalEncoder();
    private final ChangeRequestEncoder changeRequest = new ChangeRequestEncoder();
    private final ChangeAnswerEncoder changeAnswer = new ChangeAnswerEncoder();
    private final DigestQuestionEncoder digestQuestion = new DigestQuestionEncoder();
    private final DigestAnswerEncoder digestAnswer = new DigestAnswerEncoder();
    private final InstallSnapshotEncoder installSnapshot = new InstallSnapshotEncoder();
    private final SnapshotResultEncoder snapshotResult = new SnapshotResultEncoder();
    private final RaftLog.EntryConsumer packEntry = this::packEntry;

    private AppendEntriesEncoder.EntriesEncoder entries;
    /** The log index that {@code lastPacked} returns. */
    private long packed;
    private int bytesSent;
    /** The leader's term while {@code frame} holds the entries after index {@code packedFrom}; otherwise 0. */
    private long packedTerm;
    private long packedFrom;

    private LongSupplier durableIndex = () -> 0;
    private HandshakeWriter handshakeWriter = (to, row, advertised) -> {
        throw new IllegalStateException("this node has nothing to say of itself yet");
    };
    /** Has a bit for each row whose entries wait for the next tick, because their read found no free descriptor. */
    private long unreadRows;
    private long helloFlags;
    private long refused;
    private boolean sentFlag;

    /** Registers with the rows of {@code links}. Sending a handshake throws until {@code introduceItself} is called. */
    public Outbox(Transport transport, RaftLog log, Links links, StateChecks checks, long clusterId, int selfId,
                  long ownBoot, long storeId, boolean voter, String advertise) {
        this.transport = transport;
        this.log = log;
        this.links = links;
        this.checks = checks;
        this.clusterId = clusterId;
        this.selfId = selfId;
        this.ownBoot = ownBoot;
        this.storeId = storeId;
        this.voter = voter;
        this.advertise = advertise;
        maxAppendFrame = transport.maxFrameLength(Transport.APPEND);
        maxSnapshotBytes = transport.maxFrameLength(Transport.SNAPSHOT) - MessageHeaderEncoder.ENCODED_LENGTH
            - InstallSnapshotEncoder.BLOCK_LENGTH - InstallSnapshotEncoder.bytesHeaderLength();
        frame = new UnsafeBuffer(new byte[Math.max(maxAppendFrame,
            Math.max(transport.maxFrameLength(Transport.CONTROL), transport.maxFrameLength(Transport.SNAPSHOT)))]);
        report = new FollowerReport(checks);
        partSender = new PartSender(links.rows(), appendPart, maxAppendFrame, this::read, this::send);
        links.rows().register(this);
    }

    @Override
    public void clear(int row) {
        unreadRows &= ~(1L << row);
    }

    /** Sends a handshake. {@code answer} says whether it replies to one of the peer. */
    public void hello(int row, boolean answer) {
        address(hello.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        sendHandshake(row, answer);
    }

    /**
     * Sends a handshake that names no {@linkplain Links incarnation} as its receiver, for a peer that may have
     * restarted. It is not marked as an answer.
     */
    public void helloToAnyRun(int row) {
        address(hello.wrapAndApplyHeader(frame, 0, header).envelope(), row).toBoot(Links.UNKNOWN);
        sendHandshake(row, false);
    }

    /**
     * Sends a handshake that tells the peer's incarnation {@code itsBoot} that it is removed from the group. This is
     * for a peer whose storage id {@code itsStore} differs from the row's. {@code flags} are added to this handshake
     * only.
     */
    public void refusal(int row, long itsBoot, long itsStore, long flags) {
        address(hello.wrapAndApplyHeader(frame, 0, header).envelope(), row).toBoot(itsBoot)
            .reserved(helloFlags | handshakeWriter.flags() | flags);
        hello.knownBoot(itsBoot).knownStore(itsStore).storeId(storeId).answer(BooleanType.YES)
            .olderCopy(BooleanType.NO).votes(bool(voter));
        handshakeWriter.writeTo(hello, row, advertise);
        hello.standingHere(StandingHere.REMOVED);
        send(row, Transport.CONTROL, hello.limit());
    }

    /**
     * Sends a handshake to the node {@code id} at {@code address}, whoever holds the row of that id. It is an answer to
     * the incarnation {@code itsBoot}, unless that is {@link Links#UNKNOWN}. {@code flags} are added to this handshake
     * only.
     *
     * @return as {@link Transport#offerAt}
     */
    public int helloAt(int id, String address, long itsBoot, long flags) {
        hello.wrapAndApplyHeader(frame, 0, header).envelope().clusterId(clusterId).fromBoot(ownBoot).toBoot(itsBoot)
            .from(selfId).to(id).reserved(helloFlags | handshakeWriter.flags() | flags);
        hello.knownBoot(Links.UNKNOWN).knownStore(Links.UNKNOWN).storeId(storeId)
            .answer(bool(itsBoot != Links.UNKNOWN)).olderCopy(BooleanType.NO).votes(bool(voter));
        handshakeWriter.writeTo(hello, -1, advertise);
        try {
            return count(transport.offerAt(id, address, frame, 0, hello.limit()));
        } catch (IllegalArgumentException noAddress) { // a peer may have sent a malformed one
            return count(Transport.NOT_CONNECTED);
        }
    }

    /** Completes and sends the handshake in {@code frame}, whose envelope the caller has addressed. */
    private void sendHandshake(int row, boolean answer) {
        hello.envelope().reserved(helloFlags | handshakeWriter.flags());
        hello.knownBoot(links.boot(row)).knownStore(links.storeId(row)).storeId(storeId).answer(bool(answer))
            .olderCopy(bool(links.isOlderCopy(row))).votes(bool(voter));
        handshakeWriter.writeTo(hello, row, advertise);
        send(row, Transport.CONTROL, hello.limit());
    }

    /** Adds flags to all later handshakes. */
    public void addHandshakeFlags(long flags) {
        helloFlags |= flags;
    }

    /** Sets whether this node is a voter, which later handshakes and answers to AppendEntries report. */
    public void setVoting(boolean isVoting) {
        voter = isVoting;
    }

    /** Sets the source of the handshakes' content, and that of the durable index. */
    public void introduceItself(HandshakeWriter writer, LongSupplier itsDurableIndex) {
        handshakeWriter = writer;
        durableIndex = itsDurableIndex;
    }

    /** Returns the wire value of {@code durability}. */
    public static CountsWhen countsWhen(Durability durability) {
        return switch (durability) {
            case FORCED -> CountsWhen.FORCED;
            case MEMORY_QUORUM -> CountsWhen.APPENDED;
        };
    }

    /** Tells a peer that it may vote again once it holds the log up to {@code confirmedIndex}. */
    public void readmission(int row, long term, long confirmedIndex) {
        address(readmission.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        readmission.term(term).confirmedIndex(confirmedIndex);
        send(row, Transport.CONTROL, readmission.limit());
    }

    /** Sends the leader a ReadIndex request. Its answer echoes {@code number}. */
    public void readQuestion(int row, long number) {
        address(readQuestion.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        readQuestion.number(number);
        send(row, Transport.CONTROL, readQuestion.limit());
    }

    /** Sends what this node's clock shows, in milliseconds since 1970. */
    public void clock(int row, long millis) {
        address(clock.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        clock.millis(millis);
        send(row, Transport.CONTROL, clock.limit());
    }

    /** Sends the date by this node's wall clock and by its monotonic clock, as read in {@code term}. */
    public void termClock(int row, long term, long millis, long countedMillis) {
        address(termClock.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        termClock.term(term).millis(millis).countedMillis(countedMillis);
        send(row, Transport.CONTROL, termClock.limit());
    }

    /** Answers a ReadIndex request; a negative index says that this node does not lead. */
    public void readAnswer(int row, long number, long readIndex) {
        address(readAnswer.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        readAnswer.number(number).readIndex(readIndex);
        send(row, Transport.CONTROL, readAnswer.limit());
    }

    /**
     * Sends a RequestVote RPC.
     *
     * @param handOver whether this campaign is part of a leadership transfer
     * @param admits the peer's storage id if the newest configuration lists it as a voter's; otherwise 0
     */
    public void requestVote(int row, long term, long lastLogIndex, long lastLogTerm, boolean preVote, boolean handOver,
                            long admits) {
        address(requestVote.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        requestVote.term(term).lastLogIndex(lastLogIndex).lastLogTerm(lastLogTerm).preVote(bool(preVote))
            .handOver(bool(handOver)).admits(admits);
        send(row, Transport.CONTROL, requestVote.limit());
    }

    /** Tells a peer to campaign at once, for a leadership transfer. */
    public void timeoutNow(int row, long term, long lastLogIndex, long lastLogTerm) {
        address(timeoutNow.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        timeoutNow.term(term).lastLogIndex(lastLogIndex).lastLogTerm(lastLogTerm);
        send(row, Transport.CONTROL, timeoutNow.limit());
    }

    /** Answers a RequestVote RPC. */
    public void vote(int row, long term, boolean granted, boolean preVote) {
        address(vote.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        vote.term(term).granted(bool(granted)).preVote(bool(preVote));
        send(row, Transport.CONTROL, vote.limit());
    }

    /** Sends an empty AppendEntries on the control stream, so it may overtake entries. */
    public void heartbeat(int row, long term, long round, long prevLogIndex, long prevLogTerm, long leaderCommit) {
        beginAppend(row, term, round, prevLogIndex, prevLogTerm, leaderCommit);
        appendEntries.entriesCount(0);
        send(row, Transport.CONTROL, appendEntries.limit());
    }

    /**
     * Tells the leader that this log equals its own up to {@code verifiedIndex}, and is also durable up to
     * {@code matchIndex}. The answer carries the {@link FollowerReport} too.
     */
    public void appendSuccess(int row, long term, long round, long matchIndex, long verifiedIndex) {
        address(appendResult.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        appendResult.term(term).round(round).matchIndex(matchIndex).verifiedIndex(verifiedIndex)
            .lastLogIndex(0).success(BooleanType.YES).voter(bool(voter)).runsCount(0);
        report.writeToSuccess(appendResult, matchIndex);
        send(row, Transport.CONTROL, appendResult.limit());
    }

    /** Tells the leader that {@code prevLogIndex} did not match. {@code runs} says where terms begin in this log. */
    public void appendRejection(int row, long term, long round, long prevLogIndex, long lastLogIndex, TermRuns runs) {
        address(appendResult.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        appendResult.term(term).round(round).matchIndex(0).verifiedIndex(0).prevLogIndex(prevLogIndex)
            .lastLogIndex(lastLogIndex).success(BooleanType.NO).voter(bool(voter));
        report.writeToRejection(appendResult, lastLogIndex);
        final AppendResultEncoder.RunsEncoder group = appendResult.runsCount(runs.count());
        for (int i = 0; i < runs.count(); i++) {
            group.next().runTerm(runs.termOf(i)).firstIndex(runs.firstIndexOf(i));
        }
        send(row, Transport.CONTROL, appendResult.limit());
    }

    /**
     * Sends the leader the session entry from {@code start} to the array's end, skipping its first {@code sentBefore}
     * bytes. It uses as many frames as needed, and stops at the first refused one. Returns how many of the entry's
     * bytes the transport has taken, including {@code sentBefore}.
     */
    public int forward(int row, long ticket, byte[] bytes, int start, int sentBefore) {
        final int length = bytes.length - start;
        int sent = sentBefore;
        while (sent < length) {
            address(forward.wrapAndApplyHeader(frame, 0, header).envelope(), row);
            final int room = maxAppendFrame - forward.limit() - ForwardEncoder.partHeaderLength();
            final int part = Math.min(room, length - sent);
            forward.ticket(ticket).entryLength(length).partOffset(sent).putPart(bytes, start + sent, part);
            if (send(row, Transport.APPEND, forward.limit()) != Transport.ACCEPTED) {
                break;
            }
            sent += part;
        }
        return sent;
    }

    /** Returns the greatest {@code length} that may be passed to {@link #forwardRun}, which does not check it. */
    public int maxRunBytes() {
        return maxAppendFrame - MessageHeaderEncoder.ENCODED_LENGTH - ForwardRunEncoder.BLOCK_LENGTH
            - ForwardRunEncoder.entriesHeaderLength();
    }

    /**
     * Sends the leader the first {@code length} bytes of {@code run}, which are length-prefixed session entries, in one
     * frame. Returns whether the transport has taken it.
     */
    public boolean forwardRun(int row, DirectBuffer run, int length) {
        address(forwardRun.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        return send(row, Transport.APPEND, forwardRun.putEntries(run, 0, length).limit()) == Transport.ACCEPTED;
    }

    /**
     * Tells a peer that the log here lacks the memory for a session entry of its callers. {@code origin} and
     * {@code ticket} are those in the entry's header.
     */
    public void forwardRefusal(int row, long origin, long ticket) {
        address(forwardRefusal.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        forwardRefusal.origin(origin).ticket(ticket);
        send(row, Transport.CONTROL, forwardRefusal.limit());
    }

    /**
     * Asks the leader for a change of members. This node waits for no ticket below {@code firstOpen}. {@code turn} is
     * the leader's counter of changes as last reported, and 0 before that. It fences off outdated requests.
     */
    public void changeRequest(int row, long term, long ticket, long firstOpen, long turn, ChangeFields change) {
        address(changeRequest.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        change.writeTo(changeRequest.term(term).ticket(ticket).firstOpen(firstOpen).turn(turn));
        send(row, Transport.CONTROL, changeRequest.limit());
    }

    /**
     * Answers a {@link #changeRequest}, in as many frames as {@code bytes} need. It stops at the first refused frame.
     * The meaning of {@code number} and {@code bytes} depends on {@code verdict}.
     */
    public void changeAnswer(int row, long term, long ticket, ChangeVerdict verdict, long number, byte[] bytes) {
        int sent = 0;
        do {
            address(changeAnswer.wrapAndApplyHeader(frame, 0, header).envelope(), row);
            final int room = maxAppendFrame - changeAnswer.limit() - ChangeAnswerEncoder.partHeaderLength();
            final int part = Math.min(room, bytes.length - sent);
            changeAnswer.term(term).ticket(ticket).number(number).verdict(verdict).wholeLength(bytes.length)
                .partOffset(sent).putPart(bytes, sent, part);
            sent += part;
        } while (send(row, Transport.APPEND, changeAnswer.limit()) == Transport.ACCEPTED && sent < bytes.length);
    }

    /** Sends the question whose fields {@code content} writes. */
    public void digestQuestion(int row, Consumer<DigestQuestionEncoder> content) {
        address(digestQuestion.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        content.accept(digestQuestion);
        send(row, Transport.CONTROL, digestQuestion.limit());
    }

    /** Answers the {@link #digestQuestion} with this serial. {@code content} writes the further fields. */
    public void digestAnswer(int row, long term, long serial, Consumer<DigestAnswerEncoder> content) {
        address(digestAnswer.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        content.accept(digestAnswer.term(term).serial(serial));
        send(row, Transport.CONTROL, digestAnswer.limit());
    }

    /**
     * Returns the {@link Transport#undeliveredBytes} for the peer in {@code row}, or 0 while that peer can be sent only
     * handshakes.
     */
    public long undeliveredBytes(int row, int stream) {
        return links.isKnown(row) ? transport.undeliveredBytes(links.id(row), stream) : 0;
    }

    /** Returns how many bytes of a snapshot go into one message. */
    public int maxSnapshotBytes() {
        return maxSnapshotBytes;
    }

    /**
     * Sends the {@code length} bytes at {@code position} of a snapshot. Returns the result of {@link Transport#offer}.
     */
    public int installSnapshot(int row, long term, Snapshot snapshot, long position, DirectBuffer bytes, int offset,
                               int length) {
        address(installSnapshot.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        installSnapshot.term(term).lastIncludedIndex(snapshot.index()).lastIncludedTerm(snapshot.term())
            .stateHash(snapshot.stateHash()).contentHash(snapshot.contentHash()).length(snapshot.length())
            .position(position).putBytes(bytes, offset, length);
        return send(row, Transport.SNAPSHOT, installSnapshot.limit());
    }

    /**
     * Tells the leader that {@code position} is the next byte wanted, and that all bytes before {@code written} are on
     * disk.
     */
    public void snapshotResult(int row, long term, long lastIncludedIndex, long contentHash, long position,
                               long written) {
        address(snapshotResult.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        snapshotResult.term(term).lastIncludedIndex(lastIncludedIndex).contentHash(contentHash).position(position)
            .written(written);
        send(row, Transport.CONTROL, snapshotResult.limit());
    }

    /** Returns what this member's answers to AppendEntries say of it. */
    public FollowerReport report() {
        return report;
    }

    public PartSender partSender() {
        return partSender;
    }

    /**
     * Sends entries {@code prevLogIndex + 1 .. lastIndex}, as many as one frame holds; a longer entry goes in parts.
     * An empty range sends an AppendEntries without entries. {@code lastPacked} tells how far this call got.
     *
     * @return the transport's code, or {@link Transport#BACK_PRESSURED} while parts are still to be sent, or the log
     *     lacks a descriptor to read the entries
     */
    public int appendEntries(int row, long term, long round, long prevLogIndex, long prevLogTerm, long leaderCommit,
                             long lastIndex) {
        beginAppend(row, term, round, prevLogIndex, prevLogTerm, leaderCommit);
        if (packedTerm != 0 && term == packedTerm && prevLogIndex == packedFrom && lastIndex == packed) {
            return sendPacked(row, term); // as for the peer before: a leader never changes its entries
        }
        packedTerm = 0;
        packed = prevLogIndex;
        if (lastIndex == prevLogIndex) {
            appendEntries.entriesCount(0);
        } else if (partSender.isHalfSent(row, term, prevLogIndex + 1)) {
            return appendInParts(row, term, round, prevLogIndex, prevLogTerm, leaderCommit);
        } else {
            final long count =
                Math.min(lastIndex - prevLogIndex, AppendEntriesEncoder.EntriesEncoder.countMaxValue());
            entries = appendEntries.entriesCount((int) count);
            if (!read(row, prevLogIndex + 1, prevLogIndex + count, packEntry) && packed == prevLogIndex) {
                return Transport.BACK_PRESSURED;
            }
            entries.resetCountToIndex();
            if (packed == prevLogIndex) {
                return appendInParts(row, term, round, prevLogIndex, prevLogTerm, leaderCommit);
            }
        }
        bytesSent = appendEntries.limit();
        packedFrom = prevLogIndex;
        return sendPacked(row, term);
    }

    /** Reads entries for this peer. Returns false if a lack of descriptors keeps it from some or all of them. */
    private boolean read(int row, long firstIndex, long lastIndex, RaftLog.EntryConsumer consumer) {
        if ((unreadRows & (1L << row)) != 0) {
            return false;
        }
        try {
            log.read(firstIndex, lastIndex, consumer);
            return true;
        } catch (StorageException e) {
            FileFailures.rethrowUnlessShortage(e);
            unreadRows |= 1L << row;
            return false;
        }
    }

    /** Lets the reads that found no free descriptor try again. Call it once in a heartbeat interval. */
    public void onTick() {
        unreadRows = 0;
    }

    /**
     * Sends the AppendEntries in {@code frame}, and keeps its entries for the next peer. Returns the transport's code.
     */
    private int sendPacked(int row, long term) {
        final int code = send(row, Transport.APPEND, bytesSent);
        packedTerm = term;
        return code;
    }

    /**
     * Returns the index of the last entry that the last {@link #appendEntries} put into its frame. An entry in parts
     * counts only once its last part is accepted. Without an entry, this is that call's {@code prevLogIndex}.
     */
    public long lastPacked() {
        return packed;
    }

    /**
     * Returns the size of what the last {@link #appendEntries} sent: its frame, or the entry that went in parts. The
     * value holds only if that call returned {@code Transport.ACCEPTED}.
     */
    public int bytesSent() {
        return bytesSent;
    }

    /** Returns false if the entry does not fit into the frame. */
    private boolean packEntry(long index, long term, byte kind, DirectBuffer buffer, int offset, int length) {
        if (appendEntries.limit() + ENTRY_OVERHEAD + length > maxAppendFrame) {
            return false;
        }
        entries.next().entryTerm(term).kind(kind).putCommand(buffer, offset, length);
        packed = index;
        return true;
    }

    /** Sends the entry after {@code prevLogIndex} through the {@link PartSender}, and returns the transport's code. */
    private int appendInParts(int row, long term, long round, long prevLogIndex, long prevLogTerm, long leaderCommit) {
        address(appendPart.wrapAndApplyHeader(frame, 0, header).envelope(), row);
        appendPart.term(term).round(round).prevLogIndex(prevLogIndex).prevLogTerm(prevLogTerm)
            .leaderCommit(leaderCommit);
        final int code = partSender.send(row, term, prevLogIndex + 1);
        if (code == Transport.ACCEPTED) {
            packed = prevLogIndex + 1;
            bytesSent = partSender.entryLength(row);
        }
        return code;
    }

    private void beginAppend(int row, long term, long round, long prevLogIndex, long prevLogTerm, long leaderCommit) {
        address(appendEntries.wrapAndApplyHeader(frame, 0, header).envelope(), row)
            .reserved(checks.statesDiffer() ? STATES_DIFFER : 0);
        appendEntries.term(term).round(round).prevLogIndex(prevLogIndex).prevLogTerm(prevLogTerm)
            .leaderCommit(leaderCommit).agreedIndex(checks.agreedIndex()).agreedHash(checks.agreedHash())
            .durableIndex(durableIndex.getAsLong());
    }

    private EnvelopeEncoder address(EnvelopeEncoder envelope, int row) {
        return envelope.clusterId(clusterId).fromBoot(ownBoot).toBoot(links.boot(row)).from(selfId).to(links.id(row))
            .reserved(0);
    }

    private int send(int row, int stream, int length) {
        return count(links.isAddressWithheld(row) ? Transport.NOT_CONNECTED
            : transport.offer(links.id(row), stream, frame, 0, length));
    }

    /** Records the transport's answer to the offer of {@code frame}, and returns it. */
    private int count(int code) {
        packedTerm = 0;
        if (code == Transport.ACCEPTED) {
            sentFlag = true;
        } else {
            refused++;
        }
        return code;
    }

    /** Returns whether the transport has accepted a frame since the last call, and clears that flag. */
    public boolean takeSentFlag() {
        final boolean wasSet = sentFlag;
        sentFlag = false;
        return wasSet;
    }

    /** Returns how many frames the transport has refused so far. */
    public long refused() {
        return refused;
    }

    private static BooleanType bool(boolean value) {
        return value ? BooleanType.YES : BooleanType.NO;
    }
}
