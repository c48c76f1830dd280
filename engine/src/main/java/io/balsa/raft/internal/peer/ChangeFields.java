package io.balsa.raft.internal.peer;

import java.util.Optional;

import io.balsa.raft.Change;
import io.balsa.raft.wire.ChangeKind;
import io.balsa.raft.wire.ChangeRequestDecoder;
import io.balsa.raft.wire.ChangeRequestEncoder;

/** Holds a {@link Change} as its message does. Fields that its kind lacks are 0 or empty. */
public record ChangeFields(ChangeKind kind, int member, int leaving, String address) {
    public static ChangeFields of(Change change) {
        return switch (change) {
            case Change.Add add -> new ChangeFields(ChangeKind.ADD, add.id(), 0, add.address());
            case Change.AddLearner add -> new ChangeFields(ChangeKind.ADD_LEARNER, add.id(), 0, add.address());
            case Change.Replace swap -> new ChangeFields(ChangeKind.REPLACE, swap.id(), swap.leaving(), swap.address());
            case Change.Remove remove -> new ChangeFields(ChangeKind.REMOVE, remove.id(), 0, "");
            case Change.Move move -> new ChangeFields(ChangeKind.MOVE, move.id(), 0, move.address());
            case Change.Cancel cancel -> new ChangeFields(ChangeKind.CANCEL, 0, 0, "");
            case Change.Upgrade upgrade -> new ChangeFields(ChangeKind.UPGRADE, 0, 0, "");
        };
    }

    void writeTo(ChangeRequestEncoder request) {
        request.kind(kind).member(member).leaving(leaving).address(address);
    }

    /** Reads the change of a frame that ends at {@code end}; empty if the frame is malformed. */
    public static Optional<Change> read(ChangeRequestDecoder request, int end) {
        final int offset = request.limit() + ChangeRequestDecoder.addressHeaderLength();
        if (offset > end || request.addressLength() > end - offset || request.kindRaw() > ChangeKind.UPGRADE.value()) {
            return Optional.empty();
        }
        final String address = request.address();
        return Optional.ofNullable(switch (request.kind()) {
            case ADD -> Change.add(request.member(), address);
            case ADD_LEARNER -> Change.addLearner(request.member(), address);
            case REPLACE -> Change.replace(request.leaving(), request.member(), address);
            case REMOVE -> Change.remove(request.member());
            case MOVE -> Change.move(request.member(), address);
            case CANCEL -> Change.cancel();
            case UPGRADE -> Change.upgrade();
            case NULL_VAL -> null;
        });
    }
}
