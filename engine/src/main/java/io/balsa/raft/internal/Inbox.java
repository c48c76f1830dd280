package io.balsa.raft.internal;

import java.util.Optional;

import io.balsa.raft.core.EntryBatch;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.TermRuns;
import io.balsa.raft.internal.apply.ClusterTime;
import io.balsa.raft.internal.call.ForwardedChanges;
import io.balsa.raft.internal.call.PeerChanges;
import io.balsa.raft.internal.call.Reads;
import io.balsa.raft.internal.compare.Comparisons;
import io.balsa.raft.internal.identity.Credentials;
import io.balsa.raft.internal.identity.FoundingFence;
import io.balsa.raft.internal.identity.FoundingId;
import io.balsa.raft.internal.identity.HandshakeReceiver;
import io.balsa.raft.internal.identity.StorageFence;
import io.balsa.raft.internal.peer.DeferredAppends;
import io.balsa.raft.internal.peer.FieldRanges;
import io.balsa.raft.internal.peer.FollowerReport;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.peer.PartAssembly;
import io.balsa.raft.internal.peer.PublishedLeadership;
import io.balsa.raft.internal.peer.ReceivedEntries;
import io.balsa.raft.internal.session.ForwardedEntries;
import io.balsa.raft.internal.snapshot.SnapshotReceiver;
import io.balsa.raft.internal.snapshot.SnapshotSender;
import io.balsa.raft.internal.status.QuorumTrouble;
import io.balsa.raft.internal.status.StateChecks;
import io.balsa.raft.shared.WrongClusterId;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.wire.AppendEntriesDecoder;
import io.balsa.raft.wire.AppendPartDecoder;
import io.balsa.raft.wire.AppendResultDecoder;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.ChangeAnswerDecoder;
import io.balsa.raft.wire.ChangeRequestDecoder;
import io.balsa.raft.wire.ClockDecoder;
import io.balsa.raft.wire.DigestAnswerDecoder;
import io.balsa.raft.wire.DigestQuestionDecoder;
import io.balsa.raft.wire.EnvelopeDecoder;
import io.balsa.raft.wire.ForwardDecoder;
import io.balsa.raft.wire.ForwardRefusalDecoder;
import io.balsa.raft.wire.ForwardRunDecoder;
import io.balsa.raft.wire.HelloDecoder;
import io.balsa.raft.wire.InstallSnapshotDecoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import io.balsa.raft.wire.ReadAnswerDecoder;
import io.balsa.raft.wire.ReadQuestionDecoder;
import io.balsa.raft.wire.ReadmissionDecoder;
import io.balsa.raft.wire.RequestVoteDecoder;
import io.balsa.raft.wire.SnapshotResultDecoder;
import io.balsa.raft.wire.TermClockDecoder;
import io.balsa.raft.wire.TimeoutNowDecoder;
import io.balsa.raft.wire.VoteDecoder;
import org.agrona.DirectBuffer;

/**
 * Decodes frames into inputs of the core. A frame that does not fit (another group, another member, a former
 * {@linkplain Links incarnation} of either side, an unknown layout, a length or value out of range) is dropped and
 * counted before the core sees it.
 */
public final class Inbox implements Transport.FrameHandler {
    private static final int ENVELOPE_END = MessageHeaderDecoder.ENCODED_LENGTH + EnvelopeDecoder.ENCODED_LENGTH;
    /** The schema's version in 2.0.0. Under an earlier one, the decoders would give null values for some fields. */
    private static final int MIN_SCHEMA_VERSION = 4;

