package io.balsa.client.internal.admin;

import io.balsa.aeron.shared.ClientGrant.Right;
import io.balsa.client.internal.message.PortOperation;

/** Lists the operations of administration. A job takes a {@link JobRequest} and gives a {@link JobAnswer}. */
final class AdminOperations {
    /** Gives this member's {@link StatusMessage}. */
    static final PortOperation STATUS = new PortOperation(16, Right.ADMIN);
    /** Gives the leader's {@link Survey}. */
    static final PortOperation SURVEY = new PortOperation(17, Right.ADMIN);
    /** A job at the leader. */
    static final PortOperation CHANGE = new PortOperation(18, Right.ADMIN);
    /** A job at the leader. */
    static final PortOperation HAND_OVER = new PortOperation(19, Right.ADMIN);
    /** A job at any member. */
    static final PortOperation SNAPSHOT = new PortOperation(20, Right.ADMIN);
    /** Reads linearizably at any member, and gives the index of that read. */
    static final PortOperation BACKUP_READ = new PortOperation(21, Right.BACKUP);
    /** A job that takes a snapshot and holds it open. */
    static final PortOperation BACKUP_OPEN = new PortOperation(22, Right.BACKUP);
    /** Gives the state of that job from a place on; no bytes at its end. */
    static final PortOperation BACKUP_CHUNK = new PortOperation(23, Right.BACKUP);
    /** Closes the snapshot of that job. */
    static final PortOperation BACKUP_CLOSE = new PortOperation(24, Right.BACKUP);

    private AdminOperations() {
    }
}
