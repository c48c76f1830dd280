package io.balsa.client.internal;

/** Names what a client's key allows. */
public enum Right { QUERY, SUBMIT, ADMIN, BACKUP, FEED }