    private final RaftCore core;
    private final RaftLog log;
    private final Links links;
    private final Outbox outbox;
    private final StateChecks checks;
    private final QuorumTrouble trouble;
    private final Storage storage;
    private final Credentials credentials;
    private final HandshakeReceiver handshakes;
    private final FoundingId foundingId;
    /** Null unless the member is hosted. */
    private final FoundingFence founding;
    private final PublishedLeadership leadership;
    private final SnapshotReceiver receiver;
    private final SnapshotSender sender;
    private final Reads reads;
    private final Optional<ClusterTime> time;
    private final PeerMeters meters;
    /** Null where the state machine has no sessions. */
    private final ForwardedEntries forwarded;
    private final DeferredAppends deferred;
    /** Holds the changes of members that this member passes to the leader. */
    private final ForwardedChanges passedOn;
    private final PeerChanges peerChanges;
    /** Null where this member takes no part in them. */
    private final Comparisons comparisons;
    private final long clusterId;
    private final int selfId;

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final EnvelopeDecoder envelope = new EnvelopeDecoder();
    private final RequestVoteDecoder requestVote = new RequestVoteDecoder();
    private final TimeoutNowDecoder timeoutNow = new TimeoutNowDecoder();
    private final VoteDecoder vote = new VoteDecoder();
    private final AppendEntriesDecoder appendEntries = new AppendEntriesDecoder();
    private final AppendPartDecoder appendPart = new AppendPartDecoder();
    private final AppendResultDecoder appendResult = new AppendResultDecoder();
    private final ReadmissionDecoder readmission = new ReadmissionDecoder();
    private final ReadQuestionDecoder readQuestion = new ReadQuestionDecoder();
    private final ReadAnswerDecoder readAnswer = new ReadAnswerDecoder();
    private final ClockDecoder clock = new ClockDecoder();
    private final TermClockDecoder termClock = new TermClockDecoder();
    private final ForwardDecoder forward = new ForwardDecoder();
    private final ForwardRunDecoder forwardRun = new ForwardRunDecoder();
    private final ForwardRefusalDecoder forwardRefusal = new ForwardRefusalDecoder();
    private final ChangeRequestDecoder changeRequest = new ChangeRequestDecoder();
    private final ChangeAnswerDecoder changeAnswer = new ChangeAnswerDecoder();
    private final DigestQuestionDecoder digestQuestion = new DigestQuestionDecoder();
    private final DigestAnswerDecoder digestAnswer = new DigestAnswerDecoder();
    private final InstallSnapshotDecoder installSnapshot = new InstallSnapshotDecoder();
    private final SnapshotResultDecoder snapshotResult = new SnapshotResultDecoder();
    private final ReceivedEntries received = new ReceivedEntries();
    private final ReceivedRuns runs = new ReceivedRuns();
    private final PartAssembly assembly = new PartAssembly();

    /** The {@linkplain io.balsa.raft.core.Rows row} of the current frame's sender. */
    private int row;
    private long nowNs;
    private long dropped;
    private long heartbeats;
    private volatile String otherCluster;

    /** Creates the inbox. {@code sessions} and {@code comparisons} are null if the member has none. */
    Inbox(RaftCore core, Storage storage, PeerParts peers, StateParts<?> state, CallParts<?> calls,
          SessionParts<?> sessions, HandshakeReceiver handshakes, SnapshotReceiver receiver,
          PublishedLeadership leadership, Comparisons comparisons) {
        this.core = core;
        this.comparisons = comparisons;
        this.storage = storage;
        this.handshakes = handshakes;
        this.receiver = receiver;
        this.leadership = leadership;
        founding = handshakes.founding().orElse(null);
        foundingId = handshakes.foundingId();
        log = storage.log();
        links = peers.links;
        outbox = peers.outbox;
        checks = peers.checks;
        trouble = peers.trouble;
        credentials = peers.credentials;
        deferred = peers.deferred;
        sender = state.sender;
        reads = calls.reads;
        time = calls.time;
        passedOn = calls.passedOn;
        peerChanges = calls.peerChanges;
        forwarded = sessions == null ? null : sessions.forwarded;
        meters = new PeerMeters(core, links.rows());
        clusterId = storage.identity().clusterId();
        selfId = storage.identity().nodeId();
    }

    void beginCycle(long cycleNowNs) {
        nowNs = cycleNowNs;
        core.onCycle(cycleNowNs);
    }

    /** Returns the buffer that reassembles an entry which the leader sends in fragments. */
    PartAssembly assembly() {
        return assembly;
    }

    PeerMeters meters() {
        return meters;
    }

    /** Returns the number of frames dropped so far, without those that {@code deferred} drops instead of queuing. */
    long dropped() {
        return dropped;
    }

