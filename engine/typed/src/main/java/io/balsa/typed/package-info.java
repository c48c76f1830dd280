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
 *
 * <h2>A large state</h2>
 * Persistent collections let {@code snapshot()} return the state without a copy.
 * <table class="striped">
 * <caption>Persistent collections</caption>
 * <tr><th>declare <th>in place of <th>stored as
 * <tr><td>{@code TreePMap} or {@code PSortedMap} <td>{@code Map}, {@code TreeMap} <td>a map, in the natural order of
 * its keys
 * <tr><td>{@code TreePSet} or {@code PSortedSet} <td>{@code Set}, {@code TreeSet} <td>an array, in the natural order
 * <tr><td>{@code TreePVector} or {@code PVector} <td>{@code List} <td>an array
 * </table>
 * <ul>
 * <li>They nest in records and in each other, and their elements must be immutable too. Balsa refuses the hashed kinds,
 * since their order can differ between JVMs.
 * <li>A change takes logarithmic time and leaves garbage, about 20 tree nodes with a million keys.
 * <li>A snapshot keeps replaced values alive until it is written. Members write one after the other;
 * {@code takeSnapshot} and {@code backup} write at once.
 * <li>{@code stateHash} runs between commands as well. Keep it as a running sum of {@code StateHash.of} over the
 * entries.
 * <li>A program can change over from plain collections and open its snapshots, if keys and elements are comparable, not
 * null, and distinct in that order. A snapshot in which two compare as equal, such as the decimals 1.0 and 1.00, is
 * refused. docs/embedding.md says how the order of iteration changes.
 * </ul>
 *
 * <h2>Values that cannot come back</h2>
 * Writing refuses a null key, a sorted component with a comparator, and a value that its constructor changes at each
 * call. The message names the component:
 * <table class="striped">
 * <caption>Values that are refused</caption>
 * <tr><th>in <th>what happens
 * <tr><td>a command <td>{@code submit} throws {@code IllegalArgumentException}, and sends nothing
 * <tr><td>a reply <td>the caller gets it; the member warns once, and a repetition ends as {@code REPLY_GONE}
 * <tr><td>the state <td>the snapshot fails with a warning; the member goes on and keeps its log
 * </table>
 *
 * <p>Of Jackson's annotations only those that give names count, so a component with <code>&#64;JsonIgnore</code> is
 * stored too. If an added constant or component shares its <code>&#64;JsonProperty</code> with an existing one, put
 * <code>&#64;JsonAlias</code> with that name on the existing one; otherwise a member stops at data with that name.
 *
 * <h2>Commands that throw</h2>
 * An exception in {@code apply} stops every member. To refuse a command by a reply, decide before the state changes:
 * <pre>{@code
 * final BigDecimal share;
 * try {
 *     share = pot.divide(BigDecimal.valueOf(parts));
 * } catch (ArithmeticException e) { // nothing has changed yet
 *     return new Refused(pot + " cannot be split into " + parts + " equal parts");
 * }
 * }</pre>
 *
 * <p>The test kit searches for such commands. {@code sample} draws values at the edges of their types, such as zero,
 * null and the largest number, and leaves out what constructors refuse. The search applies 20,000 of them and fails
 * with the few that lead to an exception. Where a command needs a valid id or state, mix in commands of your own.
 * <pre>{@code
 * final RecordCodec<Command> codec = RecordCodec.of(Command.class);
 * ThrowingCommands.search(() -> TypedNode.stateMachine(machine.get()),
 *     (random, number, maxLength) -> codec.encode(codec.sample(random)), 1);
 * }</pre>
 */
@NullMarked
package io.balsa.typed;

import org.jspecify.annotations.NullMarked;
