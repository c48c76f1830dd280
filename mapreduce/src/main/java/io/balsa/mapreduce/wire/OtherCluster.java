package io.balsa.mapreduce.wire;

import io.balsa.aeron.Endpoint;

/** Reports that a coordinator of another cluster answers at a learned address. It has not taken the request. */
final class OtherCluster extends Exception {
    private static final long serialVersionUID = 1L;

    OtherCluster(Endpoint address, long found, long expected) {
        super(describe(address, Long.toHexString(found), Long.toHexString(expected)));
    }

    static String describe(Endpoint address, String found, String expected) {
        return "a coordinator of another cluster answers at " + address + ", with cluster id " + found + " instead of "
            + expected + ": check the coordinators' --advertise";
    }
}