    /** Checks one frame and passes it to the part that handles it. */
    @Override
    public void onFrame(DirectBuffer buffer, int offset, int length) {
        if (length < ENVELOPE_END) {
            dropped++;
            return;
        }
        header.wrap(buffer, offset);
        envelope.wrap(buffer, offset + MessageHeaderDecoder.ENCODED_LENGTH);
        final boolean toUs = header.schemaId() == MessageHeaderDecoder.SCHEMA_ID
            && envelope.clusterId() == clusterId && envelope.to() == selfId && envelope.from() != selfId;
        if (toUs && header.version() < MIN_SCHEMA_VERSION) {
            dropped++;
            trouble.onOldRelease(envelope.from(), nowNs);
            return;
        }
        final boolean isHandshake = toUs && header.templateId() == HelloDecoder.TEMPLATE_ID;
        if (isHandshake && handshakes.refusesOtherGroup(header, envelope, buffer, offset, length, nowNs)) {
            dropped++;
            return;
        }
        row = links.rowOf(envelope.from());
        if (row < 0 && isHandshake && handshakes.addStranger(header, envelope, buffer, offset, length)) {
            row = links.rowOf(envelope.from());
        }
        if (!toUs || row < 0 || header.blockLength() < minBlockLength(header.templateId())
            || length < MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength()) {
            dropped++;
            if (toUs && row < 0 && !handshakes.acceptsStrangers()) {
                trouble.onStranger(envelope.from(), nowNs);
            }
            noteOtherCluster();
        } else if (isHandshake) {
            dropped += handshakes.take(header, envelope, row, buffer, offset, length, nowNs) ? 0 : 1;
            leadership.onHandshake();
        } else if (foundingId.fences(row) || (founding != null && founding.fences(row))) {
            dropped++;
            sendHandshake();
        } else if (handshakes.fence().fences(row) || !links.admitFrame(row, envelope.fromBoot(), envelope.toBoot())) {
            dropped++;
            sendHandshake(); // one side has restarted, and the other must learn its incarnation
        } else if (!wrapAndCheck(buffer, offset)) {
            dropped++;
        } else if (leadsWithoutRight(handshakes.fence())) {
            dropped++;
            if (handshakes.fence().isRivalFounder(row)) {
                trouble.onRivalFounder(envelope.from(), nowNs);
            }
            sendHandshake(); // tells the peer that it is out, or fetches a newer claim
        } else if (founding != null && !admitByFounding()) {
            dropped++;
            sendHandshake(); // the answer names the peer's founders
        } else {
            links.heard(row, nowNs);
            dispatch(buffer, offset, offset + length);
        }
    }

    /**
     * Returns whether the current frame must be dropped because {@code fence} bars its sender from leading. As an
     * exception, an AppendEntries passes if it may show a sole voter that its group was founded twice.
     *
     * <p>A rival founder can take over the row of this member's leader, and would answer with another group's read
     * index or members. A removed leader's last answers are right, so they pass. A ForwardRefusal needs no fence, since
     * it only ends a call as unknown.
     */
    private boolean leadsWithoutRight(StorageFence fence) {
        return switch (header.templateId()) {
            case AppendEntriesDecoder.TEMPLATE_ID -> fence.checkLeaderBan(row) && !fence.mayProveAnotherFounding(row);
            case RequestVoteDecoder.TEMPLATE_ID, AppendPartDecoder.TEMPLATE_ID, InstallSnapshotDecoder.TEMPLATE_ID,
                TimeoutNowDecoder.TEMPLATE_ID, ReadmissionDecoder.TEMPLATE_ID -> fence.checkLeaderBan(row);
            case ReadAnswerDecoder.TEMPLATE_ID, ChangeAnswerDecoder.TEMPLATE_ID, DigestQuestionDecoder.TEMPLATE_ID ->
                fence.isRivalFounder(row);
            default -> false;
        };
    }

