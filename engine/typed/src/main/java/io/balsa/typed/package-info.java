/**
 * Replicates a state machine whose commands, replies and snapshots are records. Implement
 * {@link io.balsa.typed.TypedMachine} and start it as a {@link io.balsa.typed.TypedNode};
 * {@link io.balsa.typed.RecordCodec} says which types it may use, and how they may change.
 *
 * <h2>Constructors that change their values</h2>
 * Writing calls each record's constructor once more, with views of the collections, to check that the value will come
 * back equal. For that a snapshot needs heap for a copy of each array, each {@code Deque}, each collection that is
 * declared as a class, and each that the constructor copies or changes. A state with annotations that do more than
 * rename is walked twice.
 *
 * <p>Where annotations undo a constructor's change, as <code>&#64;JsonValue</code> with a creator can, the whole value
 * keeps the old form, described below, at every level. All its annotations then count, and it is refused if one of them
 * loses a component.
 *
 * <p>Moving a change out of a constructor also changes how logged commands replay. So keep the record for the commands
 * in the log, and add one without the change. Let {@code snapshot} return the new record under the same stored names;
 * the log is then compacted again. {@code restore} then gets the values of an earlier snapshot without the
 * constructor's change.
 *
 * <h2>Groups below level 4</h2>
 * Until its upgrade, a group of commit 98f7ee6 keeps that commit's form, in which all of Jackson's annotations count.
 * Stored values are read as that commit read them, so what it dropped stays lost. Its snapshots with a computed
 * <code>&#64;JsonProperty</code> open. A member that starts warns of each component at risk.
 *
 * <p>Values that lose nothing are written as before, and the others are refused like any value that cannot come back.
 * Where the warning appears, each snapshot is read back first, which takes heap for its bytes and a second state. Run
 * this version on all members, ask for {@code Change.upgrade()}, and take a snapshot on each. Change no annotation
 * before that. From level 4 on, annotations supply no defaults: a null list with
 * <code>&#64;JsonSetter(nulls = AS_EMPTY)</code> reaches {@code apply} as null, so set it in the constructor.
 *
 * <p><b>If the state has a component that the old form drops, the restart is what loses it.</b> Each member loses the
 * values as of its own snapshot, so members may differ afterwards. If the restored state then contradicts the
 * snapshot's {@code stateHash}, the member starts all the same, and warns with both hashes and the components. Check
 * its state, since a fault in {@code restore} looks the same. Members are still compared with each other, and one that
 * differs stops. For such a state:
 * <ol>
 * <li>Read those values from a running member of 98f7ee6, while no commands arrive.
 * <li>Stop all members, start them on this version, and ask for {@code Change.upgrade()}.
 * <li>Take a backup at one member and restore it as a new group, so that all members have one state.
 * <li>Put the values back by commands.
 * </ol>
 *
 * <p>Only a snapshot in the old form is excused, below level 4, and only by an annotation that can drop or alter a
 * component: {@code READ_ONLY}, {@code WRITE_ONLY}, one that ignores it, a <code>&#64;JsonFormat</code> with a pattern,
 * <code>&#64;JsonInclude(NON_EMPTY)</code>, a serializer of your own, and the like. Any other mismatch stops the
 * member; raising {@code stateHashVersion} accepts the snapshot.
 *
 * <p>A rescue excuses no mismatch. If it refuses for this reason, give it a machine without {@code stateHash}.
 *
 * <p>{@code RecordCodec.encode}, used by itself, knows no level. It writes the old form where that loses nothing, and
 * otherwise the new one, which 98f7ee6 refuses. A rescue does the same.
 */
@NullMarked
package io.balsa.typed;

import org.jspecify.annotations.NullMarked;
