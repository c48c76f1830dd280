package io.balsa.kv.cli;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.balsa.aeron.SealStatus;

/** The states of all nodes for people: one row a node, the peers' progress beside the one that leads. */
final class StatusTable {
    private static final List<String> HEADINGS =
        List.of("node", "role", "term", "leader", "first", "last", "durable", "commit", "applied", "snapshot", "taken",
            "installed", "voter", "peers");
    private static final String UNKNOWN = "-";

    private final List<List<String>> rows = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final List<String> seals = new ArrayList<>();
    /** The newest that any node says of the members, and from which entry on. */
    private Optional<String> members = Optional.empty();
    private long membersIndex = -1;

    StatusTable() {
        rows.add(HEADINGS);
    }

    void add(JsonObject status) {
        final List<String> row = new ArrayList<>();
        row.add(text(status, "id"));
        row.add(text(status, "role"));
        row.add(text(status, "term"));
        row.add(leader(status));
        row.add(text(status, "firstIndex"));
        row.add(text(status, "lastIndex"));
        row.add(text(status, "durableIndex"));
        row.add(text(status, "commitIndex"));
        row.add(text(status, "appliedIndex"));
        row.add(snapshot(status));
        row.add(text(status, "snapshotsTaken"));
        row.add(text(status, "snapshotsInstalled"));
        row.add(voter(status));
        row.add(peers(status));
        rows.add(row);
        final String node = "node " + text(status, "id");
        value(status, "snapshotFailure")
            .ifPresent(failure -> failures.add(node + " could not take a snapshot: " + failure));
        value(status, "quorumTrouble").ifPresent(trouble -> failures.add(node + ": " + trouble));
        value(status, "failure").ifPresent(failure -> failures.add(node + " has stopped: " + failure));
        if (isTrue(status, "removed")) {
            failures.add(node + " was removed from the cluster; it may be stopped");
        }
        final SealStatus seal = new Gson().fromJson(status.get("seal"), SealStatus.class);
        if (seal != null && !seal.equals(SealStatus.NONE)) {
            seals.add(node + ": " + seal.describe());
        }
        addMembers(status);
    }

    private void addMembers(JsonObject status) {
        final long index = value(status, "membersIndex").map(Long::valueOf).orElse(-1L);
        if (index > membersIndex) {
            membersIndex = index;
            final List<String> each = new ArrayList<>();
            for (final JsonElement member : status.getAsJsonArray("members")) {
                each.add(text(member.getAsJsonObject(), "id") + " " + text(member.getAsJsonObject(), "role"));
            }
            members = Optional.of("members at level " + text(status, "level") + ": " + String.join(", ", each)
                + (isTrue(status, "changing") ? " (a change is under way)" : ""));
        }
    }

    /**
     * Adds a node whose id is not known, since it did not answer.
     *
     * @param reason names its address
     */
    void addUnreachable(String reason) {
        final List<String> row = new ArrayList<>(Collections.nCopies(HEADINGS.size(), UNKNOWN));
        row.set(1, "unreachable");
        row.set(row.size() - 1, reason);
        rows.add(row);
    }

    List<String> lines() {
        final int[] widths = new int[HEADINGS.size()];
        for (final List<String> row : rows) {
            for (int column = 0; column < widths.length; column++) {
                widths[column] = Math.max(widths[column], row.get(column).length());
            }
        }
        final List<String> lines = new ArrayList<>();
        for (final List<String> row : rows) {
            final StringBuilder line = new StringBuilder();
            for (int column = 0; column < widths.length; column++) {
                line.append(row.get(column)).repeat(' ', widths[column] - row.get(column).length() + 2);
            }
            lines.add(line.toString().stripTrailing());
        }
        members.ifPresent(lines::add);
        lines.addAll(seals);
        lines.addAll(failures);
        return lines;
    }

    private static String leader(JsonObject status) {
        final String id = text(status, "leader");
        return id.startsWith("-") ? UNKNOWN : id; // negative where none is known
    }

    /** What it stands for, and what becomes of the next: one that is written, or that comes from the leader. */
    private static String snapshot(JsonObject status) {
        final String newest = text(status, "snapshotIndex");
        if (isTrue(status, "snapshotWriting")) {
            return newest + " (writing)";
        }
        final long length = value(status, "snapshotReceiving").map(Long::valueOf).orElse(0L);
        return length > 0
            ? newest + " (receiving, " + 100 * status.get("snapshotReceived").getAsLong() / length + " %)" : newest;
    }

    private static String voter(JsonObject status) {
        if (isTrue(status, "voter")) {
            return "yes";
        }
        return switch (text(status, "standing")) {
            case "rebuilding" -> "no (being rebuilt)";
            case "vote_lost" -> "no (being rebuilt, votes lost)";
            case "joining" -> "no (joining)";
            case "learner" -> "no (learner)";
            case "removed" -> "no (removed)";
            default -> "no";
        };
    }

    /** Each peer as {@code id:matchIndex}, with a mark where entries do not flow. Only a leader knows. */
    private static String peers(JsonObject status) {
        if (!text(status, "role").equals("leader") || !(status.get("peers") instanceof JsonArray peers)) {
            return UNKNOWN;
        }
        final List<String> shown = new ArrayList<>();
        for (final JsonElement element : peers) {
            final JsonObject peer = element.getAsJsonObject();
            final String state = text(peer, "connected").equals("false") ? " (not heard)"
                : text(peer, "streaming").equals("false") ? " (probing)" : "";
            shown.add(text(peer, "id") + ":" + text(peer, "matchIndex") + state);
        }
        return String.join(" ", shown);
    }

    private static boolean isTrue(JsonObject status, String field) {
        return text(status, field).equals("true");
    }

    private static String text(JsonObject status, String field) {
        return value(status, field).orElse(UNKNOWN);
    }

    /** Empty where it is null, or where a node of another version leaves it out. */
    private static Optional<String> value(JsonObject status, String field) {
        return Optional.ofNullable(status.get(field)).filter(value -> !value.isJsonNull())
            .map(JsonElement::getAsString);
    }
}