    /**
     * Returns whether the current frame passes the {@link FoundingFence}, which keeps separately founded groups of one
     * name apart. Admitting one may change the founders that this member stores: an undecided member joins the sender's
     * founding.
     */
    private boolean admitByFounding() {
        return switch (header.templateId()) {
            case RequestVoteDecoder.TEMPLATE_ID -> founding.admitLeader(row, core.isVoter() || admitsUs());
            case AppendEntriesDecoder.TEMPLATE_ID, AppendPartDecoder.TEMPLATE_ID, InstallSnapshotDecoder.TEMPLATE_ID ->
                founding.admitEntries(row);
            case TimeoutNowDecoder.TEMPLATE_ID, ReadmissionDecoder.TEMPLATE_ID -> founding.admitLeader(row, true);
            case ReadAnswerDecoder.TEMPLATE_ID, ChangeAnswerDecoder.TEMPLATE_ID, DigestQuestionDecoder.TEMPLATE_ID ->
                founding.admitLeader(row, false);
            default -> true;
        };
    }

    private void onTermClock(TermClockDecoder reading) {
        if (time.isPresent()) {
            time.get().onClock(row, reading.term(), reading.millis(), reading.countedMillis());
        }
    }

    private void noteOtherCluster() {
        if (otherCluster == null && header.schemaId() == MessageHeaderDecoder.SCHEMA_ID
            && envelope.clusterId() != clusterId) {
            otherCluster = "node " + envelope.from() + " of cluster " + Long.toHexString(envelope.clusterId())
                + " sends to this member of cluster " + Long.toHexString(clusterId) + ". Its messages are dropped. Give"
                + " all members the same cluster name, and each cluster its own ports. " + WrongClusterId.CURE;
        }
    }

    /** Returns the warning about the first frame from another cluster, or null if none came. Any thread may call it. */
    public String otherCluster() {
        return otherCluster;
    }

    /**
     * Returns the minimum SBE block length that holds the fields which are read. Returns {@code Integer.MAX_VALUE} for
     * an unknown message, so that it is dropped.
     */
    private static int minBlockLength(int templateId) {
        return switch (templateId) {
            case HelloDecoder.TEMPLATE_ID -> HelloDecoder.BLOCK_LENGTH;
            case RequestVoteDecoder.TEMPLATE_ID -> RequestVoteDecoder.BLOCK_LENGTH;
            case VoteDecoder.TEMPLATE_ID -> VoteDecoder.BLOCK_LENGTH;
            case TimeoutNowDecoder.TEMPLATE_ID -> TimeoutNowDecoder.BLOCK_LENGTH;
            case AppendEntriesDecoder.TEMPLATE_ID -> AppendEntriesDecoder.BLOCK_LENGTH;
            case AppendPartDecoder.TEMPLATE_ID -> AppendPartDecoder.BLOCK_LENGTH;
            case AppendResultDecoder.TEMPLATE_ID -> AppendResultDecoder.BLOCK_LENGTH;
            case ReadmissionDecoder.TEMPLATE_ID -> ReadmissionDecoder.BLOCK_LENGTH;
            case ReadQuestionDecoder.TEMPLATE_ID -> ReadQuestionDecoder.BLOCK_LENGTH;
            case ReadAnswerDecoder.TEMPLATE_ID -> ReadAnswerDecoder.BLOCK_LENGTH;
            case ClockDecoder.TEMPLATE_ID -> ClockDecoder.BLOCK_LENGTH;
            case TermClockDecoder.TEMPLATE_ID -> TermClockDecoder.BLOCK_LENGTH;
            case ForwardDecoder.TEMPLATE_ID -> ForwardDecoder.BLOCK_LENGTH;
            case ForwardRunDecoder.TEMPLATE_ID -> ForwardRunDecoder.BLOCK_LENGTH;
            case ForwardRefusalDecoder.TEMPLATE_ID -> ForwardRefusalDecoder.BLOCK_LENGTH;
            case ChangeRequestDecoder.TEMPLATE_ID -> ChangeRequestDecoder.BLOCK_LENGTH;
            case ChangeAnswerDecoder.TEMPLATE_ID -> ChangeAnswerDecoder.BLOCK_LENGTH;
            case InstallSnapshotDecoder.TEMPLATE_ID -> InstallSnapshotDecoder.BLOCK_LENGTH;
            case SnapshotResultDecoder.TEMPLATE_ID -> SnapshotResultDecoder.BLOCK_LENGTH;
            case DigestQuestionDecoder.TEMPLATE_ID -> DigestQuestionDecoder.BLOCK_LENGTH;
            case DigestAnswerDecoder.TEMPLATE_ID -> DigestAnswerDecoder.BLOCK_LENGTH;
            default -> Integer.MAX_VALUE;
        };
    }

    /**
     * Wraps the decoder of a message that has {@link FieldRanges}, and returns whether its fields are in range. Returns
     * true for other messages, whose decoders {@code dispatch} wraps. {@code at} is the offset of the frame's header.
     */
    private boolean wrapAndCheck(DirectBuffer buffer, int at) {
        return switch (header.templateId()) {
            case AppendEntriesDecoder.TEMPLATE_ID ->
                FieldRanges.hold(appendEntries.wrapAndApplyHeader(buffer, at, header));
            case AppendResultDecoder.TEMPLATE_ID ->
                FieldRanges.hold(appendResult.wrapAndApplyHeader(buffer, at, header));
            case AppendPartDecoder.TEMPLATE_ID -> FieldRanges.hold(appendPart.wrapAndApplyHeader(buffer, at, header));
            case RequestVoteDecoder.TEMPLATE_ID -> FieldRanges.hold(requestVote.wrapAndApplyHeader(buffer, at, header));
            case VoteDecoder.TEMPLATE_ID -> FieldRanges.hold(vote.wrapAndApplyHeader(buffer, at, header));
            case InstallSnapshotDecoder.TEMPLATE_ID ->
                FieldRanges.hold(installSnapshot.wrapAndApplyHeader(buffer, at, header));
            case SnapshotResultDecoder.TEMPLATE_ID ->
                FieldRanges.hold(snapshotResult.wrapAndApplyHeader(buffer, at, header));
            case ReadmissionDecoder.TEMPLATE_ID -> FieldRanges.hold(readmission.wrapAndApplyHeader(buffer, at, header));
            default -> true;
        };
    }

    /**
     * Hands the current frame, which has passed {@code wrapAndCheck}, to its part. {@code end} is the offset just past
     * the frame. A granted vote counts only if {@code credentials} accepts its sender.
     */
    private void dispatch(DirectBuffer buffer, int offset, int end) {
        switch (header.templateId()) {
            case AppendEntriesDecoder.TEMPLATE_ID -> onAppendEntries(buffer, offset, end);
            case AppendResultDecoder.TEMPLATE_ID -> onAppendResult(end);
            case AppendPartDecoder.TEMPLATE_ID -> onAppendPart(buffer, offset, end);
            case RequestVoteDecoder.TEMPLATE_ID -> {
                if (requestVote.preVote() == BooleanType.NO) { // a pre-vote names a term that is yet to begin
                    links.recordPromise(row, requestVote.term(), 0);
                }
                core.onRequestVote(envelope.from(), requestVote.term(), requestVote.lastLogIndex(),
                    requestVote.lastLogTerm(), requestVote.preVote() == BooleanType.YES, admitsUs(),
                    requestVote.handOver() == BooleanType.YES, nowNs);
                handshakes.onCandidate(envelope.from());
            }
            case VoteDecoder.TEMPLATE_ID -> {
                if (vote.preVote() == BooleanType.NO) {
                    links.recordPromise(row, vote.term(), 0);
                }
                final boolean granted = vote.granted() == BooleanType.YES;
                if (!granted || credentials.count(row)) { // as a refusal, a pre-vote would raise our term
                    core.onVote(envelope.from(), vote.term(), granted, vote.preVote() == BooleanType.YES, nowNs);
                }
            }
            case TimeoutNowDecoder.TEMPLATE_ID -> {
                timeoutNow.wrapAndApplyHeader(buffer, offset, header);
                core.onTimeoutNow(envelope.from(), timeoutNow.term(), timeoutNow.lastLogIndex(),
                    timeoutNow.lastLogTerm(), nowNs);
            }
            case InstallSnapshotDecoder.TEMPLATE_ID -> onInstallSnapshot(buffer, end);
            case SnapshotResultDecoder.TEMPLATE_ID -> {
                core.onSnapshotResult(envelope.from(), snapshotResult.term(), nowNs);
                sender.onResult(links.rowOf(envelope.from()), snapshotResult.lastIncludedIndex(),
                    snapshotResult.contentHash(), snapshotResult.position(), snapshotResult.written(), nowNs);
            }
            case ReadmissionDecoder.TEMPLATE_ID -> {
                core.onReadmission(envelope.from(), readmission.term(), readmission.confirmedIndex(), nowNs);
            }
            case ReadQuestionDecoder.TEMPLATE_ID -> {
                readQuestion.wrapAndApplyHeader(buffer, offset, header);
                reads.answers().onQuestion(row, readQuestion.number());
            }
            case ReadAnswerDecoder.TEMPLATE_ID -> {
                readAnswer.wrapAndApplyHeader(buffer, offset, header);
                reads.requests().onAnswer(row, readAnswer.number(), readAnswer.readIndex());
            }
            case ClockDecoder.TEMPLATE_ID -> {
                clock.wrapAndApplyHeader(buffer, offset, header);
                time.ifPresent(known -> known.onClock(row, clock.millis()));
            }
            case TermClockDecoder.TEMPLATE_ID -> onTermClock(termClock.wrapAndApplyHeader(buffer, offset, header));
            case ForwardDecoder.TEMPLATE_ID -> {
                forward.wrapAndApplyHeader(buffer, offset, header);
                dropped += mayForward() && forwarded.onFrame(row, forward, end) ? 0 : 1;
            }
            case ForwardRunDecoder.TEMPLATE_ID -> {
                forwardRun.wrapAndApplyHeader(buffer, offset, header);
                dropped += mayForward() && forwarded.onFrame(row, forwardRun, end) ? 0 : 1;
            }
            case ForwardRefusalDecoder.TEMPLATE_ID -> {
                forwardRefusal.wrapAndApplyHeader(buffer, offset, header);
                if (forwarded != null) {
                    forwarded.onRefusal(forwardRefusal.origin(), forwardRefusal.ticket(), envelope.from());
                }
            }
            case ChangeRequestDecoder.TEMPLATE_ID -> {
                changeRequest.wrapAndApplyHeader(buffer, offset, header);
                dropped += credentials.knowsVersion(row) && peerChanges.onRequest(row, changeRequest, end) ? 0 : 1;
            }
            case ChangeAnswerDecoder.TEMPLATE_ID -> {
                changeAnswer.wrapAndApplyHeader(buffer, offset, header);
                dropped += passedOn.onAnswer(row, changeAnswer, end) ? 0 : 1;
            }
            case DigestQuestionDecoder.TEMPLATE_ID -> {
                digestQuestion.wrapAndApplyHeader(buffer, offset, header);
                dropped += comparisons != null && comparisons.onQuestion(row, digestQuestion, end, nowNs) ? 0 : 1;
            }
            case DigestAnswerDecoder.TEMPLATE_ID -> {
                digestAnswer.wrapAndApplyHeader(buffer, offset, header);
                dropped += comparisons != null && comparisons.onAnswer(row, digestAnswer, end, nowNs) ? 0 : 1;
            }
            default -> dropped++;
        }
    }

    /** A member that gets no entries would never tell its callers what their commands did. */
    private boolean mayForward() {
        return forwarded != null && credentials.knowsVersion(row);
    }

    /** Returns whether the current RequestVote names this directory's storage id as that of a voter. */
    private boolean admitsUs() {
        return requestVote.admits() == storage.identity().storeId();
    }

    private void onInstallSnapshot(DirectBuffer buffer, int end) {
        final int bytesOffset = installSnapshot.limit() + InstallSnapshotDecoder.bytesHeaderLength();
        final int length = bytesOffset <= end ? installSnapshot.bytesLength() : -1;
        if (length < 0 || length > end - bytesOffset) {
            dropped++;
            return;
        }
        receiver.onInstallSnapshot(row, installSnapshot.term(), new Snapshot(
            installSnapshot.lastIncludedIndex(), installSnapshot.lastIncludedTerm(), installSnapshot.stateHash(),
            installSnapshot.contentHash(), installSnapshot.length()), installSnapshot.position(), buffer, bytesOffset,
            length, nowNs);
    }

    private void sendHandshake() {
        if (links.claimHandshake(row, nowNs)) {
            outbox.hello(row, false);
        }
    }

    /**
     * Validates and decodes an AppendEntries, and then defers it or passes it to the core. One malformed entry drops
     * the whole frame.
     */
    private void onAppendEntries(DirectBuffer buffer, int offset, int end) {
        received.clear(buffer);
        if (appendEntries.limit() + AppendEntriesDecoder.EntriesDecoder.HEADER_SIZE > end) {
            dropped++;
            return;
        }
        final AppendEntriesDecoder.EntriesDecoder entries = appendEntries.entries();
        if (entries.actingBlockLength() < AppendEntriesDecoder.EntriesDecoder.sbeBlockLength()) {
            dropped++;
            return;
        }
        final long leaderTerm = appendEntries.term();
        final int maxCommandLength = log.maxCommandLength();
        long termBefore = appendEntries.prevLogTerm();
        while (entries.hasNext()) {
            entries.next();
            final int commandOffset = appendEntries.limit() + AppendEntriesDecoder.EntriesDecoder.commandHeaderLength();
            final int commandLength = commandOffset <= end ? entries.commandLength() : -1;
            if (commandLength < 0 || commandLength > end - commandOffset) {
                dropped++;
                return;
            }
            final long term = entries.entryTerm();
            final byte kind = entries.kind();
            if (commandLength > maxCommandLength
                || !FieldRanges.isEntry(termBefore, term, leaderTerm, kind, commandLength)) {
                dropped++;
                return;
            }
            termBefore = term;
            received.add(term, kind, commandOffset, commandLength);
            appendEntries.limit(commandOffset + commandLength);
        }
        // Heartbeats pass. An empty message that follows deferred entries would be rejected ahead of them.
        if (deferred.onArrival(appendEntries.term(), nowNs)
            && (received.count() > 0 || (deferred.areWaiting() && appendEntries.prevLogIndex() > core.lastIndex()))
            && deferred.defer(buffer, offset, end - offset, appendEntries.prevLogIndex(),
                received.count() > 0 ? 0 : DeferredAppends.EMPTY, received.totalBytes())) {
            if (received.count() == 0 && forwarded != null) { // the copy is worth it only for callers of submit
                deferred.keepWordOf(appendEntries.leaderCommit(), buffer, offset, end - offset);
            }
            return;
        }
        links.recordPromise(row, appendEntries.term(), appendEntries.durableIndex());
        checks.agreed(appendEntries.agreedIndex(), appendEntries.agreedHash());
        if (leaderTerm >= core.currentTerm()) {
            checks.onLeaderSays((envelope.reserved() & Outbox.STATES_DIFFER) != 0);
        }
        append(appendEntries.term(), appendEntries.round(), appendEntries.prevLogIndex(), appendEntries.prevLogTerm(),
            appendEntries.leaderCommit());
    }

    private void onAppendPart(DirectBuffer buffer, int offset, int end) {
        final int partOffset = appendPart.limit() + AppendPartDecoder.partHeaderLength();
        final int partLength = partOffset <= end ? appendPart.partLength() : -1;
        if (partLength < 0 || partLength > end - partOffset || appendPart.commandLength() > log.maxCommandLength()) {
            dropped++;
            return;
        }
        if (deferred.onArrival(appendPart.term(), nowNs) && deferred.defer(buffer, offset, end - offset,
            appendPart.prevLogIndex(), appendPart.partOffset(), appendPart.commandLength())) {
            return;
        }
        final boolean whole = assembly.add(envelope.from(), appendPart.term(), appendPart.prevLogIndex() + 1,
            appendPart.commandLength(), appendPart.partOffset(), buffer, partOffset, partLength);
        if (whole) {
            received.clear(assembly.buffer());
            received.add(appendPart.entryTerm(), appendPart.kind(), 0, appendPart.commandLength());
            append(appendPart.term(), appendPart.round(), appendPart.prevLogIndex(), appendPart.prevLogTerm(),
                appendPart.leaderCommit());
        }
    }

    private void append(long term, long round, long prevLogIndex, long prevLogTerm, long leaderCommit) {
        EntryBatch entries = received;
        if (received.count() > 0 && log.roomFor(received.totalBytes()) != RaftLog.Room.YES) {
            // Entries we cannot take now are as good as lost on the way, but the leader was heard.
            entries = EntryBatch.NONE;
        }
        heartbeats += received.count() == 0 && leaderCommit <= core.commitIndex() ? 1 : 0;
        core.onAppendEntries(envelope.from(), term, round, prevLogIndex, prevLogTerm, leaderCommit, entries, nowNs);
        foundingId.onAppend(row);
        meters.onAppend(term, leaderCommit, nowNs);
    }

    /** Returns how many AppendEntries have brought neither entries nor a higher commit index. */
    long heartbeats() {
        return heartbeats;
    }

    /** Drops an answer with a newer term if its sender claims to vote with an unlisted storage id. */
    private void onAppendResult(int end) {
        final boolean isForeignTerm = appendResult.term() > core.currentTerm()
            && appendResult.voter() == BooleanType.YES && credentials.isUnnamed(row);
        if (isForeignTerm || !readRuns(end)) {
            dropped++;
            return;
        }
        meters.onResult(row, appendResult.term(), appendResult.round(), appendResult.success() == BooleanType.YES,
            appendResult.diskFull() == BooleanType.YES, nowNs);
        links.recordPromise(row, appendResult.term(), appendResult.matchIndex());
        final boolean voter = appendResult.voter() == BooleanType.YES && credentials.count(row);
        core.onPeerDiskFull(envelope.from(), appendResult.diskFull() == BooleanType.YES);
        core.onPeerApplied(row, FollowerReport.appliedIndex(appendResult));
        core.onPeerReady(row, FollowerReport.isReadyToLead(appendResult));
        if (FollowerReport.asksForCheck(appendResult)) {
            checks.requested(appendResult.checkIndex());
        } else if (voter) {
            checks.reported(row, appendResult.checkIndex(), appendResult.stateHash());
        }
        if (appendResult.success() == BooleanType.YES) {
            core.stalls().onPeerReport(row, FollowerReport.declinesOffers(appendResult),
                FollowerReport.diskLagNs(appendResult));
            core.onAppendSuccess(envelope.from(), appendResult.term(), appendResult.round(), appendResult.matchIndex(),
                appendResult.verifiedIndex(), voter, nowNs);
            return;
        }
        core.onAppendRejection(envelope.from(), appendResult.term(), appendResult.round(),
            appendResult.prevLogIndex(), appendResult.lastLogIndex(), runs, voter, nowNs);
    }

    /** Decodes the term runs of the current AppendResult into {@code runs}. Returns false if they are malformed. */
    private boolean readRuns(int end) {
        if (appendResult.limit() + AppendResultDecoder.RunsDecoder.HEADER_SIZE > end) {
            return false;
        }
        final AppendResultDecoder.RunsDecoder group = appendResult.runs();
        if (group.actingBlockLength() < AppendResultDecoder.RunsDecoder.sbeBlockLength()
            || (long) group.count() * group.actingBlockLength() > end - appendResult.limit()) {
            return false;
        }
        runs.read(group);
        return true;
    }

    /** Holds the newest term runs of the current rejection: each term of the follower's log, with its first index. */
    private static final class ReceivedRuns implements TermRuns {
        /** A follower sends at most this many runs. The leader walks its own runs for each. */
        private static final int MAX_RUNS = 64;

        private final long[] term = new long[MAX_RUNS];
        private final long[] firstIndex = new long[MAX_RUNS];
        private int count;

        void read(AppendResultDecoder.RunsDecoder group) {
            count = 0;
            for (int older = group.count() - MAX_RUNS; older > 0; older--) {
                group.next();
            }
            while (group.hasNext()) {
                group.next();
                term[count] = group.runTerm();
                firstIndex[count++] = group.firstIndex();
            }
        }

        @Override
        public int count() {
            return count;
        }

        @Override
        public long termOf(int run) {
            return term[run];
        }

        @Override
        public long firstIndexOf(int run) {
            return firstIndex[run];
        }
    }
}
